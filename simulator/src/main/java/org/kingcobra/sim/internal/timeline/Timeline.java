package org.kingcobra.sim.internal.timeline;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.engine.DecidedBatch;
import org.kingcobra.bft.internal.execution.Envelope;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.wire.Leaf;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.Check.Answered;
import org.kingcobra.sim.check.Check.Read;
import org.kingcobra.sim.check.Check.Signed;
import org.kingcobra.sim.check.Observer;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.timeline.FaultDescriptions.NodeNames;
import org.kingcobra.sim.internal.timeline.Timeline.Moment.Kind;
import org.kingcobra.sim.workload.OperationText;

/** Writes down what happens in a run, to be shown. */
public final class Timeline implements Observer {
    /** Moments that are written down; a run of a schedule has some thousand. */
    private static final int MOMENTS_MAX = 200_000;

    private final int replicas;
    private final List<Moment> moments = new ArrayList<>();
    /** Each node's own words; repeated, they are no news. */
    private final Set<Said> said = new HashSet<>();
    /** Who came to what first, by sequence. */
    private final TreeMap<Long, Head> heads = new TreeMap<>();

    private final Optional<OperationText> text;
    private final Map<OperationId, RequestedOperation> asked = new TreeMap<>();

    private int nodes;
    private long healedMicros = Long.MAX_VALUE;

    public Timeline(int replicas) {
        this(replicas, Optional.empty());
    }

    /** @param text shows operations, answers and events; without it, operations have only their numbers */
    public Timeline(int replicas, Optional<OperationText> text) {
        this.text = text;
        this.replicas = replicas;
        this.nodes = replicas;
    }

    /** In order of time. */
    List<Moment> moments() {
        return ImmutableList.copyOf(moments);
    }

    /** Replicas, and the clients that did something. */
    int nodes() {
        return nodes;
    }

    /** Whether clients' moments hold whole operations, which need wide columns. */
    boolean showsOperations() {
        return text.isPresent();
    }

    /** When faults ended, if they did. */
    long healedMicros() {
        return healedMicros;
    }

    private void add(long atMicros, int node, Kind kind, String what) {
        if (moments.size() < MOMENTS_MAX) {
            moments.add(new Moment(atMicros, node, kind, what));
            nodes = Math.max(nodes, node + 1);
        }
    }

    private record Said(int node, String what) {}

    private record Head(int replicaId, Digest digest) {}

    @Override
    public void sent(long atMicros, int from, int to, SimMessage message) {
        if (message instanceof SimMessage.Ordering ordering) {
            heard(atMicros, from, ordering.message());
        }
    }

    /** What a faulty replica made of its words: only who hears it can tell. */
    @Override
    public void heardFromFaulty(long atMicros, int replicaId, int from, SimMessage message) {
        sent(atMicros, from, replicaId, message);
    }

    private void proposes(long atMicros, int from, Vote vote, int envelopes) {
        String batch = envelopes == 0
                ? " (empty)"
                : " (" + envelopes + "), " + vote.digest().abbreviated();
        sayOnce(atMicros, from, Kind.ORDERS, vote, "proposes " + vote.slot().sequence() + batch);
    }

    private void heard(long atMicros, int from, Message message) {
        if (message instanceof Message.Propose propose) {
            proposes(atMicros, from, propose.vote(), propose.batch().envelopes().size());
        } else if (message instanceof Message.ProposeDigests propose) {
            proposes(atMicros, from, propose.vote(), propose.envelopes().size());
        } else if (message instanceof Message.Stop stop) {
            String what = "STOP: wants regency " + stop.vote().slot().regency();
            sayOnce(atMicros, from, Kind.CHANGES_LEADER, stop.vote(), what);
        } else if (message instanceof Message.Sync sync) {
            String what = "SYNC: starts regency " + sync.slot().regency();
            sayOnce(atMicros, from, Kind.CHANGES_LEADER, sync.vote(), what);
        }
    }

    /** What a node says for itself, and not for the first time to somebody who missed it or was not there. */
    private void sayOnce(long atMicros, int from, Kind kind, Vote vote, String what) {
        Slot slot = vote.slot();
        String all = what + " of membership " + slot.membership() + ", regency " + slot.regency();
        if (vote.replica() == from && said.add(new Said(from, all))) {
            add(atMicros, from, kind, what);
        }
    }

    @Override
    public void executed(long atMicros, int replicaId, DecidedBatch batch, Execution execution) {
        Digest head = execution.chainHead();
        String what =
                "executes " + batch.sequence() + " (" + batch.envelopes().size() + "), head " + head.abbreviated();
        String events = heads.containsKey(batch.sequence()) ? "" : events(execution);
        compared(new Moment(atMicros, replicaId, Kind.EXECUTES, what + events), batch.sequence(), head);
    }

    private String events(Execution execution) {
        StringBuilder lines = new StringBuilder();
        for (Execution.Answer answer : execution.leaves()) {
            if (text.isPresent() && answer.topic().isPresent()) {
                String topic = answer.topic().get();
                lines.append("\npublishes ")
                        .append(text.get().event(topic, payload(answer)).orElse(topic));
            }
        }
        return lines.toString();
    }

