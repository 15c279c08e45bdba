package org.kingcobra.sim.internal.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.fault.Behaviour;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.fault.LinkPolicy;
import org.kingcobra.sim.internal.byzantine.TwinScenario;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.kernel.SimNetwork.Reachability;
import org.kingcobra.testing.ShareOfTries;

/** A group on which an attack is played, and what must hold after any: the same whatever the attack. */
public final class TestCluster {
    public static final OrderSettings SETTINGS = OrderSettings.DEFAULT
            .withWindow(4, 8)
            .withDeferralBytesMax(0)
            .withBatchesUpTo(16, 1 << 20)
            .withPendingEnvelopesMax(1_024)
            .withTimersMicros(200_000, 50_000, 500_000);
    public static final LinkPolicy ROUGH = new LinkPolicy(100, 2_000, 50_000, 20_000, 1_000);
    public static final long FOREVER_MICROS = 900_000_000L;
    public static final long SETTLING_MICROS = 10_000_000L;
    /** How long a replica is away that starts again after it crashed at some step: longer than the leader timeout. */
    private static final long AWAY_MICROS = 300_000;

    private static final long STEP_MICROS = 10_000;

    private final SimGroup group;
    private final ByzantineReplicas byzantine;
    private final RunChecks checks;
    private final int replicas;
    private final NumberedOperations requested;
    private final VoteRecorder said = new VoteRecorder();
    private final StateRecorder states = new StateRecorder();
    private final ByzantineRecorder behaviours = new ByzantineRecorder();
    private final RogueClients rogues;
    private final TreeSet<Integer> guilty = new TreeSet<>();
    private final TreeSet<Integer> gone = new TreeSet<>();
    private boolean isFinished;

    /** What is played on: so many replicas, clients, and operations of each. */
    public record Size(int replicas, int clients, int operations) {
        public static Size of(int replicas) {
            return new Size(replicas, 4, 25);
        }
    }

    public TestCluster(long seed, Size size) {
        this(seed, size, SETTINGS);
    }

    public TestCluster(long seed, Size size, OrderSettings settings) {
        replicas = size.replicas();
        requested = new NumberedOperations(replicas, size.clients(), size.operations());
        group = new SimGroup(seed, new SimGroup.Shape(replicas, requested, ClientPace.of(0, settings), settings));
        checks = new RunChecks(group);
        group.observe(checks);
        group.observe(said);
        group.observe(states);
        group.observe(behaviours);
        byzantine = new ByzantineReplicas(group);
        rogues = new RogueClients(group, requested);
    }

    public static TestCluster of(long seed, int replicas) {
        return new TestCluster(seed, Size.of(replicas));
    }

    /** Links keep the order of messages, as TCP does. */
    public TestCluster inOrder() {
        group.network().setPolicy(new LinkPolicy(400, 0, 0, 0, 0));
        return this;
    }

    public TestCluster rough() {
        group.network().setPolicy(ROUGH);
        return this;
    }

    public TestCluster behaviours(int replicaId, Behaviour... behaviours) {
        for (Behaviour behaviour : behaviours) {
            misbehavesBetween(replicaId, behaviour, 0, FOREVER_MICROS);
        }
        return this;
    }

    public TestCluster misbehavesBetween(int replicaId, Behaviour behaviour, long fromMicros, long toMicros) {
        blame(replicaId);
        byzantine.misbehave(replicaId, behaviour, fromMicros, toMicros);
        return this;
    }

    /** Two replicas share a key. */
    public TestCluster twins(TwinScenario scenario) {
        blame(scenario.replicaId());
        TwinReplica.play(group, scenario);
        return this;
    }

    /** It is gone, unless it is started again. */
    public TestCluster crash(int replicaId, long atMicros) {
        return at(atMicros, () -> {
            gone.add(replicaId);
            group.crash(replicaId);
        });
    }

    /** It is there from then on only. */
    public TestCluster startsAt(int replicaId, long atMicros) {
        return crash(replicaId, 0).restart(replicaId, atMicros, DiskOutcome.SYNCED_PREFIX);
    }

    /** It starts again, if it has crashed, with what is on its disk. */
    public TestCluster restart(int replicaId, long atMicros, DiskOutcome found) {
        return at(atMicros, () -> restart(replicaId, found));
    }

    private void restart(int replicaId, DiskOutcome found) {
        gone.remove(replicaId);
        group.restart(replicaId, found);
    }

