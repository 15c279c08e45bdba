package org.kingcobra.sim.internal.group;

import com.google.protobuf.ByteString;
import java.util.BitSet;
import java.util.Collections;
import java.util.TreeMap;
import org.kingcobra.bft.internal.log.FirstBoot;
import org.kingcobra.bft.internal.log.Storage;
import org.kingcobra.bft.internal.replica.BootPoll;
import org.kingcobra.bft.internal.replica.BootToken;
import org.kingcobra.bft.internal.wire.BootRecord;
import org.kingcobra.bft.internal.wire.BootRecord.Verdict;
import org.kingcobra.bft.internal.wire.LinkWitness;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.Mark;

/**
 * First boots as on the network: nobody sets a folder up, and a replica with an empty one asks its peers ({@link BootPoll}).
 * Machines are switched on at drawn times. Two running machines that reach each other exchange their tokens, as a handshake does.
 */
final class SimBoots {
    private static final int POLLS_PER_TIMEOUT = 32;
    private static final int ONE_IN_LATE = 4;

    private final SimGroup group;
    private final Genesis genesis;
    private final RandomStream random;
    private final TreeMap<Integer, BootRecord> records = new TreeMap<>();

    /** The polls of the running machines that wait for their verdict. */
    private final TreeMap<Integer, BootPoll> polls = new TreeMap<>();

    private final BitSet hadFirstBoot = new BitSet();

    SimBoots(SimGroup group) {
        this.group = group;
        this.genesis = group.identities().genesis();
        this.random = group.random("boots");
    }

    /** Switches a machine on for the first time, unless a restart does so earlier. */
    void switchOn(int replicaId) {
        long timeoutMicros = group.settings().leaderTimeoutMicros();
        group.after(random.below(ONE_IN_LATE) == 0 ? random.exponential(2 * timeoutMicros) : 0, () -> {
            if (!records.containsKey(replicaId)) {
                start(replicaId);
            }
        });
    }

    void loseFolder(int replicaId) {
        records.remove(replicaId);
    }

    /** The machine's process starts. Its replica starts as soon as the folder has a verdict. */
    void start(int replicaId) {
        BootRecord record = records.computeIfAbsent(replicaId, this::newRecord);
        if (record.getVerdict() == Verdict.PENDING) {
            BootPoll poll = new BootPoll(genesis.size(), record.getToken(), token -> isSigned(replicaId, token));
            polls.put(replicaId, poll);
            pollLater(replicaId, poll);
        } else {
            group.startReplica(replicaId);
        }
    }

    private boolean isSigned(int replicaId, ByteString token) {
        return BootToken.isSigned(
                token,
                genesis,
                genesis.replicas().get(replicaId),
                group.identities().keys());
    }

    private BootRecord newRecord(int replicaId) {
        ByteString nonce = Digest.hasher().add(random.nextLong()).digest().bytes();
        return BootRecord.newBuilder()
                .setVerdict(Verdict.PENDING)
                .setToken(BootToken.sign(nonce, genesis, group.identities().replica(replicaId)))
                .addAllWitnessed(Collections.nCopies(group.replicaCount(), ByteString.EMPTY))
                .build();
    }

    private BootRecord record(int replicaId) {
        return records.computeIfAbsent(replicaId, this::newRecord);
    }

    private void pollLater(int replicaId, BootPoll poll) {
        group.after(1 + random.exponential(group.settings().leaderTimeoutMicros() / POLLS_PER_TIMEOUT), () -> {
            if (poll.equals(polls.get(replicaId))) {
                poll(replicaId, poll);
            }
        });
    }

    private void poll(int replicaId, BootPoll poll) {
        boolean hasWaited = true;
        int advanced = 0;
        for (int peer = 0; peer < group.replicaCount(); peer++) {
            if (peer != replicaId && isLinked(replicaId, peer)) {
                if (random.below(2) == 0) {
                    show(replicaId, peer);
                    show(peer, replicaId);
                }
                hasWaited &= poll.hasHeard(peer);
                advanced += group.replica(peer).executed() > 0 ? 1 : 0;
            }
        }
        Verdict verdict = poll.verdict(hasWaited, advanced > genesis.size().f(), /* isReconfigured= */ false);
        if (verdict == Verdict.LATER || (verdict == Verdict.FIRST && writeToken(replicaId))) {
            decide(replicaId, verdict);
        } else {
            pollLater(replicaId, poll);
        }
    }

    private boolean isLinked(int replicaId, int peer) {
        return (polls.containsKey(peer) || !group.replica(peer).isCrashed())
                && group.network().reaches(replicaId, peer)
                && group.network().reaches(peer, replicaId);
    }

    private void show(int replicaId, int witness) {
        ByteString token = record(replicaId).getToken();
        records.put(witness, BootPoll.witnessed(record(witness), replicaId, token));
        BootPoll poll = polls.get(replicaId);
        if (poll != null) {
            poll.hear(
                    witness,
                    group.isByzantine(witness) ? falseAnswer(token) : BootPoll.answer(record(witness), replicaId));
        }
    }

    /** A faulty witness confirms any token, or shows one that it has made up. */
    private LinkWitness falseAnswer(ByteString token) {
        ByteString madeUp = Digest.ZERO.bytes().concat(token.substring(Digest.BYTES));
        return LinkWitness.newBuilder()
                .setFirstToken(random.below(2) == 0 ? token : madeUp)
                .setIsComplete(true)
                .build();
    }

    private boolean writeToken(int replicaId) {
        if (!group.disk(replicaId).takesWrites() || FirstBoot.init(group.disk(replicaId)) != Storage.Outcome.WRITTEN) {
            return false;
        }
        group.disk(replicaId).settle();
        return true;
    }

    private void decide(int replicaId, Verdict verdict) {
        if (verdict == Verdict.LATER) {
            group.setAmnesiac(replicaId);
        } else if (hadFirstBoot.get(replicaId) && !group.isByzantine(replicaId)) {
            group.violate(new Violation(
                    "I15",
                    group.nowMicros(),
                    replicaId,
                    0,
                    "it has lost its folder, and takes this boot for its first"));
        }
        hadFirstBoot.set(replicaId, hadFirstBoot.get(replicaId) || verdict == Verdict.FIRST);
        group.reach(verdict == Verdict.FIRST ? Mark.FIRST_BOOT_CONFIRMED : Mark.LATER_BOOT_RECOGNISED);
        records.put(replicaId, record(replicaId).toBuilder().setVerdict(verdict).build());
        polls.remove(replicaId);
        group.startReplica(replicaId);
    }
}
