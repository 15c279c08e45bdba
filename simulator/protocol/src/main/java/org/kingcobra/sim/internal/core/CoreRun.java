package org.kingcobra.sim.internal.core;

import static org.kingcobra.sim.check.InvariantId.AGREEMENT;
import static org.kingcobra.sim.check.InvariantId.NO_LIBRARY_BUG;
import static org.kingcobra.sim.check.InvariantId.VERSION_SWITCH;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.TextFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Invariants.BrokenInvariantError;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.check.ExecutionChecks;
import org.kingcobra.sim.internal.check.ReplyProseCheck;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.model.CoreModel;
import org.kingcobra.sim.internal.model.ModelReleases;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.report.SimReport.Marks;
import org.kingcobra.sim.scenario.Scenario;

/**
 * One schedule of the {@link CoreWorkload}. It has as many batches as a client of the scenario has operations,
 * and ignores the scenario's faults. One executor runs them all, and a second is restarted from its own state at times.
 */
final class CoreRun {
    static final int BATCHES = 300;
    private static final int ONE_IN_IS_OLD = 64;
    /** The group judges replies of 16,384 batches, so an old one begins to forget them within the schedule. */
    private static final int OLD_BATCHES = (1 << 14) - BATCHES / 6;

    private static final int ORDERED_KEPT = 64;
    private static final int RESTART_EVERY = 24;
    private static final int COPY_EVERY = 100;
    private static final int SHOWN_COMMANDS = 8;
    private static final int SHOWN_CHARACTERS_MAX = 200;

    /** A command and its reply, for the report. */
    private record Line(long sequence, OperationId id, RequestedOperation operation, Reply reply) {
        @Override
        public String toString() {
            String command = operation.service() == CoreRequests.TAG
                    ? TextFormat.printer()
                            .printToString(CoreModel.parse(operation.payload()))
                            .replaceAll("\\s+", " ")
                            .strip()
                    : CoreModel.clientRequestIn(operation)
                            .map(Object::toString)
                            .orElse("a command of service " + operation.service());
            return "batch " + sequence + ", operation " + id.number() + " of " + id.client() + ": " + reply.statusName()
                    + " for " + Ascii.truncate(command, SHOWN_CHARACTERS_MAX, "...");
        }
    }

    private final Scenario scenario;
    private final RandomStream random;
    private final CoreGroup group;
    private final CoreModel model;
    private final Violations findings = new Violations();
    private final ExecutionChecks checks;
    private final SpentEnvelopes spent;
    private final StateCopyChecks copies;
    private final CoreActors actors;
    private final List<Envelope> pending = new ArrayList<>();
    private final List<Envelope> ordered = new ArrayList<>();
    private final List<Line> lines = new ArrayList<>();
    private BatchExecutor executor;
    private BatchExecutor restarted;

    CoreRun(Scenario scenario) {
        this.scenario = scenario;
        this.random = RandomStream.named(scenario.seed(), "core order");
        this.group = new CoreGroup(scenario.seed(), scenario.replicas());
        this.executor = group.newExecutor(group.genesis);
        this.restarted = group.newExecutor(group.genesis);
        this.model = new CoreModel(() -> group.keys, group.rules, group.genesis.listsClients(), ModelReleases.PLAIN);
        this.checks = new ExecutionChecks(
                group.keys.configuration(),
                group.rules,
                new ExecutionChecks.Models(model, CoreGroup.TAGS, new Counts()),
                findings);
        this.spent = new SpentEnvelopes(group, this::violate);
        this.copies = new StateCopyChecks(group, this::violate);
        this.actors = new CoreActors(
                group,
                RandomStream.named(scenario.seed(), "core actors"),
                () -> executor,
                model.permits(),
                this::signed);
    }

    /** Runs the schedule to its end, or to its first violation. Call it once. */
    @SuppressWarnings("IllegalCatch") // A bug in the executor may throw anything.
    SimReport run() {
        try {
            if (random.below(ONE_IN_IS_OLD) == 0) {
                age();
            }
            for (int i = 0;
                    i < scenario.load().operationsPerClient() && findings.list().isEmpty() && hasRoom();
                    i++) {
                step();
            }
            copies.checkRecovery(executor, ordered);
        } catch (MalformedStateException e) {
            violate(AGREEMENT, "an executor cannot restore its own state: " + e.getMessage());
        } catch (IncompatibleServicesException e) {
            violate(VERSION_SWITCH, "a version that only one replica has announced is active: " + e.getMessage());
        } catch (RuntimeException | BrokenInvariantError e) {
            violate(
                    NO_LIBRARY_BUG,
                    "library bug: " + e + " at " + Iterables.getFirst(List.of(e.getStackTrace()), null));
        }
        return report();
    }

    /** A single voter is a quorum for any announcement, and members that fill the client table cannot be evicted. */
    private boolean hasRoom() {
        Configuration newest = executor.state().configurations().newest();
        return newest.voters().size() > 1 && newest.members().size() + 2 < group.rules.clientsMax();
    }

