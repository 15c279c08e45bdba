package org.kingcobra.sim.internal.check;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.replica.ResourceUsage;
import org.kingcobra.sim.check.Check;
import org.kingcobra.sim.check.Check.Answered;
import org.kingcobra.sim.check.Check.Ending;
import org.kingcobra.sim.check.Check.Executed;
import org.kingcobra.sim.check.Check.Judged;
import org.kingcobra.sim.check.Check.Read;
import org.kingcobra.sim.check.Check.Restored;
import org.kingcobra.sim.check.Check.Signed;
import org.kingcobra.sim.check.Check.Standing;
import org.kingcobra.sim.check.Check.Summarised;
import org.kingcobra.sim.check.Check.Told;
import org.kingcobra.sim.check.Model;
import org.kingcobra.sim.check.Model.Order;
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
public final class Checks implements Check {
    private static final List<String> EVENTS =
            Stream.of(Check.class.getMethods()).map(Method::getName).toList();
    private static final ClassValue<List<String>> OVERRIDDEN = new ClassValue<>() {
        @Override
        protected List<String> computeValue(Class<?> type) {
            return Stream.of(type.getMethods())
                    .filter(method -> method.getDeclaringClass() != Check.class)
                    .map(Method::getName)
                    .filter(EVENTS::contains)
                    .distinct()
                    .toList();
        }
    };

    private final RunContext facts;
    private final Violations findings = new Violations();
    private final SignedEnvelopes asked = new SignedEnvelopes();

    /** For each event, the invariants that override its method: most ignore most events. Never iterated. */
    private final Map<String, List<Check>> listeners = new HashMap<>();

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
        List<Check> invariants = ImmutableList.<Check>builder()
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
        EVENTS.forEach(event -> listeners.put(event, new ArrayList<>()));
        for (Check invariant : invariants) {
            OVERRIDDEN
                    .get(invariant.getClass())
                    .forEach(event -> listeners(event).add(invariant));
        }
    }

    /** In the order in which they were found. */
    public List<Violation> violations() {
        return findings.list();
    }

    private List<Check> listeners(String event) {
        return requireNonNull(listeners.get(event), event);
    }

    /** Also of an amnesiac replica. */
    private List<Check> ifHonest(int replicaId, String event) {
        return facts.isHonest(replicaId) ? listeners(event) : List.of();
    }

    private List<Check> ifCorrect(int replicaId, String event) {
        return facts.isCorrect(replicaId) ? listeners(event) : List.of();
    }

    @Override
    public void signed(Signed event) {
        asked.add(event);
        for (Check invariant : listeners("signed")) {
            invariant.signed(event);
        }
    }

    /** Of faulty replicas, too, as far as they keep to the protocol: others' votes may rest on theirs. */
    @Override
    public void said(long atMicros, int replicaId, Message message) {
        for (Check invariant : listeners("said")) {
            invariant.said(atMicros, replicaId, message);
        }
    }

    @Override
    public void arrived(int replicaId, ByteString envelope) {
        for (Check invariant : listeners("arrived")) {
            invariant.arrived(replicaId, envelope);
        }
    }

    @Override
    public void unlinked(int replicaId, int peer) {
        for (Check invariant : listeners("unlinked")) {
            invariant.unlinked(replicaId, peer);
        }
    }

    @Override
    public void began(long atMicros, int replicaId, Incarnation incarnation) {
        for (Check invariant : listeners("began")) {
            invariant.began(atMicros, replicaId, incarnation);
        }
    }

    @Override
    public void executed(Executed event) {
        for (Check invariant : ifHonest(event.replicaId(), "executed")) {
            invariant.executed(event);
        }
    }

    @Override
    public void judged(Judged event) {
        for (Check invariant : ifHonest(event.replicaId(), "judged")) {
            invariant.judged(event);
        }
    }

    @Override
    public void summarised(Summarised event) {
        for (Check invariant : ifHonest(event.replicaId(), "summarised")) {
            invariant.summarised(event);
        }
    }

    @Override
    public void restored(Restored event) {
        for (Check invariant : ifHonest(event.replicaId(), "restored")) {
            invariant.restored(event);
        }
    }

    @Override
    public void stabilised(long atMicros, int replicaId, long sequence) {
        for (Check invariant : ifHonest(replicaId, "stabilised")) {
            invariant.stabilised(atMicros, replicaId, sequence);
        }
    }

    @Override
    public void crashed(long atMicros, int replicaId) {
        for (Check invariant : ifHonest(replicaId, "crashed")) {
            invariant.crashed(atMicros, replicaId);
        }
    }

    @Override
    public void answered(Answered event) {
        for (Check invariant : listeners("answered")) {
            invariant.answered(event);
        }
    }

    @Override
    public void told(Told event) {
        for (Check invariant : listeners("told")) {
            invariant.told(event);
        }
    }

    @Override
    public void read(Read event) {
        for (Check invariant : listeners("read")) {
            invariant.read(event);
        }
    }

    @Override
    public void blamed(long atMicros, int node, ReplicaFault fault) {
        for (Check invariant : listeners("blamed")) {
            invariant.blamed(atMicros, node, fault);
        }
    }

    @Override
    public void toldClock(long atMicros, int replicaId, long readingMicros) {
        for (Check invariant : ifHonest(replicaId, "toldClock")) {
            invariant.toldClock(atMicros, replicaId, readingMicros);
        }
    }

    @Override
    public void reported(long atMicros, int replicaId, Evidence evidence) {
        for (Check invariant : listeners("reported")) {
            invariant.reported(atMicros, replicaId, evidence);
        }
    }

    @Override
    public void suspected(long atMicros, int replicaId, int suspect, String why) {
        for (Check invariant : ifCorrect(replicaId, "suspected")) {
            invariant.suspected(atMicros, replicaId, suspect, why);
        }
    }

    @Override
    public void diverged(long atMicros, int replicaId, long sequence) {
        for (Check invariant : ifCorrect(replicaId, "diverged")) {
            invariant.diverged(atMicros, replicaId, sequence);
        }
    }

    @Override
    public void heard(long atMicros, int replicaId, Message message) {
        if (facts.isHonest(replicaId)) {
            for (Check invariant : listeners("heard")) {
                invariant.heard(atMicros, replicaId, message);
            }
        }
    }

    @Override
    public void held(long atMicros, int replicaId, ResourceUsage usage) {
        for (Check invariant : ifHonest(replicaId, "held")) {
            invariant.held(atMicros, replicaId, usage);
        }
    }

    @Override
    public void ended(Ending event) {
        List<Standing> correct = event.replicas().stream()
                .filter(standing -> facts.isCorrect(standing.replicaId()))
                .toList();
        Ending ofCorrect = new Ending(event.atMicros(), correct, event.unanswered());
        for (Check invariant : listeners("ended")) {
            invariant.ended(ofCorrect);
        }
    }
}