    /** It crashes when it does something. */
    public CrashTrigger ambush(int replicaId, CrashTrigger.Step step, int copies) {
        CrashTrigger ambush = new CrashTrigger(group, replicaId, step, copies);
        group.observe(ambush);
        return ambush;
    }

    /** The replica that crashed there is gone, or started again after a while. */
    public TestCluster afterAmbush(CrashTrigger ambush, Optional<DiskOutcome> found) {
        ambush.then(() -> {
            gone.add(ambush.replicaId());
            found.ifPresent(disk -> group.after(AWAY_MICROS, () -> restart(ambush.replicaId(), disk)));
        });
        return this;
    }

    /** The replica stands still, and what comes to it waits. */
    public TestCluster pause(int replicaId, long fromMicros, long toMicros) {
        at(fromMicros, () -> group.clock(replicaId).pause());
        return at(toMicros, () -> group.clock(replicaId).resume());
    }

    /** The replica's own clock jumps, and goes wrong from then on. */
    public TestCluster skew(int replicaId, long atMicros, long ratePpm, long jumpMicros) {
        return at(atMicros, () -> group.clock(replicaId).skew(ratePpm, jumpMicros));
    }

    /** The service's state at one replica, which has never crashed, is another from then on: it counts as faulty, but is no faulty replica. */
    public TestCluster damage(int replicaId, long atMicros) {
        return at(atMicros, () -> {
            group.setFaulty(replicaId);
            requested.damage(replicaId);
        });
    }

    /** Who hears whom between two moments; clients are beyond the seats. */
    public TestCluster reach(long fromMicros, long toMicros, Reachability reachability) {
        at(fromMicros, () -> group.network().setReachability(reachability));
        return at(toMicros, () -> group.network().setReachability((from, to) -> true));
    }

    /** One replica, which is honest otherwise, does not tell one other this. */
    public TestCluster keepsBack(int from, int to, Predicate<Message> what) {
        group.network().tap(from, new MessageFilter(group, from, to, what));
        return this;
    }

    /** This replica hears nobody and nobody hears it. */
    public TestCluster cutOff(int replicaId, long fromMicros, long toMicros) {
        return reach(fromMicros, toMicros, (from, to) -> from != replicaId && to != replicaId);
    }

    public TestCluster at(long micros, Runnable action) {
        group.after(micros - group.nowMicros(), action);
        return this;
    }

    /** Nothing is expected of the seat. */
    private void blame(int replicaId) {
        guilty.add(replicaId);
        group.setFaulty(replicaId);
    }

    /** The scenario itself speaks in a seat's place, past whatever sits there. */
    public void say(int from, int to, Message message) {
        blame(from);
        group.network().transmit(from, to, new SimMessage.Ordering(message));
    }

    /** Says it to all others. */
    public void say(int from, Message message) {
        for (int to = 0; to < replicas; to++) {
            if (to != from) {
                say(from, to, message);
            }
        }
    }

    /** Clients that are none of the group's. */
    public RogueClients rogues() {
        return rogues;
    }

    public Vote signed(int replicaId, SignedKind kind, Slot slot, Digest digest) {
        return membership().sign(replicaId, group.identities().replica(replicaId), kind, slot, digest);
    }

    public Membership membership() {
        return group.identities().membership();
    }

    public Slot slot(long regency, long sequence) {
        return membership().slot(regency, sequence);
    }

    public List<String> violations() {
        return checks.found().stream().map(Violation::toString).toList();
    }

    /** The regency that a running replica is in. */
    public long regency(int replicaId) {
        return group.replica(replicaId).regency().orElseThrow().regency();
    }

    /** The leader that a running replica follows. A conviction changes it without a new regency. */
    public int leader(int replicaId) {
        return group.replica(replicaId).order().orElseThrow().leader();
    }

    /** Whether it has ever asked for another leader. */
    public boolean hasStopped(int replicaId) {
        return said.hasStopped(replicaId);
    }

    /** Whether it has lacked a batch, asked for it and was given it, by itself and not with its decision. */
    public boolean hasFetchedABatch(int replicaId) {
        return said.wasGivenABatch(replicaId);
    }

    /** What came of what faulty replicas said. */
    public ByzantineRecorder behaviours() {
        return behaviours;
    }

    /** How often the behaviour took effect. */
    public long behaviours(Behaviour behaviour) {
        return byzantine.told().getOrDefault(behaviour, 0L);
    }

    /** Demands that behaviours of all these kinds took effect. */
    public TestCluster misbehaved(Behaviour... behaviours) {
        assertTrue(byzantine.told().keySet().containsAll(List.of(behaviours)), () -> "only " + byzantine.told());
        return this;
    }

