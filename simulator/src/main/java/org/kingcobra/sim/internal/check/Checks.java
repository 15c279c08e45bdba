package org.kingcobra.sim.internal.check;

import com.google.common.collect.ImmutableList;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.kingcobra.sim.check.Check;
import org.kingcobra.sim.check.Model;
import org.kingcobra.sim.check.Model.Order;
import org.kingcobra.sim.check.Observer;
import org.kingcobra.sim.check.SimEvent;
import org.kingcobra.sim.check.SimEvent.Diverged;
import org.kingcobra.sim.check.SimEvent.LinkClosed;
import org.kingcobra.sim.check.SimEvent.ReplicaState;
import org.kingcobra.sim.check.SimEvent.Reported;
import org.kingcobra.sim.check.SimEvent.RequestArrived;
import org.kingcobra.sim.check.SimEvent.RunEnded;
import org.kingcobra.sim.check.SimEvent.Signed;
import org.kingcobra.sim.check.SimEvent.Started;
import org.kingcobra.sim.check.SimEvent.Suspected;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.check.Violations;
import org.kingcobra.sim.internal.check.Accountability.Accuracy;
import org.kingcobra.sim.internal.check.Accountability.Blame;
import org.kingcobra.sim.internal.check.Agreement.Repair;
import org.kingcobra.sim.internal.check.ClientChecks.Liveness;
import org.kingcobra.sim.internal.check.ClientChecks.Permanence;
import org.kingcobra.sim.internal.check.ClientChecks.RealTimeOrder;
import org.kingcobra.sim.internal.check.ClientChecks.Replies;
import org.kingcobra.sim.internal.check.History.SignedEnvelopes;

/**
 * All invariants of a run, told of everything that happens. What faulty replicas say about themselves is not passed on: nothing is promised
 * of them.
 */
public final class Checks implements Observer {
    private final RunContext facts;
    private final Violations findings = new Violations();
    private final SignedEnvelopes asked = new SignedEnvelopes();

    private final List<Check> invariants;

    /**
     * @param tags of the services that are mounted
     * @param further invariants of the workload's own, which report to the findings that they are given
     */
    public Checks(RunContext facts, Set<Integer> tags, Model model, BiFunction<Violations, Order, List<Check>> further) {
        this.facts = facts;
        History history = new History();
        AgreedClock clock = new AgreedClock(facts.chain().newest(), findings);
        Reexecution reexecution = new Reexecution(
                asked,
                history,
                new Reexecution.Services(tags, facts.rules(), model, facts.signedByReplicas(), clock),
                findings);
        this.invariants = ImmutableList.<Check>builder()
                .add(new Agreement(history, findings)) // first: it writes the history
                .add(clock) // it must know what was told before that is executed
                .add(reexecution)
                .add(new Replies(reexecution, findings))
                .add(new RealTimeOrder(reexecution, findings))
                .add(new Permanence(reexecution, facts, findings))
                .add(new Liveness(findings))
                .add(new Accuracy(asked, facts, findings))
                .add(new SignedVotes(facts::isAccountable, findings::add))
                .add(new Completeness(facts, findings))
                .add(new ConvictionCheck(facts, findings))
                .add(new Blame(facts, findings))
                .add(new MemoryBounds(facts, findings))
                .add(new DiskBounds(facts, findings))
                .add(new Repair(facts, findings))
                .add(new VoteSafetyCheck(facts, findings))
                .add(new VoterConsistencyCheck(facts, findings))
                .add(new LeaderTimeoutCheck(facts, findings))
                .addAll(further.apply(findings, reexecution))
                .build();
        
    }

    /** In the order in which they were found. */
    public List<Violation> violations() {
        return findings.list();
    }



    




    @Override
    public void on(SimEvent event) {
        if (event instanceof Signed signed) {
            asked.add(signed);
        }
        if (event instanceof RunEnded ended) {
            List<ReplicaState> correct = ended.replicas().stream()
                    .filter(replica -> facts.isCorrect(replica.replicaId()))
                    .toList();
            check(new RunEnded(ended.atMicros(), correct, ended.unanswered()));
        } else if (!(event instanceof SimEvent.AtReplica local) || isJudged(local)) {
            check(event);
        }
    }

    /** Whether the replica is sound enough for this event to count. An amnesiac replica is honest, but not correct. */
    private boolean isJudged(SimEvent.AtReplica event) {
        if (event instanceof Suspected || event instanceof Diverged) {
            return facts.isCorrect(event.replicaId());
        }
        boolean countsAnywhere = event instanceof RequestArrived || event instanceof LinkClosed || event instanceof Started || event instanceof Reported;
        return countsAnywhere || facts.isHonest(event.replicaId());
    }

    private void check(SimEvent event) {
        for (Check invariant : invariants) {
            invariant.on(event);
        }
    }
}
