package org.kingcobra.sim.internal.group;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.internal.engine.DecidedBatch;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.Check.Answered;
import org.kingcobra.sim.check.Check.Read;
import org.kingcobra.sim.check.Observer;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.internal.kernel.SimMessage;

/** What happens in a run: told to those who watch, and kept as a hash and as what was violated. */
final class RunLog {
    private final LongSupplier nowMicros;
    private final TraceHash trace = new TraceHash();
    private final Fingerprint fingerprint = new Fingerprint();
    private final List<Observer> observers = new ArrayList<>();
    private final List<Violation> violations = new ArrayList<>();

    RunLog(LongSupplier nowMicros) {
        this.nowMicros = nowMicros;
    }

    void observe(Observer observer) {
        observers.add(observer);
    }

    /** Something that those who watch are to know, and that changes nothing. */
    void tell(Consumer<Observer> event) {
        for (Observer observer : observers) {
            event.accept(observer);
        }
    }

    private long now() {
        return nowMicros.getAsLong();
    }

    private void add(TraceEvent event, int node, long first, long second) {
        trace.add(now(), event.code, node, first, second);
    }

    /** Every message on the network, also those that a faulty replica sends. */
    void passed(int from, int to, SimMessage message) {
        add(TraceEvent.PASSED, from, to, fingerprint.of(message));
    }

    void sent(int from, int to, SimMessage message) {
        long now = now();
        for (Observer observer : observers) {
            observer.sent(now, from, to, message);
        }
    }

    void executed(int replicaId, DecidedBatch batch, Execution execution) {
        add(TraceEvent.EXECUTED, replicaId, batch.sequence(), Fingerprint.beginning(execution.chainHead()));
        tell(observer -> observer.executed(now(), replicaId, batch, execution));
    }

    void restored(int replicaId, long sequence, Digest chainHead) {
        add(TraceEvent.RESTORED, replicaId, sequence, Fingerprint.beginning(chainHead));
        tell(observer -> observer.restored(now(), replicaId, sequence, chainHead));
    }

    void reported(int replicaId, Evidence found) {
        add(TraceEvent.REPORTED, replicaId, found.accused(), found instanceof Evidence.Equivocation ? 1 : 0);
        tell(observer -> observer.reported(now(), replicaId, found));
    }

    void crashed(int replicaId) {
        add(TraceEvent.CRASHED, replicaId, 0, 0);
        tell(observer -> observer.crashed(now(), replicaId));
    }

    void restarts(int replicaId, DiskOutcome found) {
        add(TraceEvent.RESTARTED, replicaId, found.forgetsVotes() ? 1 : 0, 0);
    }

    void answered(Answered event, ByteString leaf) {
        add(TraceEvent.ANSWERED, event.node(), event.first().number(), leaf.size());
        trace.add(leaf);
        tell(observer -> observer.answered(event, leaf));
    }

    void read(Read event) {
        ByteString result = event.reply().result();
        add(TraceEvent.READ, event.node(), event.askedMicros(), result.size());
        trace.add(result);
        tell(observer -> observer.read(event));
    }

    void blamed(int node, ReplicaFault fault) {
        add(TraceEvent.BLAMED, node, fault.replica(), fault.isProof() ? 1 : 0);
        tell(observer -> observer.blamed(now(), node, fault));
    }

    /** Its words are not hashed: a Java machine may have chosen some of them. */
    void violate(Violation violation) {
        violations.add(violation);
        trace.add(violation.atMicros(), TraceEvent.VIOLATED.code, violation.node(), violation.sequence(), 0);
        trace.add(ByteString.copyFromUtf8(violation.invariant()));
    }

    List<Violation> violations() {
        return violations;
    }

    /** Of everything that has happened; to be asked for once, at the end. */
    Digest traceHash() {
        return trace.digest();
    }

    /** What a trace tells of; the codes are part of its hash. */
    enum TraceEvent {
        PASSED(1),
        EXECUTED(2),
        RESTORED(3),
        REPORTED(4),
        CRASHED(5),
        RESTARTED(6),
        ANSWERED(7),
        READ(8),
        BLAMED(9),
        VIOLATED(10);

        final int code;

        TraceEvent(int code) {
            this.code = code;
        }
    }

    /** A digest over everything that happened in a run, in order: equal runs have equal ones, on every machine. */
    static final class TraceHash {
        private static final int EVENT_BYTES = 5 * Long.BYTES;
        private static final int EVENTS_BUFFERED = 128;

        private final Digest.Hasher hasher = Digest.hasher();
        private final ByteBuffer events = ByteBuffer.allocate(EVENT_BYTES * EVENTS_BUFFERED);

        /** One thing that happened: when, of which kind, to whom, and two numbers that tell it from others of the kind. */
        void add(long atMicros, int kind, int node, long first, long second) {
            if (!events.hasRemaining()) {
                flush();
            }
            events.putLong(atMicros).putLong(kind).putLong(node).putLong(first).putLong(second);
        }

        private void flush() {
            hasher.add(events.flip());
            events.clear();
        }

        void add(ByteString bytes) {
            flush();
            hasher.addSized(bytes);
        }

        /** To be asked for once, at the end. */
        Digest digest() {
            flush();
            return hasher.digest();
        }
    }
}
