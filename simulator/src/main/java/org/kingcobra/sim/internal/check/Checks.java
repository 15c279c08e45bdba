package org.kingcobra.sim.internal.check;

import com.google.common.collect.ImmutableList;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.check.AccountabilityCheck.Accuracy;
import org.kingcobra.sim.internal.check.AccountabilityCheck.Blame;
import org.kingcobra.sim.internal.check.AgreementCheck.Repair;
import org.kingcobra.sim.internal.check.ClientChecks.Liveness;
import org.kingcobra.sim.internal.check.ClientChecks.Permanence;
import org.kingcobra.sim.internal.check.ClientChecks.RealTimeOrder;
import org.kingcobra.sim.internal.check.ClientChecks.Replies;
import org.kingcobra.sim.internal.check.History.SignedEnvelopes;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.event.Model.Order;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Diverged;
import org.kingcobra.sim.internal.event.SimEvent.LinkClosed;
import org.kingcobra.sim.internal.event.SimEvent.ReplicaState;
import org.kingcobra.sim.internal.event.SimEvent.Reported;
import org.kingcobra.sim.internal.event.SimEvent.RequestArrived;
import org.kingcobra.sim.internal.event.SimEvent.RunEnded;
import org.kingcobra.sim.internal.event.SimEvent.Signed;
import org.kingcobra.sim.internal.event.SimEvent.Started;
import org.kingcobra.sim.internal.event.SimEvent.Suspected;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.model.CoreModel;

/**
 * All invariants of a run. An event about a faulty replica's own state is not passed on, because nothing is promised of
 * that replica.
 */
public final class Checks implements Observer {
    private final RunContext context;
    private final Violations findings = new Violations();
    private final SignedEnvelopes asked = new SignedEnvelopes();

    private final List<Check> invariants;
    private final Reexecution reexecution;

    /**
     * Creates the invariants of one run.
     *
     * @param tags the tags of the mounted services
     * @param further creates the workload's own invariants, which report to the given findings
     */
    public Checks(
            RunContext context, Set<Integer> tags, Model model, BiFunction<Violations, Order, List<Check>> further) {
        this.context = context;
        History history = new History();
        AgreedTimeCheck clock = new AgreedTimeCheck(context.chain().newest(), findings);
        CoreModel core = new CoreModel(
                context.first(),
                context.limits(),
                /* listsClients= */ false,
                context.view().releases());
        reexecution = new Reexecution(
                asked,
                history,
                new Reexecution.Services(tags, context.limits(), model, context.signedByReplicas(), clock, core),
                findings);
        this.invariants = ImmutableList.<Check>builder()
                .add(new AgreementCheck(history, findings)) // It comes first, because it writes the history.
                .add(clock) // It must know a reading before the re-execution does.
                .add(reexecution)
                .add(new Replies(reexecution, findings))
                .add(new RealTimeOrder(reexecution, findings))
                .add(new Permanence(reexecution, context, findings))
                .add(new Liveness(findings))
                .add(new Accuracy(asked, context, findings))
                .add(new EquivocationCheck(context::isAccountable, findings::add))
                .add(new FaultReportingCheck(context, findings))
                .add(new ConvictionCheck(context, findings))
                .add(new Blame(context, findings))
                .add(new MemoryBounds(context, findings))
                .add(new DiskBounds(context, findings))
                .add(new Repair(context, findings))
                .add(new VoteSafetyCheck(context, findings))
                .add(new VoterConsistencyCheck(context, findings))
                .add(new LeaderTimeoutCheck(context, findings))
                .addAll(further.apply(findings, reexecution))
                .build();
    }

    /** The violations so far, the earliest first. */
    public List<Violation> violations() {
        return findings.list();
    }

    /** The names of the statuses and of the core's reasons with which the group has refused an operation. */
    public Set<String> refusals() {
        return reexecution.refusals();
    }

    @Override
    public void on(SimEvent event) {
        if (event instanceof Signed signed) {
            asked.add(signed);
        }
        if (event instanceof RunEnded ended) {
            List<ReplicaState> correct = ended.replicas().stream()
                    .filter(replica -> context.isCorrect(replica.replicaId()))
                    .toList();
            check(new RunEnded(ended.atMicros(), correct, ended.unanswered()));
        } else if (!(event instanceof SimEvent.AtReplica local) || isJudged(local)) {
            check(event);
        }
    }

    /** Whether the replica is sound enough for this event to count. An amnesiac replica is honest, but not correct. */
    private boolean isJudged(SimEvent.AtReplica event) {
        if (event instanceof Suspected || event instanceof Diverged) {
            return context.isCorrect(event.replicaId());
        }
        boolean countsAnywhere = event instanceof RequestArrived
                || event instanceof LinkClosed
                || event instanceof Started
                || event instanceof Reported;
        return countsAnywhere || context.isHonest(event.replicaId());
    }

    private void check(SimEvent event) {
        for (Check invariant : invariants) {
            invariant.on(event);
        }
    }
}
