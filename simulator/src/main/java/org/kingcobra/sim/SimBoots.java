package org.kingcobra.sim;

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
import org.kingcobra.sim.kernel.RandomStream;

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

    /** Of the running machines that wait for their verdict. */
    private final TreeMap<Integer, BootPoll> polls = new TreeMap<>();

    private final BitSet hadFirstBoot = new BitSet();

    SimBoots(SimGroup group) {
        this.group = group;
        this.genesis = group.parties().genesis();
        this.random = group.random("boots");
    }

    /** Switches a machine on for the first time, unless a restart does so earlier. */
    void switchOn(int seat) {
        long timeoutMicros = group.settings().leaderTimeoutMicros();
        group.after(random.below(ONE_IN_LATE) == 0 ? random.exponential(2 * timeoutMicros) : 0, () -> {
            if (!records.containsKey(seat)) {
                start(seat);
            }
        });
    }

    void loseFolder(int seat) {
        records.remove(seat);
    }

    /** The machine's process starts. Its replica starts as soon as the folder has a verdict. */
    void start(int seat) {
        BootRecord record = records.computeIfAbsent(seat, this::newRecord);
        if (record.getVerdict() == Verdict.PENDING) {
            BootPoll poll = new BootPoll(genesis.size(), record.getToken(), token -> isSigned(seat, token));
            polls.put(seat, poll);
            pollLater(seat, poll);
        } else {
            group.startReplica(seat);
        }
    }

    private boolean isSigned(int seat, ByteString token) {
        return BootToken.isSigned(
                token, genesis, genesis.replicas().get(seat), group.parties().keys());
    }

    private BootRecord newRecord(int seat) {
        ByteString nonce = Digest.hasher().add(random.nextLong()).digest().bytes();
        return BootRecord.newBuilder()
                .setVerdict(Verdict.PENDING)
                .setToken(BootToken.sign(nonce, genesis, group.parties().replica(seat)))
                .addAllWitnessed(Collections.nCopies(group.seats(), ByteString.EMPTY))
                .build();
    }

    private BootRecord record(int seat) {
        return records.computeIfAbsent(seat, this::newRecord);
    }

    private void pollLater(int seat, BootPoll poll) {
        group.after(1 + random.exponential(group.settings().leaderTimeoutMicros() / POLLS_PER_TIMEOUT), () -> {
            if (poll.equals(polls.get(seat))) {
                poll(seat, poll);
            }
        });
    }

    private void poll(int seat, BootPoll poll) {
        boolean hasWaited = true;
        int advanced = 0;
        for (int peer = 0; peer < group.seats(); peer++) {
            if (peer != seat && isLinked(seat, peer)) {
                if (random.below(2) == 0) {
                    show(seat, peer);
                    show(peer, seat);
                }
                hasWaited &= poll.hasHeard(peer);
                advanced += group.replica(peer).executed() > 0 ? 1 : 0;
            }
        }
        Verdict verdict = poll.verdict(hasWaited, advanced > genesis.size().f(), /* isReconfigured= */ false);
        if (verdict == Verdict.LATER || (verdict == Verdict.FIRST && writeToken(seat))) {
            decide(seat, verdict);
        } else {
            pollLater(seat, poll);
        }
    }

    private boolean isLinked(int seat, int peer) {
        return (polls.containsKey(peer) || !group.replica(peer).isCrashed())
                && group.network().reaches(seat, peer)
                && group.network().reaches(peer, seat);
    }

    private void show(int seat, int witness) {
        ByteString token = record(seat).getToken();
        records.put(witness, BootPoll.witnessed(record(witness), seat, token));
        BootPoll poll = polls.get(seat);
        if (poll != null) {
            poll.hear(
                    witness, group.isByzantine(witness) ? falseAnswer(token) : BootPoll.answer(record(witness), seat));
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

    private boolean writeToken(int seat) {
        if (!group.disk(seat).takesWrites() || FirstBoot.init(group.disk(seat)) != Storage.Outcome.WRITTEN) {
            return false;
        }
        group.disk(seat).settle();
        return true;
    }

    private void decide(int seat, Verdict verdict) {
        if (verdict == Verdict.LATER) {
            group.setAmnesiac(seat);
        } else if (hadFirstBoot.get(seat) && !group.isByzantine(seat)) {
            group.violate(new Violation(
                    "I15", group.nowMicros(), seat, 0, "it has lost its folder, and takes this boot for its first"));
        }
        hadFirstBoot.set(seat, hadFirstBoot.get(seat) || verdict == Verdict.FIRST);
        group.reach(verdict == Verdict.FIRST ? Mark.FIRST_BOOT_CONFIRMED : Mark.LATER_BOOT_RECOGNISED);
        records.put(seat, record(seat).toBuilder().setVerdict(verdict).build());
        polls.remove(seat);
        group.startReplica(seat);
    }
}
