package org.kingcobra.bft.internal.runtime;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.contract.Chronicle;
import org.kingcobra.bft.internal.contract.ContractGroup;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.runtime.net.NetworkDriver;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.bft.testing.ServiceHarness;

/** The pool, and one follower that uses it. */
@Timeout(120)
class VerifierPoolTest {
    private static final Identity ALICE = ServiceHarness.identity("alice");
    private static final List<String> NAMES = List.of("acme", "bolt", "crane", "delta");
    private static final SortedMap<ClientId, String> PARTIES = new TreeMap<>(
            Maps.uniqueIndex(NAMES, name -> ServiceHarness.identity(name).id()));
    private static final ClientId DELTA = ServiceHarness.identity("delta").id();
    private static final Genesis GENESIS = new Genesis(
                    Identities.nonce(),
                    IntStream.range(0, 4)
                            .mapToObj(id -> ContractGroup.replica(id).id())
                            .toList(),
                    List.copyOf(PARTIES.keySet()),
                    3)
            .withCharter(new Charter(PARTIES, NAMES, ImmutableSortedMap.of(), Optional.empty()));

    private static final class Connected implements Inbox.Sender {
        private volatile boolean isBanned;

        @Override
        public void sentForgery() {
            isBanned = true;
        }

        @Override
        public boolean isBanned() {
            return isBanned;
        }
    }

    private final List<RunningReplica> replicas = new ArrayList<>();
    private final Queue<Thread> checkers = new ConcurrentLinkedQueue<>();
    private final Connected sender = new Connected();

    @AfterEach
    void close() {
        replicas.forEach(RunningReplica::close);
    }

    private RunningReplica start(SignatureCheck signatures) {
        ReplicaHandle.Self self = new ReplicaHandle.Self(GENESIS, 1, ContractGroup.replica(1));
        ReplicaSetup usual = ReplicaSetup.embedded(self, List.of(Chronicle.MOUNT), GroupOptions.DEFAULT, signatures);
        SignatureCheck recorded = (signer, message, signature) -> {
            checkers.add(Thread.currentThread());
            return signatures.verify(signer, message, signature);
        };
        RunningReplica replica = new RunningReplica(
                self,
                new ReplicaSetup(usual.group(), usual.mounts(), usual.order(), usual.heap(), usual.disk(), recorded, 2),
                Links.TO_CLIENTS_ONLY,
                NetworkDriver.NONE);
        replicas.add(replica);
        replica.start();
        replica.awaitReplay();
        return replica;
    }

    private static List<ByteString> envelopes(int count) {
        List<RequestedOperation> operations = List.of(new RequestedOperation(Chronicle.TAG, ByteString.EMPTY));
        return IntStream.rangeClosed(1, count)
                .mapToObj(number -> new EnvelopeSigner(GENESIS.groupId(), ALICE).sign(number, 1, operations))
                .toList();
    }

    /** The replica's own thread queues them, so they arrive in one turn. */
    private CompletableFuture<Boolean> send(RunningReplica replica, int queue, List<ByteString> envelopes) {
        CompletableFuture<Boolean> handled = new CompletableFuture<>();
        assertTrue(replica.afterInputs(node -> {
            envelopes.forEach(envelope -> replica.receive(new Inbox.Input.Request(queue, envelope, sender)));
            replica.afterInputs(queue, later -> handled.complete(true));
        }));
        return handled;
    }

    private long checksOnThePool() {
        return checkers.stream()
                .filter(thread -> thread.getName().startsWith("kingcobra-verifier"))
                .count();
    }

    @ParameterizedTest
    @CsvSource({"'', 3, 0", "'', 4, 4", "'', 96, 8", "0, 16, 0", "2, 1, 2", "64, 2, 64"})
    void theVariableOverridesTheChoiceByCores(String setting, int cores, int threads) {
        assertEquals(threads, VerifierPool.threadsFor(setting, cores));
    }

    @ParameterizedTest
    @ValueSource(strings = {"on", "-1", "65"})
    void aWrongSettingIsRefused(String setting) {
        assertTrue(assertThrows(GroupStartException.class, () -> VerifierPool.threadsFor(setting, 8))
                .toString()
                .contains(VerifierPool.VARIABLE));
    }

