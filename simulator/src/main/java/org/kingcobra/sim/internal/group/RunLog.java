package org.kingcobra.sim.internal.group;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Answered;
import org.kingcobra.sim.internal.event.SimEvent.Blamed;
import org.kingcobra.sim.internal.event.SimEvent.Crashed;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.Read;
import org.kingcobra.sim.internal.event.SimEvent.Reported;
import org.kingcobra.sim.internal.event.SimEvent.Restored;
import org.kingcobra.sim.internal.kernel.EventQueue;
import org.kingcobra.sim.internal.kernel.SimMessage;

/** The record of a run. It passes events to the observers, and keeps the trace hash and the violations. */
public final class RunLog {
    /** A broken group may never come to rest. For example, it may convict each new leader at once. */
    public static final long EVENTS_AFTER_VIOLATION_MAX = 1_000_000;

    private final EventQueue queue;
    private final Digest.Hasher trace = Digest.hasher();
    private final Fingerprint fingerprint = new Fingerprint();
    private final List<Observer> observers = new ArrayList<>();
    private final List<Violation> violations = new ArrayList<>();

    RunLog(EventQueue queue) {
        this.queue = queue;
    }

    public void observe(Observer observer) {
        observers.add(observer);
    }

    /** Adds the event to the trace, if its kind belongs there, and passes it to all observers. */
    public void publish(SimEvent event) {
        trace(event);
        for (Observer observer : observers) {
            observer.on(event);
        }
    }

    private void trace(SimEvent event) {
        switch (event) {
            case Executed executed ->
                add(
                        TraceEvent.EXECUTED,
                        executed.replicaId(),
                        executed.sequence(),
                        executed.chainHead().bytes());
            case Restored(var _, int replicaId, long sequence, var chainHead) ->
                add(TraceEvent.RESTORED, replicaId, sequence, chainHead.bytes());
            case Reported(var _, int replicaId, var evidence) -> {
                Evidence found = evidence;
                add(TraceEvent.REPORTED, replicaId, found.accused(), found instanceof Evidence.Equivocation ? 1 : 0);
            }
            case Crashed crashed -> add(TraceEvent.CRASHED, crashed.replicaId(), 0, 0);
            case Answered answered ->
                add(TraceEvent.ANSWERED, answered.node(), answered.first().number(), answered.leaf());
            case Read read ->
                add(
                        TraceEvent.READ,
                        read.node(),
                        read.askedMicros(),
                        read.reply().result());
            case Blamed(var _, int node, var fault) ->
                add(TraceEvent.BLAMED, node, fault.replica(), fault.isProof() ? 1 : 0);
            default -> {}
        }
    }

    private void add(TraceEvent event, int node, long first, long second) {
        trace.add(queue.nowMicros())
                .add(event.name().hashCode())
                .add(node)
                .add(first)
                .add(second);
    }

    private void add(TraceEvent event, int node, long number, ByteString contents) {
        add(event, node, number, contents.size());
        trace.add(contents);
    }

    /** Adds a message on the network to the trace, also one that a faulty replica has sent. */
    void passed(int from, int to, SimMessage message) {
        add(TraceEvent.PASSED, from, to, fingerprint.of(message));
    }

    void restarts(int replicaId, DiskOutcome found) {
        add(TraceEvent.RESTARTED, replicaId, found.forgetsVotes() ? 1 : 0, 0);
    }

    /** Reports a violation that happens now, and concerns no single batch. */
    public void violate(InvariantId invariant, int node, String what) {
        violate(new Violation(invariant, queue.nowMicros(), node, 0, what));
    }

    /**
     * Records a violation, and limits the rest of the run. After that limit, a violation would only reflect the missing
     * events. The text is not hashed, because parts of it may depend on the JVM.
     */
    public void violate(Violation violation) {
        if (queue.hasEnded()) {
            return;
        }
        queue.endWithin(EVENTS_AFTER_VIOLATION_MAX);
        violations.add(violation);
        add(TraceEvent.VIOLATED, violation.node(), violation.sequence(), violation.atMicros());
        trace.addSized(ByteString.copyFromUtf8(violation.invariant().name()));
    }

    public List<Violation> violations() {
        return violations;
    }

    /** The hash of the whole trace. Call it once, at the end. */
    public Digest traceHash() {
        return trace.digest();
    }

    /** The kinds of entries in a trace. Their names are part of its hash. */
    private enum TraceEvent {
        PASSED,
        EXECUTED,
        RESTORED,
        REPORTED,
        CRASHED,
        RESTARTED,
        ANSWERED,
        READ,
        BLAMED,
        VIOLATED
    }
}
