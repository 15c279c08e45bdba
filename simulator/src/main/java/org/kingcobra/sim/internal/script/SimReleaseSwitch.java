package org.kingcobra.sim.internal.script;

import com.google.protobuf.ByteString;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.governance.Platform;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.storage.log.LogSalvage;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.ChangeSetting;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.group.RuntimeSignals;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.group.SimReleases;
import org.kingcobra.sim.internal.model.CoreModel;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.Mark;

/**
 * The operator of a switch to the next release of KingCobra. It orders the switch, and starts each halted replica with the new
 * release. It replaces a replica that fails to halt, and returns to the old release if the new one refuses to start.
 *
 * <p>It also makes mistakes. It starts the new release too early, starts the old one again, leaves a replica down, wipes one,
 * and crashes one or all during the migration. None of that may cost an operation, or keep a replica from coming back.
 */
final class SimReleaseSwitch extends OperatorScript {
    private static final int POLLS_PER_TIMEOUT = 4;
    private static final int ONE_IN_IS_MISTAKE = 4;

    /** The operator waits this many leader timeouts for a replica to halt, or for the group to switch without an absent one. */
    private static final int TIMEOUTS_WAITED = 8;

    private static final List<DiskOutcome> AFTER_CRASH =
            List.of(DiskOutcome.KILLED, DiskOutcome.SYNCED_PREFIX, DiskOutcome.TORN);

    private final RandomStream random;
    private final RuntimeSignals signals;
    private final SimReleases releases;
    private final long healAtMicros;

    /** The replicas that the operator has stopped, and must start again. */
    private final BitSet stopped = new BitSet();

    /** When the operator gives up waiting for each replica to halt. */
    private final Map<Integer, Long> replaceAtMicros = new TreeMap<>();

    private Optional<Envelope> order = Optional.empty();
    private long operation;
    private int mistakesLeft;
    private boolean hasGroupHalted;
    private boolean hasMigrated;
    private int absent = -1;
    private long returnsAtMicros;

    SimReleaseSwitch(SimGroup group, long healAtMicros) {
        super(group);
        this.random = group.random("release switch");
        this.signals = new RuntimeSignals(group);
        this.releases = group.releases();
        this.healAtMicros = healAtMicros;
        this.mistakesLeft = random.below(2 * group.replicaCount());
    }

    /** Generates the script, most of which runs while there are faults. */
    void start() {
        long beginMicros = healAtMicros * random.below(8) / 12;
        steps.add(new Step(
                "the first services",
                executor -> group.nowMicros() >= beginMicros
                        && executor.state().hasServices()
                        && executor.nextPlatform().java() > 0));
        if (random.below(2) == 0) {
            steps.add(new Step("a start that is too early", executor -> startTooEarly()));
        }
        if (random.below(2) == 0 && !group.deployment().reconfigures()) {
            steps.add(new Step("an absent replica", executor -> leaveOneDown()));
        }
        steps.add(new Step("the order of the switch", this::order));
        steps.add(new Step("the first batch of the new release", executor -> hasMigrated));
        steps.add(new Step("all replicas to run the new release", executor -> isComplete()));
        pollLater();
    }

    private IntStream machines() {
        return IntStream.range(0, group.replicaCount()).filter(group.machines()::isOn);
    }

    private boolean isRunning(int replicaId) {
        return !group.replica(replicaId).isCrashed()
                && !group.replica(replicaId).clock().isPaused();
    }

    /** On a folder without a log, the new release would begin as a new replica. */
    private boolean startTooEarly() {
        int replicaId = random.below(group.replicaCount());
        if (isRunning(replicaId)
                && LogSalvage.lastRelease(group.replica(replicaId).disk()).isPresent()) {
            kill(replicaId);
            start(replicaId, releases.next(), DiskOutcome.KILLED);
            releases.install(replicaId, releases.first());
        }
        return true;
    }

    private boolean leaveOneDown() {
        absent = random.below(group.replicaCount());
        returnsAtMicros = waitedUntilMicros();
        group.machines().kill(absent);
        return true;
    }

    private long waitedUntilMicros() {
        return group.nowMicros() + TIMEOUTS_WAITED * group.settings().leaderTimeoutMicros();
    }

    /** It repeats one envelope, because a second order of the next Java release would halt the new release too. */
    private boolean order(BatchExecutor executor) {
        Platform ordered = executor.orderedPlatform();
        if (ordered.release() > releases.first() || ordered.java() > SimReleases.JAVA) {
            return true;
        }
        if (order.filter(envelope -> !executor.state().isSpent(envelope)).isEmpty()) {
            ChangeSetting change = releases.first() == Release.FIRST
                    ? new ChangeSetting(ChangeSetting.JAVA_RELEASE, String.valueOf(SimReleases.JAVA + 1))
                    : new ChangeSetting(ChangeSetting.RELEASE, String.valueOf(releases.next()));
            Identity key = group.identities().authority();
            operation = Math.max(operation + 1, executor.state().firstFreeOperation(key.id()));
            ByteString command = AuthorityCommands.request(change.requestTo(CoreModel.CORE))
                    .in(executor.state().configurations().newest().number());
            order = Optional.of(
                    sign(key, operation, List.of(new RequestedOperation(CoreRequests.TAG, command)), executor.state()));
        }
        send(order.orElseThrow());
        return false;
    }