    @Test
    void eachRequestIsCheckedOnceHoweverOftenItArrives() {
        RunningReplica replica = start(Ed25519.fastest());
        List<ByteString> twice =
                envelopes(80).stream().flatMap(one -> Stream.of(one, one)).toList();
        send(replica, Inbox.CLIENTS, twice).join();
        send(replica, Inbox.CLIENTS, twice).join();
        assertEquals(80, checkers.size());
        assertEquals(80, checksOnThePool());
    }

    @Test
    void aForgeryWastesOneRoundAtMostAndItsSenderNothingAfterThat() {
        List<ByteString> envelopes = new ArrayList<>(envelopes(200));
        byte[] forged = envelopes.get(0).toByteArray();
        forged[forged.length - 2] ^= 1;
        envelopes.set(0, ByteString.copyFrom(forged));
        RunningReplica replica = start(Ed25519.fastest());
        send(replica, Inbox.CLIENTS, envelopes).join();
        assertTrue(sender.isBanned());
        assertTrue(checksOnThePool() <= 64, checksOnThePool() + " checks");
        assertEquals(1, checkers.size() - checksOnThePool());
        assertEquals(Optional.of(0), replica.inspectNode(node -> node.order().map(OrderingReplica::pendingEnvelopes)));
    }

    @Test
    void noThreadBeginsACheckAfterItHasFoundAForgery() {
        send(start((signer, message, signature) -> false), Inbox.CLIENTS, envelopes(64))
                .join();
        assertEquals(Set.copyOf(checkers).size(), checkers.size());
    }

    @Test
    void aPeerGetsNoChecksOnThePool() {
        send(start(Ed25519.fastest()), 2, envelopes(8)).join();
        assertEquals(8, checkers.size());
        assertEquals(0, checksOnThePool());
    }

    @Test
    void aReplicaThatIsFarBehindGivesThePoolNoRequest() {
        RunningReplica replica = start(Ed25519.fastest());
        Message ahead = new Message.Status(0, 0, true, 0, 100_000, 0);
        for (int peer : List.of(0, 2)) {
            assertTrue(replica.afterInputs(node -> node.receive(peer, ahead, RunningReplica.nowMicros())));
        }
        send(replica, Inbox.CLIENTS, envelopes(8)).join();
        assertEquals(8, replica.monitor().count(ReplicaMetrics.Count.BUSY_ANSWERS));
        assertEquals(0, checksOnThePool());
    }

    /** The charged intervals enclose the measured ones, on a machine of any speed. */
    @Test
    void aPartyPaysForItsChecksOnThePool() {
        AtomicLong nanos = new AtomicLong();
        RunningReplica replica = start((signer, message, signature) -> {
            long beganNanos = System.nanoTime();
            boolean isValid =
                    IntStream.range(0, 100).allMatch(again -> Ed25519.fastest().verify(signer, message, signature));
            nanos.addAndGet(System.nanoTime() - beganNanos);
            return isValid;
        });
        await().atMost(ContractGroup.TIMEOUT)
                .until(() -> send(replica, Inbox.CLIENTS, List.of()).join()
                        && !replica.monitor().parties().isEmpty());
        send(replica, replica.queueOf(DELTA), envelopes(16)).join();
        assertEquals(16, checksOnThePool());
        await().atMost(ContractGroup.TIMEOUT)
                .until(() -> !replica.monitor().threadTime().isEmpty());
        assertEquals(Set.of("delta"), replica.monitor().threadTime().keySet());
        assertTrue(replica.monitor()
                        .threadTime()
                        .getOrDefault("delta", Duration.ZERO)
                        .toNanos()
                >= nanos.get());
    }

    /** Only an unwrapped {@link LinkageError} gives this reason. */
    @Test
    void aFailureOnThePoolStopsOnlyItsReplicaAsIfItsOwnThreadHadFailed() {
        RunningReplica healthy = start(Ed25519.fastest());
        RunningReplica failing = start((signer, message, signature) -> {
            throw new UnsatisfiedLinkError("no provider");
        });
        var _ = send(failing, Inbox.CLIENTS, envelopes(8));
        await().atMost(ContractGroup.TIMEOUT).until(() -> !failing.isRunning());
        assertTrue(failing.stopReason().startsWith("a class does not load or link on this host (no provider)"));
        assertEquals(checkers.size(), checksOnThePool());

        failing.close();
        checkers.clear();
        send(healthy, Inbox.CLIENTS, envelopes(8)).join();
        assertEquals(8, checksOnThePool());
    }
}
