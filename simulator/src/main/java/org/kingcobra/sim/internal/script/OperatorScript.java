package org.kingcobra.sim.internal.script;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent.Signed;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.kernel.SimMessage;

/**
 * An operator's steps in a run. The run is not over before they are, and each of them must end in time
 * ({@code liveness}).
 */
abstract class OperatorScript implements Observer {
    /** One step of the script. It is tried until it returns true. */
    record Step(String what, Predicate<BatchExecutor> attempt) {}

    final SimGroup group;
    final ArrayDeque<Step> steps = new ArrayDeque<>();

    /** When a step last ended. */
    long progressMicros;

    OperatorScript(SimGroup group) {
        this.group = group;
    }

    /** The thing that it waits for; empty when the script is done. */
    Optional<String> awaited() {
        return Optional.ofNullable(steps.peek()).map(Step::what);
    }

    /** Signs commands with a key of the authority, and shows the envelope to the checks. */
    final Envelope sign(Identity key, long number, List<RequestedOperation> operations, GroupState state) {
        Envelope envelope = group.identities()
                .read(new EnvelopeSigner(group.identities().groupId(), key)
                        .at(state.agreedTimeMicros())
                        .sign(number, number, operations));
        group.log().publish(new Signed(group.nowMicros(), group.replicaCount(), envelope, /* honest= */ false));
        return envelope;
    }

    final void send(Envelope envelope) {
        group.transport().broadcast(group.replicaCount(), new SimMessage.Request(envelope.bytes()));
    }
}
