package org.kingcobra.sim.internal.script;

import static org.kingcobra.sim.check.InvariantId.NO_LIBRARY_BUG;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.storage.log.RecoveryResult;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.check.Checks;
import org.kingcobra.sim.internal.check.FairSharesCheck;
import org.kingcobra.sim.internal.check.FaultFreePeriod;
import org.kingcobra.sim.internal.check.LeaderTermCheck;
import org.kingcobra.sim.internal.check.RunContext;
import org.kingcobra.sim.internal.check.RunContext.ReplicaView;
import org.kingcobra.sim.internal.check.ServiceExceptionCheck;
import org.kingcobra.sim.internal.check.StateComparison;
import org.kingcobra.sim.internal.check.TimeFreshnessCheck;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Failed;
import org.kingcobra.sim.internal.event.SimEvent.ReceivedFromFaulty;
import org.kingcobra.sim.internal.event.SimEvent.ReplicaState;
import org.kingcobra.sim.internal.event.SimEvent.RunEnded;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.event.SimEvent.Suspected;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.group.SimReplica;
import org.kingcobra.sim.internal.kernel.SimDisk;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.model.ModelReleases;
import org.kingcobra.sim.report.Mark;

/** Passes a group's events to its invariants, and their violations back to the group. */
public final class RunChecks implements Observer {
    private final SimGroup group;
    private final Checks checks;
    private final @Nullable Message[] latest;

    /** Creates checks that demand no speed. */
    public RunChecks(SimGroup group) {
        this(group, FaultFreePeriod.NONE, SimRun.TestOptions.NONE);
    }

    public RunChecks(SimGroup group, FaultFreePeriod calm, SimRun.TestOptions test) {
        this.group = group;
        this.latest = new Message[group.replicaCount()];
        RunContext context = new RunContext(
                group.replicaCount(),
                group.settings(),
                group.identities().rules(),
                new GroupReplicas(group),
                group.identities()::signedByReplica,
                group.identities()::isSignedBy,
                group.identities()::proves,
                group.identities()::membership);
        TreeSet<Integer> tags = new TreeSet<>(List.of(NamedRequest.TAG));
        group.session().mounts().forEach(mount -> tags.add(mount.tag()));
        this.checks = new Checks(
                context,
                tags,
                group.session().model(),
                (findings, order) -> ImmutableList.<Check>builder()
                        .addAll(
                                test.comparesStates()
                                        ? List.of(new StateComparison(
                                                group.settings().checkpointInterval(), findings))
                                        : List.of())
                        .addAll(group.session().invariants(findings, order))
                        .add(new LeaderTermCheck(context, calm, findings))
                        .add(new FairSharesCheck(context, calm, findings))
                        .add(new TimeFreshnessCheck(context, clocks(), findings))
                        .add(new ServiceExceptionCheck(test.isExpected().or(group.workload()::expects), findings))
                        .build());
    }

    private TimeFreshnessCheck.Clocks clocks() {
        return new TimeFreshnessCheck.Clocks(
                group.deployment().clockMicros(),
                group.session().epochMicros(0),
                replicaId -> group.replica(replicaId)
                        .order()
                        .map(OrderingReplica::leaderTimeoutMicros)
                        .orElse(0L),
                () -> group.marks().has(Mark.CLOCK_WITHHELD));
    }

    /** The violations so far. */
    public List<Violation> found() {
        return checks.violations();
    }

    /** To be called when the run is over. */
    public void end() {
        List<ReplicaState> replicas = group.identities().membership().chain().newest().members().keySet().stream()
                .map(replicaId -> new ReplicaState(
                        replicaId,
                        group.replica(replicaId).executor(),
                        group.replica(replicaId).hasAllPages()))
                .toList();
        group.log()
                .publish(new RunEnded(
                        group.nowMicros(),
                        replicas,
                        group.clients().all().stream()
                                .flatMap(client -> client.unanswered().stream())
                                .toList()));
        checks.violations().forEach(group.log()::violate);
        checks.refusals().forEach(group.marks()::refuse);
    }

