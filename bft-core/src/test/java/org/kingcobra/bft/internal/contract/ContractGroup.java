package org.kingcobra.bft.internal.contract;

import com.google.common.collect.ObjectArrays;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup.ReplicaStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.runtime.GroupAccess.ReplySink;
import org.kingcobra.bft.internal.runtime.Links;
import org.kingcobra.bft.internal.runtime.embedded.GroupLauncher;
import org.kingcobra.bft.internal.runtime.embedded.LocalGroup;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Identity;

/** A group under the contract, with the raw access that attackers have. */
public final class ContractGroup implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final Duration RETRY = Duration.ofMillis(200);

    /** One replica's answer. */
    public record Heard(int replica, SignedReply reply) {}

    public final LocalGroup<?> group;
    public final AtomicLong clockMicros = new AtomicLong(1_000_000);
    private final List<Integer> crashed = new CopyOnWriteArrayList<>();

    public ContractGroup(int n, GroupOptions options) {
        this(n, options, UnaryOperator.identity());
    }

    public ContractGroup(int n, GroupOptions options, UnaryOperator<Links> links, Mount... others) {
        GroupOptions known = options.folder().isPresent() // The genesis identifies the group.
                ? options
                : options.withGenesis(
                        Identities.nonce(),
                        IntStream.range(0, n).mapToObj(ContractGroup::replica).toList());
        group = (LocalGroup<?>) GroupLauncher.embedded(
                n,
                known.withManualClock(() -> Instant.EPOCH.plus(clockMicros.get(), ChronoUnit.MICROS)),
                links,
                ObjectArrays.concat(Chronicle.MOUNT, others));
    }

    public static Identity replica(int replicaId) {
        return Identities.wellKnown("replica " + replicaId);
    }

    public Client client() {
        return group.client(Identities.generate());
    }

    public int n() {
        return group.size().n();
    }

    public int f() {
        return group.size().f();
    }

    public void crash(int replica) {
        group.crash(replica);
        crashed.add(replica);
    }

    public List<Integer> running() {
        return IntStream.range(0, n())
                .filter(replica -> !crashed.contains(replica))
                .boxed()
                .toList();
    }

    /** Waits until all running replicas have executed the same batches, and returns their statuses. */
    public List<ReplicaStatus> settled() {
        List<ReplicaStatus> last = new ArrayList<>();
        Awaitility.await().atMost(TIMEOUT).until(() -> {
            List<ReplicaStatus> now = running().stream().map(group::status).toList();
            boolean settled =
                    now.stream().map(ReplicaStatus::sequence).distinct().count() == 1;
            last.clear();
            last.addAll(now);
            return settled;
        });
        return List.copyOf(last);
    }

    /** The lines that one replica has recorded. */
    public List<String> lines(int replica) {
        return group.inspect(replica, Chronicle.class, Chronicle::lines);
    }

    public ByteString envelope(Identity who, long number, ByteString payload) {
        return new EnvelopeSigner(group.genesis().groupId(), who)
                .sign(number, 1, List.of(new RequestedOperation(Chronicle.TAG, payload)));
    }

    public void submitToAll(ByteString envelope) {
        group.submitToAll(envelope);
    }

    /** Collects the replicas' answers to an identity that has no client. */
    public List<Heard> listen(Identity who) {
        List<Heard> heard = new CopyOnWriteArrayList<>();
        ReplySink sink = (replica, reply) -> heard.add(new Heard(replica, reply));
        group.replicas().forEach(replica -> replica.replies().attach(ClientInstance.sole(who.id()), sink));
        return heard;
    }

    public static void awaitAll(List<CompletableFuture<Reply>> replies) {
        Awaitility.await().atMost(TIMEOUT).until(() -> replies.stream().allMatch(CompletableFuture::isDone));
    }

    @Override
    public void close() {
        group.close();
    }
}
