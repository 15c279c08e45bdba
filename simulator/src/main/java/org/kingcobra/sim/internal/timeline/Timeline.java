package org.kingcobra.sim.internal.timeline;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.sim.internal.event.ExecutorOutput;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Answered;
import org.kingcobra.sim.internal.event.SimEvent.Blamed;
import org.kingcobra.sim.internal.event.SimEvent.CheckpointStable;
import org.kingcobra.sim.internal.event.SimEvent.Crashed;
import org.kingcobra.sim.internal.event.SimEvent.Diverged;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.SimEvent.Failed;
import org.kingcobra.sim.internal.event.SimEvent.Healed;
import org.kingcobra.sim.internal.event.SimEvent.Read;
import org.kingcobra.sim.internal.event.SimEvent.ReceivedFromFaulty;
import org.kingcobra.sim.internal.event.SimEvent.Reported;
import org.kingcobra.sim.internal.event.SimEvent.Restarted;
import org.kingcobra.sim.internal.event.SimEvent.Restored;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.event.SimEvent.Signed;
import org.kingcobra.sim.internal.event.SimEvent.Suspected;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.session.OperationText;
import org.kingcobra.sim.internal.timeline.FaultDescriptions.NodeNames;
import org.kingcobra.sim.internal.timeline.Timeline.Moment.Kind;

/** Records the events of a run for its page. */
public final class Timeline implements Observer {
    /** The most moments that are recorded. A typical run has a few thousand. */
    private static final int MOMENTS_MAX = 200_000;

    private final int replicas;
    private final List<Moment> moments = new ArrayList<>();
    /** The messages that each node has sent, so that a repetition is not shown. */
    private final Set<Said> said = new HashSet<>();
    /** By sequence, the first replica that executed it and its chain head. */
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

    /** The moments in order of time. */
    List<Moment> moments() {
        return ImmutableList.copyOf(moments);
    }

    /** The number of replicas and active clients. */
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

    private void proposes(long atMicros, int from, Vote vote, int envelopes) {
        String batch = envelopes == 0
                ? " (empty)"
                : " (" + envelopes + "), " + vote.digest().abbreviated();
        sayOnce(atMicros, from, Kind.ORDERS, vote, "proposes " + vote.slot().sequence() + batch);
    }

    private void heard(long atMicros, int from, Message message) {
        switch (message) {
            case Message.Propose(var vote, var batch) ->
                proposes(atMicros, from, vote, batch.envelopes().size());
            case Message.ProposeDigests(var vote, var envelopes) -> proposes(atMicros, from, vote, envelopes.size());
            case Message.Stop(var vote) -> {
                String what = "STOP: wants regency " + vote.slot().regency();
                sayOnce(atMicros, from, Kind.CHANGES_LEADER, vote, what);
            }
            case Message.Sync sync -> {
                String what = "SYNC: starts regency " + sync.slot().regency();
                sayOnce(atMicros, from, Kind.CHANGES_LEADER, sync.vote(), what);
            }
            default -> {}
        }
    }

    /** Records a message that a node has signed itself, unless it is a repetition. */
    private void sayOnce(long atMicros, int from, Kind kind, Vote vote, String what) {
        Slot slot = vote.slot();
        String all = what + " of membership " + slot.membership() + ", regency " + slot.regency();
        if (vote.replica() == from && said.add(new Said(from, all))) {
            add(atMicros, from, kind, what);
        }
    }

    @Override
    public void on(SimEvent event) {
        switch (event) {
            case Sent(long atMicros, int from, var _, SimMessage.Ordering(var message)) ->
                heard(atMicros, from, message);
            // Only the receiver knows what a faulty replica has really sent.
            case ReceivedFromFaulty(long atMicros, var _, int from, SimMessage.Ordering(var message)) ->
                heard(atMicros, from, message);
            case Executed executed -> onExecuted(executed);
            case Restored restored -> onRestored(restored);
            case Signed signed -> onSigned(signed);
            case Answered answered -> onAnswered(answered);
            case Read read -> onRead(read);
            case CheckpointStable(long atMicros, int replicaId, long sequence) ->
                add(atMicros, replicaId, Kind.EXECUTES, "checkpoint " + sequence + " is stable");
            case Diverged(long atMicros, int replicaId, long sequence) ->
                add(atMicros, replicaId, Kind.DIFFERS, "finds that it has diverged from a quorum after " + sequence);
            case Suspected(long atMicros, int replicaId, int suspect, String reason) ->
                add(atMicros, replicaId, Kind.REPORTS, "suspects " + NodeNames.node(suspect, replicas) + ": " + reason);
            case Blamed blamed -> onBlamed(blamed);
            case Reported reported -> onReported(reported);
            case Failed(long atMicros, int replicaId, String error) ->
                add(atMicros, replicaId, Kind.FAILS, "stops: " + error);
            case Crashed(long atMicros, int replicaId) -> add(atMicros, replicaId, Kind.FAILS, "crashes");
            case Restarted(long atMicros, int replicaId, var disk) ->
                add(atMicros, replicaId, Kind.FAILS, "starts again, on its disk: " + NodeNames.words(disk));
            case Healed(long atMicros) -> healedMicros = atMicros;
            default -> {}
        }
    }