    @Override
    public void on(SimEvent event) {
        if (event instanceof Failed failed && !group.faultBudget().isByzantine(failed.replicaId())) {
            long executed = group.replica(failed.replicaId()).executed();
            group.log()
                    .violate(new Violation(
                            NO_LIBRARY_BUG,
                            failed.atMicros(),
                            failed.replicaId(),
                            executed,
                            "library bug: " + failed.error()));
        } else if (isRelevant(event)) {
            checks.on(event);
        }
    }

    private boolean isRelevant(SimEvent event) {
        return switch (event) {
            case Sent sent ->
                sent.message() instanceof SimMessage.Ordering ordering && isFirstCopy(sent.from(), ordering.message());
            case ReceivedFromFaulty received ->
                group.replica(received.replicaId()).hears();
            case Suspected suspicion -> !mayStemFromCorruption(group, suspicion);
            default -> true;
        };
    }

    /** A corrupted message looks like a fault of its sender. */
    static boolean mayStemFromCorruption(SimGroup group, Suspected suspicion) {
        return group.network().hasDamaged(suspicion.suspect(), suspicion.replicaId())
                || group.network().hasDamaged(suspicion.replicaId(), suspicion.suspect());
    }

    /** Whether the replica has not just sent the same message to another peer. */
    @SuppressWarnings("ReferenceEquality") // It asks whether this is the same object.
    private boolean isFirstCopy(int from, Message message) {
        boolean isFirst = latest[from] != message;
        latest[from] = message;
        return isFirst;
    }

    /** The replicas of a group, as its invariants see them. */
    record GroupReplicas(SimGroup group) implements ReplicaView {
        @Override
        public boolean isFaulty(int replicaId) {
            return group.faultBudget().isFaulty(replicaId);
        }

        @Override
        public boolean isByzantine(int replicaId) {
            return group.faultBudget().isByzantine(replicaId);
        }

        @Override
        public boolean isAccountable(int replicaId) {
            return group.faultBudget().isAccountable(replicaId);
        }

        @Override
        public Optional<Slot> regency(int replicaId) {
            SimReplica replica = group.replica(replicaId);
            return replica.takesPart() ? replica.regency() : Optional.empty();
        }

        @Override
        public boolean keepsProposal(int replicaId, long sequence) {
            return group.replica(replicaId)
                    .order()
                    .filter(order -> order.keepsProposal(sequence))
                    .isPresent();
        }

        @Override
        public long logEnd(int replicaId) {
            return group.replica(replicaId).order().map(OrderingReplica::logEnd).orElse(0L);
        }

        @Override
        public boolean judgesProposal(int replicaId, long sequence) {
            return group.replica(replicaId)
                    .order()
                    .filter(order -> order.judgesProposal(sequence))
                    .isPresent();
        }

        @Override
        public long clockMicros(int replicaId) {
            return group.replica(replicaId).clock().nowMicros();
        }

        @Override
        public boolean isSpent(int replicaId, ByteString envelope) {
            return group.replica(replicaId).isSpent(envelope);
        }

        @Override
        public long configurationOf(int client) {
            return group.clients()
                    .all()
                    .get(client - group.replicaCount())
                    .configuration()
                    .number();
        }

        @Override
        public boolean maySeemFar(int replicaId, int peer) {
            long timeoutMicros = group.settings().leaderTimeoutMicros();
            return group.replica(replicaId).echoes().maySeemFar(peer, timeoutMicros)
                    || group.replica(replicaId).echoes().mayHaveSlowDisk(peer, timeoutMicros);
        }

        @Override
        public List<Integer> skipped(long membership) {
            return group.identities().skipped(membership);
        }

        @Override
        public Optional<RecoveryResult> log(int replicaId) {
            return group.deployment().forgets()
                    ? Optional.empty()
                    : Optional.of(group.releases().inspect(replicaId));
        }

        @Override
        public ModelReleases releases() {
            return group.releases().model();
        }

        @Override
        public SimDisk disk(int replicaId) {
            return group.replica(replicaId).disk();
        }
    }
}