    private static ByteString payload(Execution.Answer event) {
        try {
            return Leaf.parseFrom(event.leaf()).getEvent().getPayload();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("expected a leaf as a host makes it", e);
        }
    }

    private void compared(Moment moment, long sequence, Digest head) {
        Optional<Head> first = Optional.ofNullable(heads.putIfAbsent(sequence, new Head(moment.node(), head)));
        Optional<Head> other = first.filter(known -> !known.digest().equals(head));
        Kind kind = other.isPresent() ? Kind.DIFFERS : moment.kind();
        String unlike = other.map(known -> ", unlike " + NodeNames.node(known.replicaId(), replicas))
                .orElse("");
        add(moment.atMicros(), moment.node(), kind, moment.what() + unlike);
    }

    @Override
    public void restored(long atMicros, int replicaId, long sequence, Digest chainHead) {
        String what = "takes over the state after " + sequence;
        compared(new Moment(atMicros, replicaId, Kind.CATCHES_UP, what), sequence, chainHead);
    }

    @Override
    public void asked(Signed event) {
        Envelope envelope = event.envelope();
        String which =
                operations(envelope.firstOperation(), envelope.operations().size());
        StringBuilder what = new StringBuilder("asks for " + which);
        for (int i = 0; i < envelope.operations().size() && text.isPresent(); i++) {
            RequestedOperation operation = envelope.operations().get(i);
            asked.put(envelope.operationId(i), operation);
            what.append('\n').append(text.get().operation(operation));
        }
        add(event.atMicros(), event.node(), Kind.ASKS, what.toString());
    }

    @Override
    public void answered(Answered event, ByteString leaf) {
        String which = operations(event.first().number(), event.replies().size());
        StringBuilder what = new StringBuilder("has the answer to " + which);
        for (int i = 0; i < event.replies().size(); i++) {
            RequestedOperation operation = asked.get(event.operation(i));
            if (operation != null) {
                what.append(exchange(operation, event.replies().get(i)));
            }
        }
        add(event.atMicros(), event.node(), Kind.ASKS, what.toString());
    }

    private String exchange(RequestedOperation operation, Reply reply) {
        return text.map(shown -> "\n" + shown.operation(operation) + " -> " + shown.answer(operation, reply))
                .orElse("");
    }

    private static String operations(long first, int count) {
        return count == 1 ? "operation " + first : "operations " + first + " to " + (first + count - 1);
    }

    @Override
    public void read(Read event) {
        String what = "read outside the order, asked at " + NodeNames.time(event.askedMicros());
        add(event.answeredMicros(), event.node(), Kind.ASKS, what + exchange(event.operation(), event.reply()));
    }

    @Override
    public void stabilised(long atMicros, int replicaId, long sequence) {
        add(atMicros, replicaId, Kind.EXECUTES, "checkpoint " + sequence + " is stable");
    }

    @Override
    public void diverged(long atMicros, int replicaId, long sequence) {
        add(atMicros, replicaId, Kind.DIFFERS, "finds that it has diverged from a quorum after " + sequence);
    }

    @Override
    public void suspected(long atMicros, int replicaId, int suspect, String why) {
        add(atMicros, replicaId, Kind.REPORTS, "suspects " + NodeNames.node(suspect, replicas) + ": " + why);
    }

    @Override
    public void blamed(long atMicros, int client, ReplicaFault fault) {
        String what = "blames " + NodeNames.node(fault.replica(), replicas) + " for operation "
                + fault.operation().orElseThrow().number() + ": " + NodeNames.words(fault.kind());
        add(atMicros, client, Kind.REPORTS, what);
    }

    @Override
    public void reported(long atMicros, int replicaId, Evidence evidence) {
        String against = NodeNames.node(evidence.accused(), replicas);
        String deed = evidence instanceof Evidence.Equivocation ? "equivocation" : "forgery";
        add(atMicros, replicaId, Kind.REPORTS, "holds proof of " + deed + " by " + against);
    }

    @Override
    public void broken(long atMicros, int replicaId, String what) {
        add(atMicros, replicaId, Kind.FAILS, "stops: " + what);
    }

    @Override
    public void crashed(long atMicros, int replicaId) {
        add(atMicros, replicaId, Kind.FAILS, "crashes");
    }

    @Override
    public void restarted(long atMicros, int replicaId, DiskOutcome found) {
        add(atMicros, replicaId, Kind.FAILS, "starts again, on its disk: " + NodeNames.words(found));
    }

    @Override
    public void healed(long atMicros) {
        healedMicros = atMicros;
    }

    /**
     * Something that a node did, or that was done to it.
     *
     * @param node as on the network: seats, and after them clients
     */
    record Moment(long atMicros, int node, Kind kind, String what) {
        /** How it is shown. */
        enum Kind {
            ORDERS,
            CHANGES_LEADER,
            EXECUTES,
            CATCHES_UP,
            ASKS,
            FAILS,
            REPORTS,
            DIFFERS,
            /** Begins to ail somebody. */
            FAULT,
            VIOLATES;

            /** It is about more than one node. */
            boolean isWide() {
                return this == FAULT || this == VIOLATES;
            }

            /** There are many of these: the first to be left out. */
            boolean isOrdinary() {
                return this == ORDERS || this == EXECUTES || this == ASKS;
            }
        }
    }
}