    private void age() throws MalformedStateException {
        while (executor.state().sequence() < OLD_BATCHES) {
            checks.executed(
                    List.of(), executor.apply(new DecidedBatch(executor.state().sequence() + 1, List.of())), executor);
        }
        restarted = group.restored(group.genesis, executor.snapshot());
    }

    private void signed(Envelope envelope) {
        checks.signed(envelope);
        spent.watch(envelope, executor.state());
        pending.add(envelope);
    }

    private void step() throws MalformedStateException {
        actors.act();
        List<Envelope> envelopes = nextBatch();
        DecidedBatch batch = new DecidedBatch(
                executor.state().sequence() + 1,
                Lists.transform(envelopes, Envelope::bytes),
                Lists.transform(envelopes, Envelope::digest));
        Configuration deciding = executor.state().configuration();
        executor = group.upgraded(executor);
        BatchOutcome execution = executor.apply(batch, (id, operation, reply) -> {
            lines.add(new Line(batch.sequence(), id, operation, reply));
            spent.executed(id, reply);
            if (operation.service() == CoreRequests.TAG && ReplyProseCheck.isIn(reply)) {
                violate(NO_LIBRARY_BUG, "library bug: a reply holds the sentence " + reply.text());
            }
            if (reply.isDone()
                    && operation.service() == CoreRequests.TAG
                    && CoreModel.parse(operation.payload()).hasStarted()) {
                copies.started(deciding.replicaIdOf(id.client()), batch.sequence());
            }
        });
        execution.failures().forEach(failure -> violate(NO_LIBRARY_BUG, "library bug: " + failure.thrown()));
        if (!group.hasScarceMemory()) {
            checks.executed(batch.envelopes(), execution, executor);
        }
        actors.see(execution);
        followAfterRestarts(batch, execution);
        spent.check(random.below(2) == 0 ? executor : restarted, random);
        if (random.below(COPY_EVERY) == 0) {
            copies.take(executor, random);
        } else if (random.below(4) == 0) {
            copies.check(executor.state());
        }
    }

    /** The leader holds some envelopes back, swaps some, and proposes old ones again. */
    private List<Envelope> nextBatch() {
        List<Envelope> batch = new ArrayList<>();
        boolean holdsBack = random.below(3) == 0;
        for (Envelope envelope : List.copyOf(pending)) {
            if (!holdsBack || random.below(2) == 0) {
                pending.remove(envelope);
                batch.add(random.below(6) == 0 ? random.below(batch.size() + 1) : batch.size(), envelope);
            }
        }
        if (!ordered.isEmpty() && random.below(3) == 0) {
            batch.add(random.below(batch.size() + 1), random.pick(ordered));
        }
        for (Envelope envelope : batch) {
            if (ordered.size() == ORDERED_KEPT) {
                ordered.remove(random.below(ORDERED_KEPT));
            }
            ordered.add(envelope);
        }
        return batch;
    }

    private void followAfterRestarts(DecidedBatch batch, BatchOutcome expected) throws MalformedStateException {
        boolean restarts = random.below(RESTART_EVERY) == 0;
        restarted = group.upgraded(restarted);
        if (!restarted.apply(batch).chainHead().equals(expected.chainHead())
                || (restarts
                        && !restarted
                                .state()
                                .stateRoots()
                                .equals(executor.state().stateRoots()))) {
            violate(AGREEMENT, "an executor that was restored from its own state has other answers or another state");
        } else if (restarts) {
            restarted = group.restored(group.genesis, restarted.snapshot());
        }
    }

    private void violate(InvariantId invariant, String what) {
        findings.add(new Violation(
                invariant,
                executor.state().sequence(),
                Violation.NOWHERE,
                executor.state().sequence(),
                what));
    }

    private SimReport report() {
        List<String> last = lines.subList(Math.max(0, lines.size() - SHOWN_COMMANDS), lines.size()).stream()
                .filter(_ -> !findings.list().isEmpty())
                .map(Line::toString)
                .toList();
        Marks marks = new Marks();
        checks.refusals().forEach(marks::refuse);
        return new SimReport(
                scenario,
                findings.list().stream()
                        .limit(1)
                        .map(first -> new Violation(
                                first.invariant(), 0, Violation.NOWHERE, first.sequence(), first.what(), last))
                        .toList(),
                executor.state().chainHead(),
                marks,
                new TreeMap<>(),
                new TreeMap<>(),
                0,
                lines.size());
    }

    /** The model of the services. */
    private final class Counts implements Model {
        private final Map<Integer, Long> counts = new TreeMap<>();

        @Override
        public Optional<Reply> apply(int service, Ordered command) {
            int version = model.version(service);
            return Optional.of(
                    version == 0
                            ? Reply.refused(CoreStatus.UNKNOWN_SERVICE)
                            : CoreGroup.answer(version, counts.merge(service, 1L, Long::sum), command));
        }

        @Override
        public boolean exhaustsBatches() {
            return true;
        }
    }
}