    private boolean isComplete() {
        return absent < 0
                && machines()
                        .filter(replicaId -> !group.faultBudget().isByzantine(replicaId))
                        .allMatch(replicaId ->
                                isRunning(replicaId) && group.replica(replicaId).release() == releases.next());
    }

    private void pollLater() {
        group.after(random.exponential(group.settings().leaderTimeoutMicros() / POLLS_PER_TIMEOUT), this::poll);
    }

    private void poll() {
        if (absent >= 0 && (group.nowMicros() >= returnsAtMicros || (hasMigrated && random.below(4) == 0))) {
            releases.install(absent, hasGroupHalted ? releases.next() : releases.first());
            group.machines().switchOn(absent, random.pick(AFTER_CRASH));
            absent = -1;
        }
        hasGroupHalted |= machines().anyMatch(releases::hasHalted);
        machines()
                .filter(replicaId -> !group.replica(replicaId).clock().isPaused())
                .forEach(this::attendTo);
        Optional<BatchExecutor> newest =
                group.progress().newestState(replicaId -> !group.faultBudget().isByzantine(replicaId));
        while (!steps.isEmpty() && newest.filter(steps.element().attempt()).isPresent()) {
            steps.remove();
            progressMicros = group.nowMicros();
        }
        if (!steps.isEmpty() || group.nowMicros() < healAtMicros) {
            pollLater();
        }
    }

    private void attendTo(int replicaId) {
        if (isRunning(replicaId)) {
            if (group.replica(replicaId).release() == releases.first()) {
                replaceIfLate(replicaId);
            } else if (!steps.isEmpty() && makesMistake()) {
                kill(replicaId);
                startOldOnce(replicaId);
            }
        } else if (random.below(2) == 0) {
            startIfDue(replicaId);
        }
    }

    /** Some operators replace all replicas at once, as soon as one has halted. */
    private void replaceIfLate(int replicaId) {
        if (hasGroupHalted
                && group.nowMicros()
                        >= replaceAtMicros.computeIfAbsent(
                                replicaId, _ -> random.below(2) == 0 ? 0 : waitedUntilMicros())) {
            kill(replicaId);
            start(replicaId, releases.next(), DiskOutcome.KILLED);
        }
    }

    private void startIfDue(int replicaId) {
        if (releases.hasHalted(replicaId)) {
            startAfterHalt(replicaId);
        } else if (releases.wasRefused(replicaId)) { // The message names the release of the folder.
            replaceAtMicros.put(replicaId, waitedUntilMicros());
            int writer = LogSalvage.lastRelease(group.replica(replicaId).disk()).orElse(releases.installed(replicaId));
            start(replicaId, writer, DiskOutcome.KILLED);
        } else if (stopped.get(replicaId) || group.nowMicros() >= healAtMicros) {
            start(replicaId, releases.installed(replicaId), random.pick(AFTER_CRASH));
        }
    }

    private void startAfterHalt(int replicaId) {
        boolean mayForget = group.faultBudget().count(group.replicaCount())
                < group.identities().membership().size().f();
        if (makesMistake()) {
            start(replicaId, releases.first(), DiskOutcome.KILLED);
        } else if (mayForget && makesMistake()) {
            start(replicaId, releases.next(), DiskOutcome.LOST_DIRECTORY);
        } else {
            start(replicaId, releases.next(), DiskOutcome.KILLED);
        }
    }

    private void startOldOnce(int replicaId) {
        start(replicaId, releases.first(), DiskOutcome.KILLED);
        releases.install(replicaId, releases.next());
    }

    private boolean makesMistake() {
        boolean makesOne = mistakesLeft > 0 && random.below(ONE_IN_IS_MISTAKE) == 0;
        mistakesLeft -= makesOne ? 1 : 0;
        return makesOne;
    }

    private void kill(int replicaId) {
        stopped.set(replicaId);
        group.machines().crash(replicaId);
        signals.crashed(replicaId);
    }

    private void start(int replicaId, int release, DiskOutcome found) {
        stopped.clear(replicaId);
        releases.install(replicaId, release);
        group.machines().restart(replicaId, found);
    }

    @Override
    public void on(SimEvent event) {
        if (event instanceof Executed executed && !group.faultBudget().isByzantine(executed.replicaId())) {
            releases.executed(executed.executor());
            if (executed.sequence() - 1 == releases.switchedAt()) {
                onMigrated(executed.replicaId());
            }
        }
    }

    private void onMigrated(int replicaId) {
        if (!hasMigrated) {
            group.marks()
                    .reach(
                            releases.first() == Release.FIRST
                                    ? Mark.RELEASE_SWITCHED_FROM_FIRST
                                    : Mark.RELEASE_SWITCHED);
        }
        hasMigrated = true;
        if (!steps.isEmpty() && makesMistake()) {
            boolean crashesAll = random.below(2) == 0;
            group.marks().reach(Mark.CRASHED_IN_MIGRATION);
            group.after(
                    0,
                    () -> machines()
                            .filter(each -> !steps.isEmpty() && (crashesAll || each == replicaId) && isRunning(each))
                            .forEach(this::kill));
        }
    }
}
