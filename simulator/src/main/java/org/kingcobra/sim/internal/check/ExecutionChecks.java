package org.kingcobra.sim.internal.check;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Set;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.sim.internal.check.History.SignedEnvelopes;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.event.SimEvent.ClockSent;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.RunEnded;
import org.kingcobra.sim.internal.event.SimEvent.Signed;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.model.CoreModel;

/** The invariants of execution alone, for batches that no replicas have ordered. A batch's number serves as its time. */
public final class ExecutionChecks {
    /** The models of the core and of the services with these tags. */
    public record Models(CoreModel core, Set<Integer> tags, Model services) {}

    private final SignedEnvelopes asked = new SignedEnvelopes();
    private final History history = new History();
    private final AgreedTimeCheck clock;
    private final Reexecution reexecution;

    public ExecutionChecks(Configuration genesis, ExecutionLimits rules, Models models, Violations findings) {
        this.clock = new AgreedTimeCheck(genesis, findings);
        this.reexecution = new Reexecution(
                asked,
                history,
                new Reexecution.Services(
                        models.tags(),
                        rules,
                        models.services(),
                        bytes -> asked.find(bytes).map(Signed::envelope),
                        clock,
                        models.core()),
                findings);
        clock.on(new ClockSent(0, 0, Long.MAX_VALUE)); // Any number of clocks may be wrong here.
    }

    public void signed(Envelope envelope) {
        asked.add(new Signed(0, 0, envelope, /* honest= */ false));
    }

    public void executed(List<ByteString> envelopes, BatchOutcome execution, BatchExecutor executor) {
        Executed event = new Executed(execution.sequence(), 0, envelopes, execution, executor);
        var unusedEarlier = history.add(event);
        clock.on(event);
        reexecution.on(event);
        if (!reexecution.isOn()) {
            reexecution.on(new RunEnded(event.atMicros(), List.of(), List.of()));
        }
    }

    /** The names of the refusals that have fired. */
    public Set<String> refusals() {
        return reexecution.refusals();
    }
}
