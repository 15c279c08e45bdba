package org.kingcobra.bench.kill;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.kingcobra.bench.measure.PacedLoad;

/**
 * One fault of a {@link ProcessGroup}, and the recovery from it.
 *
 * @param afterLeader the distance of the victim's id from the leader's
 * @param awayMillis the time until the victim is restarted or continued
 */
public record ProcessFault(Kind kind, int afterLeader, long awayMillis) {
    private static final int AWAY_MILLIS_MIN = 1_000;

    /** The kind of fault. */
    public enum Kind {
        KILL,
        SIGSTOP,
        /** It is killed, and its data folder is deleted. */
        WIPE,
        /** It is killed, and each of its files is damaged. */
        DAMAGE,
        PLANNED_STOP,
        KILL_ALL
    }

    /**
     * The effect of a fault on clients.
     *
     * @param awayPauseMillis the longest pause while the victim was away
     * @param returnPauseMillis the longest pause while it came back
     * @param levelSeconds the time from its start or SIGCONT until all replicas vote and have caught up
     */
    public record Cost(
            ProcessFault fault, int victim, double awayPauseMillis, double returnPauseMillis, double levelSeconds) {
        public double pauseMillis() {
            return Math.max(awayPauseMillis, returnPauseMillis);
        }

        @Override
        public String toString() {
            String who = fault.kind == Kind.KILL_ALL ? "" : (fault.afterLeader == 0 ? "leader " : "follower ") + victim;
            return String.format(
                    Locale.ROOT,
                    "%-12s %-10s away %4.1f s: pause %4.0f ms, on return %4.0f ms, caught up after %4.1f s",
                    fault.kind,
                    who,
                    fault.awayMillis / 1e3,
                    awayPauseMillis,
                    returnPauseMillis,
                    levelSeconds);
        }
    }

    /** Every second fault hits the leader. A longer plan of one seed begins with the shorter one. */
    public static List<ProcessFault> draw(long seed, int count, List<Kind> kinds, int sigstopSecondsMax) {
        SplittableRandom random = new SplittableRandom(seed);
        List<ProcessFault> plan = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Kind kind = kinds.get(random.nextInt(kinds.size()));
            long awayMax = kind == Kind.SIGSTOP ? TimeUnit.SECONDS.toMillis(sigstopSecondsMax) : 2L * AWAY_MILLIS_MIN;
            plan.add(new ProcessFault(
                    kind,
                    i % 2 == 0 ? 0 : random.nextInt(1, ProcessGroup.REPLICAS),
                    random.nextLong(AWAY_MILLIS_MIN, awayMax + 1)));
        }
        return plan;
    }

    /** Returns when all replicas have recovered. */
    public Cost inflict(ProcessGroup group, PacedLoad load) {
        if (group.emptyTrash()) {
            Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(AWAY_MILLIS_MIN)); // The device settles.
        }
        int victim = (group.leader() + afterLeader) % ProcessGroup.REPLICAS;
        var _ = load.lapPauseMillis();
        switch (kind) {
            case KILL, WIPE, DAMAGE -> group.kill(victim);
            case SIGSTOP -> group.signal(victim, "STOP");
            case PLANNED_STOP -> group.stop(victim);
            case KILL_ALL -> group.killAll();
        }
        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(awayMillis));
        double awayPauseMillis = load.lapPauseMillis();
        bringBack(group, victim);
        double levelSeconds = group.awaitLevel();
        Uninterruptibles.sleepUninterruptibly(
                Duration.ofMillis(AWAY_MILLIS_MIN)); // A rejoin ends with a leader change.
        return new Cost(this, victim, awayPauseMillis, load.lapPauseMillis(), levelSeconds);
    }

    private void bringBack(ProcessGroup group, int victim) {
        switch (kind) {
            case KILL, PLANNED_STOP -> group.start(victim);
            case SIGSTOP -> group.signal(victim, "CONT");
            case KILL_ALL -> IntStream.range(0, ProcessGroup.REPLICAS).forEach(group::start);
            case WIPE -> {
                group.wipe(victim);
                group.start(victim);
            }
            case DAMAGE -> {
                group.damage(victim);
                group.start(victim);
            }
        }
    }
}