    private void onExecuted(Executed event) {
        Digest head = event.execution().chainHead();
        String what =
                "executes " + event.sequence() + " (" + event.envelopes().size() + "), head " + head.abbreviated();
        String events = heads.containsKey(event.sequence()) ? "" : events(event.execution());
        compared(new Moment(event.atMicros(), event.replicaId(), Kind.EXECUTES, what + events), event.sequence(), head);
    }

    private String events(BatchOutcome execution) {
        StringBuilder lines = new StringBuilder();
        for (BatchOutcome.Answer answer : execution.leaves()) {
            if (text.isPresent() && answer.topic().isPresent()) {
                String topic = answer.topic().get();
                ByteString payload = ExecutorOutput.leaf(answer).getEvent().getPayload();
                lines.append("\npublishes ")
                        .append(text.get().event(topic, payload).orElse(topic));
            }
        }
        return lines.toString();
    }

    private void compared(Moment moment, long sequence, Digest head) {
        Optional<Head> first = Optional.ofNullable(heads.putIfAbsent(sequence, new Head(moment.node(), head)));
        Optional<Head> other = first.filter(known -> !known.digest().equals(head));
        Kind kind = other.isPresent() ? Kind.DIFFERS : moment.kind();
        String unlike = other.map(known -> ", unlike " + NodeNames.node(known.replicaId(), replicas))
                .orElse("");
        add(moment.atMicros(), moment.node(), kind, moment.what() + unlike);
    }

    private void onRestored(Restored event) {
        String what = "takes over the state after " + event.sequence();
        compared(
                new Moment(event.atMicros(), event.replicaId(), Kind.CATCHES_UP, what),
                event.sequence(),
                event.chainHead());
    }

    private void onSigned(Signed event) {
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

    private void onAnswered(Answered event) {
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

    private void onRead(Read event) {
        String what = "read outside the order, asked at " + NodeNames.time(event.askedMicros());
        add(event.atMicros(), event.node(), Kind.ASKS, what + exchange(event.operation(), event.reply()));
    }

    private void onBlamed(Blamed event) {
        ReplicaFault fault = event.fault();
        String what = "blames " + NodeNames.node(fault.replica(), replicas) + " for "
                + fault.operation()
                        .map(id -> "operation " + id.number())
                        .orElse(fault.kind() == ReplicaFault.Kind.FALSE_READ ? "a read" : "an event")
                + ": "
                + NodeNames.words(fault.kind());
        add(event.atMicros(), event.node(), Kind.REPORTS, what);
    }

    private void onReported(Reported event) {
        String against = NodeNames.node(event.evidence().accused(), replicas);
        String action = event.evidence() instanceof Evidence.Equivocation ? "equivocation" : "forgery";
        add(event.atMicros(), event.replicaId(), Kind.REPORTS, "holds proof of " + action + " by " + against);
    }

    /**
     * One event on the page.
     *
     * @param node a replica, or a client after the replicas
     */
    record Moment(long atMicros, int node, Kind kind, String what) {
        /** The style of a moment. */
        enum Kind {
            ORDERS,
            CHANGES_LEADER,
            EXECUTES,
            CATCHES_UP,
            ASKS,
            FAILS,
            REPORTS,
            DIFFERS,
            /** The start of a lasting fault. */
            FAULT,
            VIOLATES;

            /** Whether the moment concerns more than one node. */
            boolean isWide() {
                return this == FAULT || this == VIOLATES;
            }

            /** Whether such moments are frequent. They are the first to be left out. */
            boolean isOrdinary() {
                return this == ORDERS || this == EXECUTES || this == ASKS;
            }
        }
    }
}