    /** Envelopes that wait in a running replica's pool. */
    public int pending(int replicaId) {
        return group.replica(replicaId).holdings().orElseThrow().pendingEnvelopes();
    }

    /** The last checkpoint that it has found stable. */
    public long stable(int replicaId) {
        return states.stable(replicaId);
    }

    /** Bytes of the files on its disk, without the ring of votes, whose own bound I13 checks. */
    public long diskBytes(int replicaId) {
        return group.disk(replicaId).use().bytes()
                - group.disk(replicaId).ringUse().bytes();
    }

    public long executed(int replicaId) {
        return group.replica(replicaId).executed();
    }

    public int executedOperations(int replicaId) {
        return requested.executed(replicaId).size();
    }

    /** The latest agreed time that any replica has executed an operation at. */
    public long latestTimeMicros() {
        return requested.latestTimeMicros();
    }

    public long nowMicros() {
        return group.nowMicros();
    }

    public TestCluster run() {
        isFinished = group.run(FOREVER_MICROS);
        return this;
    }

    /** Goes on until this moment, clients finished or not. */
    public TestCluster runUntil(long micros) {
        isFinished = group.run(micros);
        return this;
    }

    public TestCluster runOn() {
        isFinished = group.runOn(FOREVER_MICROS);
        return this;
    }

    /** Goes on until a replica that forgot its votes has a seat again, clients finished or not. */
    public TestCluster runUntilRejoined(int replicaId, long timeoutMicros) {
        long until = group.nowMicros() + timeoutMicros;
        while (!hasRejoined(replicaId) && group.nowMicros() < until) {
            group.settle(group.nowMicros() + STEP_MICROS);
        }
        assertTrue(hasRejoined(replicaId), () -> "still without a seat: " + this);
        return this;
    }

    public TestCluster settle() {
        group.settle(group.nowMicros() + SETTLING_MICROS);
        return this;
    }

    /** Lets time pass to this moment at least, when faults are over, and somewhat longer. */
    public TestCluster settleAt(long micros) {
        group.settle(Math.max(group.nowMicros(), micros));
        return settle();
    }

    public TestCluster settleFor(long micros) {
        group.settle(group.nowMicros() + micros);
        return this;
    }

    /** Runs to the end and demands everything. */
    public TestCluster survives() {
        return run().settle().holds();
    }

    /** Agreement, validity, exactly once, an end for every client, and nobody convicted who is honest. */
    public TestCluster holds() {
        checks.end();
        assertEquals(List.of(), violations(), () -> "agreement: " + group);
        assertTrue(isFinished, () -> "not all clients got answers: " + group);
        TreeSet<Integer> accused = new TreeSet<>(accused());
        accused.removeAll(guilty);
        assertEquals(new TreeSet<>(), accused, "honest replicas were accused");
        assertEquals(
                List.of(),
                said.contradictions(replicaId -> !guilty.contains(replicaId)),
                "honest replicas voted twice");
        requested.check();
        honestAreEqual();
        return this;
    }

    private void honestAreEqual() {
        TreeSet<String> heads = new TreeSet<>();
        for (int replicaId = 0; replicaId < replicas; replicaId++) {
            if (!guilty.contains(replicaId) && !gone.contains(replicaId)) {
                heads.add(group.replica(replicaId).executed() + " "
                        + group.replica(replicaId).chainHead());
            }
        }
        assertEquals(1, heads.size(), () -> "correct replicas are not at the same place: " + group);
    }

    /** Whether the seat's replica knows that it is another incarnation, and takes part again. */
    public boolean hasRejoined(int replicaId) {
        return group.replica(replicaId).hasRejoined();
    }

    /** How often a replica was given a state. */
    public long restored(int replicaId) {
        return states.restores(replicaId);
    }

    /** Which membership the newest vote of the seat is of. */
    public long membership(int replicaId) {
        return said.membership(replicaId);
    }

    /** What replicas have come to at each checkpoint. */
    public StateRecorder states() {
        return states;
    }

    public Set<Integer> accused() {
        return behaviours.accused();
    }

    public Digest traceHash() {
        return group.traceHash();
    }

    public TestCluster convicts(int replicaId) {
        assertTrue(accused().contains(replicaId), () -> "replica " + replicaId + " was not convicted");
        return this;
    }

    @Override
    public String toString() {
        return group.toString();
    }

    /** The share of a scenario's seeds that this build runs: a tenth in the first tier, and at least one. */
    public static int seeds(int all) {
        return ShareOfTries.of(all);
    }
}
