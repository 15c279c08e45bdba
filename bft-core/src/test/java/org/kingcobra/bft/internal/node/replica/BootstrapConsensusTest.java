package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.order.Event;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.bft.verify.OfflineVerifier;

class BootstrapConsensusTest {
    private static final List<Identity> KEYS = IntStream.range(0, 4)
            .mapToObj(id -> Identities.wellKnown("founder " + id))
            .toList();
    private static final Genesis GENESIS = new Genesis(Digest.ZERO.bytes(), Lists.transform(KEYS, Identity::id));
    private static final SignatureCheck SIGNATURES = Ed25519.fastest();

    /** One first start of some replicas, in virtual time. */
    private static final class Start {
        final Map<Integer, BootstrapConsensus> running = new TreeMap<>();
        final Map<Integer, List<LogRecord>> logs = new TreeMap<>();
        final List<Vote> writes = new ArrayList<>();
        final ArrayDeque<Runnable> network = new ArrayDeque<>();
        final String name;
        final int[] ids;
        long nowMicros;

        Start(String name, int... ids) {
            this.name = name;
            this.ids = ids;
            IntStream.of(ids).forEach(this::boot);
        }

        ByteString token(int id) {
            return BootToken.sign(Digest.of(ByteString.copyFromUtf8(name + id)).bytes(), GENESIS, KEYS.get(id));
        }

        void boot(int id) {
            List<LogRecord> log = logs.computeIfAbsent(id, _ -> new ArrayList<>());
            BootstrapConsensus bootstrap = new BootstrapConsensus(
                    GENESIS,
                    KEYS.get(id),
                    OrderSettings.DEFAULT,
                    List.copyOf(log),
                    SIGNATURES,
                    new BootstrapConsensus.Io() {
                        @Override
                        public void send(int to, Message message) {
                            network.add(() -> Optional.ofNullable(running.get(to))
                                    .ifPresent(peer -> peer.handle(new Event.Received(id, message), nowMicros)));
                        }

                        @Override
                        public void log(LogRecord entry) {
                            log.add(entry);
                            if (id == 1 && entry instanceof LogRecord.Wrote wrote) {
                                writes.add(wrote.write());
                            }
                        }
                    });
            running.put(id, bootstrap);
            IntStream.of(ids).forEach(peer -> bootstrap.token(peer, token(peer), nowMicros));
        }

        /** Delivers at most this number of messages, and advances the clock when none is left. */
        Start run(int steps) {
            for (int step = 0;
                    step < steps
                            && running.values().stream()
                                    .anyMatch(bootstrap -> bootstrap.proof().isEmpty());
                    step++) {
                if (network.isEmpty()) {
                    nowMicros += 50_000;
                    running.values().forEach(bootstrap -> bootstrap.handle(new Event.Tick(), nowMicros));
                } else {
                    network.remove().run();
                }
            }
            return this;
        }

        BootstrapProof agreed() {
            run(5_000);
            List<BootstrapProof> proofs = running.values().stream()
                    .map(bootstrap -> bootstrap.proof().orElseThrow())
                    .toList();
            assertEquals(
                    1, proofs.stream().map(BootstrapProof::historyId).distinct().count());
            assertTrue(proofs.get(0).isValid(GENESIS, SIGNATURES));
            return proofs.get(0);
        }
    }

    @Test
    void twoFirstStartsOfOneGroupFoundDifferentHistories() {
        assertNotEquals(
                new Start("first", 0, 1, 2, 3).agreed().historyId(),
                new Start("second", 0, 1, 2, 3).agreed().historyId());
    }

    @Test
    void aQuorumBootstrapsAHistoryWithoutTheFirstLeader() {
        Start start = new Start("first", 1, 2, 3);

        assertEquals(Optional.of(start.token(3)), start.agreed().token(3));
    }

    @Test
    void twoReplicasOfFourFoundNothing() {
        assertTrue(new Start("first", 0, 1)
                .run(500).running.values().stream()
                        .allMatch(bootstrap -> bootstrap.proof().isEmpty()));
    }

    @Test
    void theReplicasAgreeAfterAllRestartAtAnyPoint() {
        for (int steps = 1; steps < 40; steps += 4) {
            Start start = new Start("first", 0, 1, 2).run(steps);
            start.network.clear();
            IntStream.of(start.ids).forEach(start::boot);
            var _ = start.agreed();
        }
    }

    @Test
    void aProofDoesNotHoldForOtherTokens() {
        BootstrapProof first = new Start("first", 0, 1, 2).agreed();

        assertFalse(new BootstrapProof(
                        first.decision(), new Start("second", 0, 1, 2).agreed().tokens())
                .isValid(GENESIS, SIGNATURES));
    }

    @Test
    void votesOfTwoBootstrapsConvictNobody() {
        Vote first = new Start("first", 0, 1, 2).run(5_000).writes.get(0);
        Vote second = new Start("second", 0, 1, 2).run(5_000).writes.get(0);
        Evidence both = new Evidence.Equivocation(first, second);
        Membership founders = BootstrapProof.founders(GENESIS, SIGNATURES);

        assertTrue(both.isSigned(founders));
        assertEquals(Optional.empty(), new OfflineVerifier(GENESIS).convicted(MessageCodec.encode(both, founders)));
        assertEquals(Optional.empty(), new OfflineVerifier(GENESIS).convicted(MessageCodec.encode(both)));
    }

    @Test
    void twoVotesAreEvidenceOnlyWithinOneHistory() {
        Membership group = Membership.first(ConfigurationChain.of(GENESIS), SIGNATURES);
        Membership one = group.inHistory(Digest.of(new byte[] {1}));
        Membership other = group.inHistory(Digest.of(new byte[] {2}));
        Slot slot = new Slot(0, 0, 1);
        Vote vote = one.sign(2, KEYS.get(2), SignedKind.WRITE, slot, Digest.ZERO);
        Evidence within =
                new Evidence.Equivocation(vote, one.sign(2, KEYS.get(2), SignedKind.WRITE, slot, Batch.EMPTY.digest()));
        Evidence across = new Evidence.Equivocation(
                vote, other.sign(2, KEYS.get(2), SignedKind.WRITE, slot, Batch.EMPTY.digest()));
        OfflineVerifier thirdParty = new OfflineVerifier(GENESIS);

        assertEquals(Optional.of(KEYS.get(2).id()), thirdParty.convicted(MessageCodec.encode(within, one)));
        for (Membership claimed : List.of(group, one, other)) {
            assertEquals(Optional.empty(), thirdParty.convicted(MessageCodec.encode(across, claimed)));
        }
    }
}
