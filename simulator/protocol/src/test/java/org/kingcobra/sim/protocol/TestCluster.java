package org.kingcobra.sim.protocol;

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
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.fault.LinkPolicy;
import org.kingcobra.sim.internal.byzantine.TwinScenario;
import org.kingcobra.sim.internal.group.ClientPace;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.kernel.SimNetwork.Reachability;
import org.kingcobra.sim.internal.script.ByzantineReplicas;
import org.kingcobra.sim.internal.script.RunChecks;
import org.kingcobra.sim.internal.script.TwinReplica;
import org.kingcobra.testing.ShareOfTries;

/** A group on which a test plays an attack, with the conditions that must hold after any attack. */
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
    /** The time for which a crashed replica stays down. It is longer than the leader timeout. */
    private static final long AWAY_MICROS = 300_000;

    private static final long STEP_MICROS = 10_000;

    private final SimGroup group;
    private final ByzantineReplicas byzantine;
    private final RunChecks checks;
    private final int replicas;
    private final NumberedOperations requested;
    private final VoteRecorder said = new VoteRecorder();
    private final StateRecorder states = new StateRecorder();
    private final ByzantineRecorder behaviors = new ByzantineRecorder();
    private final RogueClients rogues;
    private final TreeSet<Integer> guilty = new TreeSet<>();
    private final TreeSet<Integer> gone = new TreeSet<>();
    private boolean isFinished;

    /** The numbers of replicas, of clients, and of each client's operations. */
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
        group.log().observe(checks);
        group.log().observe(said);
        group.log().observe(states);
        group.log().observe(behaviors);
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

    public TestCluster behaviors(int replicaId, Behavior... behaviors) {
        for (Behavior behavior : behaviors) {
            misbehavesBetween(replicaId, behavior, 0, FOREVER_MICROS);
        }
        return this;
    }

    public TestCluster misbehavesBetween(int replicaId, Behavior behavior, long fromMicros, long toMicros) {
        blame(replicaId);
        byzantine.misbehave(replicaId, behavior, fromMicros, toMicros);
        return this;
    }

    /** Two replicas share a key. */
    public TestCluster twins(TwinScenario scenario) {
        blame(scenario.replicaId());
        TwinReplica.play(group, scenario);
        return this;
    }

    /** Crashes a replica, which stays down unless it is restarted. */
    public TestCluster crash(int replicaId, long atMicros) {
        return at(atMicros, () -> {
            gone.add(replicaId);
            group.machines().crash(replicaId);
        });
    }

    /** Starts a replica late. */
    public TestCluster startsAt(int replicaId, long atMicros) {
        return crash(replicaId, 0).restart(replicaId, atMicros, DiskOutcome.SYNCED_PREFIX);
    }

    /** Restarts a crashed replica with this disk outcome. */
    public TestCluster restart(int replicaId, long atMicros, DiskOutcome found) {
        return at(atMicros, () -> restart(replicaId, found));
    }

    private void restart(int replicaId, DiskOutcome found) {
        gone.remove(replicaId);
        group.machines().restart(replicaId, found);
    }

    /** Crashes a replica at a step of the protocol. */
    public CrashTrigger crashAt(int replicaId, CrashTrigger.Step step, int copies) {
        CrashTrigger trigger = new CrashTrigger(group, replicaId, step, copies);
        group.log().observe(trigger);
        return trigger;
    }

    /** Leaves the crashed replica down, or restarts it after a while. */
    public TestCluster afterCrash(CrashTrigger trigger, Optional<DiskOutcome> found) {
        trigger.then(() -> {
            gone.add(trigger.replicaId());
            found.ifPresent(disk -> group.after(AWAY_MICROS, () -> restart(trigger.replicaId(), disk)));
        });
        return this;
    }

    /** Pauses the replica. Its messages wait. */
    public TestCluster pause(int replicaId, long fromMicros, long toMicros) {
        at(fromMicros, () -> group.replica(replicaId).clock().pause());
        return at(toMicros, () -> group.replica(replicaId).clock().resume());
    }

    /** The replica's own clock jumps, and goes wrong from then on. */
    public TestCluster skew(int replicaId, long atMicros, long ratePpm, long jumpMicros) {
        return at(atMicros, () -> group.replica(replicaId).clock().skew(ratePpm, jumpMicros));
    }

    /**
     * Corrupts the service's state at a replica that has never crashed. The replica counts as faulty, but does not
     * misbehave.
     */
    public TestCluster damage(int replicaId, long atMicros) {
        return at(atMicros, () -> {
            group.faultBudget().setByzantine(replicaId);
            requested.damage(replicaId);
        });
    }

    /** Sets which nodes reach each other between two moments. The clients follow the replicas. */
    public TestCluster reach(long fromMicros, long toMicros, Reachability reachability) {
        at(fromMicros, () -> group.network().setReachability(reachability));
        return at(toMicros, () -> group.network().setReachability((from, to) -> true));
    }

    /** An otherwise honest replica withholds these messages from one peer. */
    public TestCluster keepsBack(int from, int to, Predicate<Message> what) {
        group.network().tap(from, new MessageFilter(group, from, to, what));
        return this;
    }

    /** Isolates a replica in both directions. */
    public TestCluster cutOff(int replicaId, long fromMicros, long toMicros) {
        return reach(fromMicros, toMicros, (from, to) -> from != replicaId && to != replicaId);
    }

    public TestCluster at(long micros, Runnable action) {
        group.after(micros - group.nowMicros(), action);
        return this;
    }

    /** Marks the replica as faulty. */
    private void blame(int replicaId) {
        guilty.add(replicaId);
        group.faultBudget().setByzantine(replicaId);
    }

    /** Sends a message in a replica's name, past its behaviors. */
    public void say(int from, int to, Message message) {
        blame(from);
        group.network().transmit(from, to, new SimMessage.Ordering(message));
    }

    /** Sends a message in a replica's name to all others. */
    public void say(int from, Message message) {
        for (int to = 0; to < replicas; to++) {
            if (to != from) {
                say(from, to, message);
            }
        }
    }

    /** The clients outside the workload. */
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

    /** Whether it has fetched a missing batch by itself, without its decision. */
    public boolean hasFetchedABatch(int replicaId) {
        return said.wasGivenABatch(replicaId);
    }

    /** The messages of faulty replicas, and their consequences. */
    public ByzantineRecorder behaviors() {
        return behaviors;
    }

    /** How often the behavior took effect. */
    public long behaviors(Behavior behavior) {
        return byzantine.effects().getOrDefault(behavior, 0L);
    }

    /** Demands that behaviors of all these kinds took effect. */
    public TestCluster misbehaved(Behavior... behaviors) {
        assertTrue(byzantine.effects().keySet().containsAll(List.of(behaviors)), () -> "only " + byzantine.effects());
        return this;
    }

    /** Envelopes that wait in a running replica's pool. */
    public int pending(int replicaId) {
        return group.replica(replicaId).usage().orElseThrow().pendingEnvelopes();
    }

    /** The last checkpoint that it has found stable. */
    public long stable(int replicaId) {
        return states.stable(replicaId);
    }

    /** Bytes of the files on its disk, without the ring of votes, whose own bound {@code bounded-resources} checks. */
    public long diskBytes(int replicaId) {
        return group.replica(replicaId).disk().use().bytes()
                - group.replica(replicaId).disk().ringUse().bytes();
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

    /** Runs until this moment, whether or not the clients have finished. */
    public TestCluster runUntil(long micros) {
        isFinished = group.run(micros);
        return this;
    }

    public TestCluster runOn() {
        isFinished = group.runOn(FOREVER_MICROS);
        return this;
    }

    /** Runs until an amnesiac replica is a member again, whether or not the clients have finished. */
    public TestCluster runUntilRejoined(int replicaId, long timeoutMicros) {
        long until = group.nowMicros() + timeoutMicros;
        while (!hasRejoined(replicaId) && group.nowMicros() < until) {
            group.settle(group.nowMicros() + STEP_MICROS);
        }
        assertTrue(hasRejoined(replicaId), () -> "not yet a member: " + this);
        return this;
    }

    public TestCluster settle() {
        group.settle(group.nowMicros() + SETTLING_MICROS);
        return this;
    }

    /** Runs until this moment, when the faults are over, and somewhat longer. */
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

    /** Demands agreement, validity, exactly-once execution, a reply to every client, and no honest replica accused. */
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

    /** Whether the replica has rejoined as a new incarnation. */
    public boolean hasRejoined(int replicaId) {
        return group.replica(replicaId).hasRejoined();
    }

    /** How often a replica was given a state. */
    public long restored(int replicaId) {
        return states.restores(replicaId);
    }

    /** The membership of the replica's newest vote. */
    public long membership(int replicaId) {
        return said.membership(replicaId);
    }

    /** The replicas' states at each checkpoint. */
    public StateRecorder states() {
        return states;
    }

    public Set<Integer> accused() {
        return behaviors.accused();
    }

    public Digest traceHash() {
        return group.log().traceHash();
    }

    public TestCluster convicts(int replicaId) {
        assertTrue(accused().contains(replicaId), () -> "replica " + replicaId + " was not convicted");
        return this;
    }

    @Override
    public String toString() {
        return group.toString();
    }

    /** The share of a scenario's seeds that this build runs: a tenth in the first two tiers, and at least one. */
    public static int seeds(int all) {
        return ShareOfTries.of(all);
    }
}
