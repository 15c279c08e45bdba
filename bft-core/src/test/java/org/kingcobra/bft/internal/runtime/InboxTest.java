package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ImmutableMultiset;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.contract.Chronicle;
import org.kingcobra.bft.internal.contract.ContractGroup;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.runtime.net.NetworkDriver;
import org.kingcobra.bft.internal.runtime.remote.ChronicleGroup;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.status.ReplicaMetrics.Conduct;

class InboxTest {
    private final Inbox inbox = new Inbox(1_024);
    private final List<ClientId> keys = IntStream.range(0, 4)
            .mapToObj(replicaId -> ContractGroup.replica(replicaId).id())
            .toList();

    private boolean put(int from, int bytes) {
        return put(
                inbox,
                new Inbox.Input.Frame(from, Optional.empty(), Links.Topic.ORDER, ByteString.copyFrom(new byte[bytes])));
    }

    private static boolean put(Inbox into, Inbox.Input input) {
        return into.put(input, Inbox.UNNAMED).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_024})
    void aFloodingPeerFillsOnlyItsOwnQueue(int bytes) throws InterruptedException {
        assertTrue(IntStream.range(0, 1_000).filter(again -> put(3, bytes)).count() <= 8);
        assertTrue(put(1, 100));
        inbox.take(0);
        assertTrue(put(3, bytes));
    }

    private RunningReplica startReplica() {
        return startReplica(0);
    }

    private RunningReplica startReplica(int replicaId) {
        Genesis genesis = new Genesis(Identities.nonce(), keys);
        ReplicaHandle.Self member = new ReplicaHandle.Self(genesis, replicaId, ContractGroup.replica(replicaId));
        RunningReplica replica = new RunningReplica(
                member,
                ReplicaSetup.embedded(member, List.of(Chronicle.MOUNT), GroupOptions.DEFAULT, Ed25519.fastest()),
                Links.TO_CLIENTS_ONLY,
                NetworkDriver.NONE);
        replica.start();
        return replica;
    }

    /** Returns whether the frame's sender is in debt after it. Asking for the past keeps the bucket from filling. */
    private boolean isPausedAfter(RunningReplica replica, int from, Message message) {
        ByteString bytes = MessageCodec.encode(message);
        replica.receive(new Inbox.Input.Frame(from, Optional.of(keys.get(from)), Links.Topic.ORDER, bytes));
        CompletableFuture<Boolean> handled = new CompletableFuture<>();
        assertTrue(replica.afterInputs(from, node -> handled.complete(true)));
        return handled.join() && replica.budgets().pauseMicros(keys.get(from), 0) > 0;
    }

    @Test
    void aPeerIsPausedAfterAMalformedFrameAndAfterManyThatNobodyAskedFor() {
        RunningReplica replica = startReplica();
        try {
            Batch tooMany = Batch.of(Collections.nCopies(100_000, ByteString.EMPTY));
            assertTrue(isPausedAfter(replica, 1, new Message.FoundBatch(1, tooMany)));

            replica.budgets().executed(keys, 0, Long.MAX_VALUE / 1_024); // No bucket fills before this time.
            replica.budgets().charge(keys.get(2), 120 << 20, 0, 0); // The rest pays for four frames.
            Message unasked = new Message.FoundBatch(1, Batch.of(List.of(ByteString.copyFrom(new byte[1 << 20]))));
            assertFalse(isPausedAfter(replica, 2, unasked));
            assertTrue(IntStream.range(0, 5).anyMatch(again -> isPausedAfter(replica, 2, unasked)));
            assertFalse(isPausedAfter(replica, 3, new Message.Ping(0)));
        } finally {
            replica.close();
        }
    }

    /** A bucket holds fewer than 100 of these proposals. */
    @ParameterizedTest
    @CsvSource({"1, 1, false", "1, 0, true", "1000000000, 1, true"})
    @Tag("full")
    void aLeaderIsPausedOnlyForRepeatedProposalsAndForThoseBeyondTheLog(long first, long stride, boolean isPaused) {
        RunningReplica replica = startReplica(1);
        try {
            replica.budgets().executed(keys, 0, Long.MAX_VALUE / 1_024); // No bucket fills before this time.
            Membership otherGroup = new Membership(Digest.ZERO, 0, keys, Ed25519.fastest());
            Batch batch = Batch.of(List.of(ByteString.copyFrom(new byte[1 << 20])));
            assertEquals(
                    isPaused,
                    IntStream.range(0, 100)
                            .mapToObj(i -> new Slot(0, 0, first + i * stride))
                            .map(slot -> otherGroup.sign(
                                    0, ContractGroup.replica(0), SignedKind.PROPOSE, slot, batch.digest()))
                            .anyMatch(vote -> isPausedAfter(replica, 0, new Message.Propose(vote, batch))));
        } finally {
            replica.close();
        }
    }

    @Test
    void aReplicaDropsTheWaitingFramesOfAReplacedKey() {
        RunningReplica replica = startReplica();
        try {
            ByteString malformed = ByteString.copyFromUtf8("no message");
            ClientId replaced = Identities.wellKnown("replaced").id();
            replica.receive(new Inbox.Input.Frame(1, Optional.of(replaced), Links.Topic.ORDER, malformed));
            replica.receive(new Inbox.Input.Frame(2, Optional.of(keys.get(2)), Links.Topic.ORDER, malformed));
            ChronicleGroup.await(() -> replica.monitor().count(2, Conduct.INVALID_MESSAGE) == 1);
            assertEquals(0, replica.monitor().count(1, Conduct.INVALID_MESSAGE));
        } finally {
            replica.close();
        }
    }

    private static List<Integer> senders(List<Inbox.Input> turn) {
        return turn.stream().map(Inbox.Input::from).toList();
    }

    @Test
    void aPeersMessageOvertakesTheBacklogOfClientsAndOfAnotherPeer() throws InterruptedException {
        Inbox roomy = new Inbox(1 << 20);
        for (int i = 0; i < 1_000; i++) {
            put(roomy, new Inbox.Input.Request(ByteString.EMPTY));
            put(roomy, new Inbox.Input.Frame(3, Optional.empty(), Links.Topic.ORDER, ByteString.EMPTY));
        }
        put(roomy, new Inbox.Input.Frame(1, Optional.empty(), Links.Topic.ORDER, ByteString.EMPTY));
        put(roomy, new Inbox.Input.Task(Inbox.OWN, () -> {}));
        assertEquals(
                ImmutableMultiset.builder()
                        .addCopies(Inbox.CLIENTS, Inbox.PEER_SHARE)
                        .addCopies(3, Inbox.PEER_SHARE)
                        .add(1, Inbox.OWN)
                        .build(),
                ImmutableMultiset.copyOf(senders(roomy.take(0))));
        int rest = 0;
        for (List<Inbox.Input> turn = roomy.take(0); !turn.isEmpty(); turn = roomy.take(0)) {
            assertTrue(Collections.frequency(senders(turn), Inbox.CLIENTS) <= Inbox.CLIENTS_SHARE);
            rest += turn.size();
        }
        assertEquals(2 * (1_000 - Inbox.PEER_SHARE), rest);
    }

    @Test
    void aPartysBacklogNeitherRefusesNorDelaysAnother() throws InterruptedException {
        Inbox roomy = new Inbox(1 << 20);
        IntPredicate send = queue -> put(roomy, new Inbox.Input.Request(queue, ByteString.EMPTY, Inbox.Sender.LOCAL));

        assertEquals(
                8_192, IntStream.generate(() -> -3).limit(10_000).filter(send).count());
        assertEquals(
                4_096, IntStream.generate(() -> -4).limit(10_000).filter(send).count());
        assertEquals(
                ImmutableMultiset.builder()
                        .addCopies(-3, Inbox.CLIENTS_SHARE / 2)
                        .addCopies(-4, Inbox.CLIENTS_SHARE / 2)
                        .build(),
                ImmutableMultiset.copyOf(senders(roomy.take(0))));
    }

    @Test
    void aClientsBacklogNeitherRefusesNorDelaysAnotherOfItsParty() throws InterruptedException {
        Inbox roomy = new Inbox(1 << 20);
        Inbox.Input junk = new Inbox.Input.Request(-3, ByteString.EMPTY, Inbox.Sender.LOCAL);
        Inbox.Input task = new Inbox.Input.Task(-3, () -> {});
        Inbox.Input honest = new Inbox.Input.Request(-3, ByteString.copyFrom(new byte[100]), Inbox.Sender.LOCAL);
        IntStream.range(0, 8_192).forEach(again -> roomy.put(junk, keys.get(0)));
        assertEquals(List.of(junk), roomy.put(junk, keys.get(0)));
        assertEquals(List.of(), roomy.put(task, keys.get(0)));

        assertEquals(List.of(junk, junk), roomy.put(honest, keys.get(1)));

        List<Inbox.Input> taken = new ArrayList<>(roomy.take(0));
        assertTrue(taken.contains(honest));
        while (!roomy.isEmpty()) {
            taken.addAll(roomy.take(0));
        }
        assertEquals(8_192, taken.size());
        assertEquals(task, taken.get(8_191));
    }

    @Test
    void withoutABacklogInputsKeepTheirOrderOfArrival() throws InterruptedException {
        put(2, 0);
        put(inbox, new Inbox.Input.Request(ByteString.EMPTY));
        put(0, 0);
        put(2, 0);
        assertEquals(List.of(2, Inbox.CLIENTS, 0, 2), senders(inbox.take(0)));
    }

    @Test
    void aRunningReplicaKeepsNoForwardedEnvelopeAboveTheGroupsLimit() {
        Genesis genesis = new Genesis(
                Identities.nonce(),
                IntStream.range(0, 4)
                        .mapToObj(replicaId -> ContractGroup.replica(replicaId).id())
                        .toList());
        ReplicaHandle.Self member = new ReplicaHandle.Self(genesis, 1, ContractGroup.replica(1));
        int limit = 64 << 10;
        GroupOptions options = GroupOptions.DEFAULT.withSettings(EngineSettings.DEFAULT
                .withLeaderTimeout(Duration.ofMinutes(1))
                .withBatchEnvelopesMax(16)
                .withEnvelopeBytesMax(limit));
        RunningReplica replica = new RunningReplica(
                member,
                ReplicaSetup.embedded(member, List.of(Chronicle.MOUNT), options, Ed25519.fastest()),
                Links.TO_CLIENTS_ONLY,
                NetworkDriver.NONE);
        replica.start();
        try {
            for (int bytes : List.of(limit, limit / 2)) {
                ByteString envelope = new EnvelopeSigner(genesis.groupId(), Identities.generate())
                        .sign(
                                1,
                                1,
                                List.of(new RequestedOperation(Chronicle.TAG, ByteString.copyFrom(new byte[bytes]))));
                replica.receive(new Inbox.Input.Frame(
                        3, Optional.empty(), Links.Topic.ORDER, MessageCodec.encode(new Message.Forward(envelope))));
                CompletableFuture<Long> refused = new CompletableFuture<>();
                assertTrue(replica.afterInputs(
                        3, node -> refused.complete(replica.monitor().count(3, Conduct.INVALID_MESSAGE))));
                assertEquals(1, refused.join(), "only the first, larger envelope is refused");
            }
        } finally {
            replica.close();
        }
    }
}
