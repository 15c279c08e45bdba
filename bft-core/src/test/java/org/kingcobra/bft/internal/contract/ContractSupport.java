package org.kingcobra.bft.internal.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup.ReplicaStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.contract.ContractGroup.Heard;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.status.ReplicaFault;

/** Starts the contract's groups, loads them, and inspects their state. */
public abstract class ContractSupport {
    public static final int CLIENTS = 8;
    public static final int OPERATIONS = 60;
    public static final ClientOptions IMPATIENT =
            ClientOptions.DEFAULT.withRetryInterval(Duration.ofMillis(20)).withTimeout(Duration.ofSeconds(20));

    /** Options that name the engine. */
    protected abstract GroupOptions engine();

    /** Replicas of the group under test. */
    protected abstract int replicas();

    /** The number of groups that the test for leaks starts and closes. */
    protected abstract int groupsToStart();

    final ContractGroup start() {
        return start(engine());
    }

    final ContractGroup start(GroupOptions options) {
        return new ContractGroup(replicas(), options);
    }

    final ContractGroup start(GroupOptions options, FaultyAnswers answers) {
        return new ContractGroup(replicas(), options, FaultyAnswers.links(answers));
    }

    public static List<ByteString> forgeries(ContractGroup contract, Identity alice) {
        ByteString genuine = contract.envelope(alice, 1, Chronicle.line("forged"));
        ByteString foreign = new org.kingcobra.bft.internal.request.EnvelopeSigner(Digest.ZERO, alice)
                .sign(1, 1, List.of(new RequestedOperation(Chronicle.TAG, Chronicle.line("foreign"))));
        byte[] badSignature = genuine.toByteArray();
        badSignature[badSignature.length - 1] ^= 0x10;
        byte[] badBody = genuine.toByteArray();
        badBody[badBody.length - 100] ^= 1;
        return List.of(foreign, ByteString.copyFrom(badSignature), ByteString.copyFrom(badBody));
    }

    static BatchExecutor freshHost(ContractGroup contract) throws MalformedStateException {
        EnvelopeCheck check = new EnvelopeCheck(contract.group.genesis().groupId(), Ed25519.fastest());
        return new BatchExecutor(contract.group.genesis(), check, List.<Mount>of(Chronicle.MOUNT));
    }

    public static String agreedTime(Client client) {
        return untyped(client).execute(Chronicle.TAG, Chronicle.time()).text();
    }

    public static List<CompletableFuture<Reply>> load(ContractGroup contract, int clients) {
        List<Client> all = Stream.generate(contract::client).limit(clients).toList();
        List<CompletableFuture<Reply>> replies = new CopyOnWriteArrayList<>();
        all.parallelStream().forEach(client -> {
            for (int i = 0; i < OPERATIONS; i++) {
                replies.add(untyped(client)
                        .submit(Chronicle.TAG, Chronicle.line(client.id().abbreviated() + " " + i)));
            }
        });
        return replies;
    }

    /** Every running replica has recorded the same lines: this many, and none twice. */
    public static void assertOneHistory(ContractGroup contract, int lines) {
        List<ReplicaStatus> settled = contract.settled();
        List<String> history = contract.lines(contract.running().get(0));
        assertEquals(lines, history.size());
        assertEquals(lines, history.stream().distinct().count());
        for (ReplicaStatus status : settled) {
            assertEquals(history, contract.lines(status.replica()));
            assertEquals(settled.get(0).chainHead(), status.chainHead());
            assertEquals(settled.get(0).stateRoots(), status.stateRoots());
        }
    }

    static List<SortedMap<String, Digest>> roots(ContractGroup contract) {
        return contract.settled().stream().map(ReplicaStatus::stateRoots).toList();
    }

    static List<Digest> chronicles(List<SortedMap<String, Digest>> roots) {
        return roots.stream()
                .map(byName -> byName.getOrDefault("chronicle", Digest.ZERO))
                .toList();
    }

    /**
     * Resends as a client does, because an engine may drop a request, until n-f replicas have answered after the given
     * number of answers.
     */
    static void retryUntilHeard(ContractGroup contract, ByteString envelope, List<Heard> heard, int after) {
        int responsive = contract.group.size().responsive();
        Awaitility.await()
                .atMost(ContractGroup.TIMEOUT)
                .pollInterval(ContractGroup.RETRY)
                .until(() -> {
                    contract.submitToAll(envelope);
                    return heard.stream()
                                    .skip(after)
                                    .map(Heard::replica)
                                    .distinct()
                                    .count()
                            >= responsive;
                });
    }

    static SignedReply parse(ReplicaFault fault) {
        try {
            return SignedReply.parseFrom(fault.evidence());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("evidence must parse", e);
        }
    }

    public static List<Thread> threads() {
        return new ArrayList<>(Thread.getAllStackTraces().keySet());
    }

    public static void assertNoThreadBeside(List<Thread> before) {
        Awaitility.await()
                .atMost(ContractGroup.TIMEOUT)
                .untilAsserted(() -> assertEquals(
                        List.of(),
                        threads().stream()
                                .filter(thread -> !before.contains(thread) && thread.isAlive())
                                .map(Thread::getName)
                                .filter(name ->
                                        !name.startsWith("ForkJoinPool.commonPool") && !name.startsWith("awaitility"))
                                .toList()));
    }

    static void declined(ContractGroup contract, String limitation) {
        System.out.println(contract.group.guarantees().engine() + " with " + contract.n() + " replicas: " + limitation);
    }
}
