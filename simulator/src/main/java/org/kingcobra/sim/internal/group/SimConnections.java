package org.kingcobra.sim.internal.group;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.util.wire.Lane;
import org.kingcobra.sim.internal.kernel.EventQueue;
import org.kingcobra.sim.internal.kernel.SimFrames;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.kernel.SimNetwork;
import org.kingcobra.sim.scenario.Geography;

/**
 * The connections between the hosts of a {@link Geography}, as an ideal TCP would run them. Each delivers its frames in
 * order. The busy ones share the rates of their hosts with max-min fairness, so no frame waits for one on another
 * connection.
 */
public final class SimConnections implements SimNetwork.Carrier<SimMessage> {
    /** Sizes are in millionths of a bit, so that bits per second times microseconds is exact. */
    private static final long MICROBITS_PER_BYTE = 8_000_000;

    private record Ends(int from, int to, Lane lane) {}

    private record Frame(long microbits, long queuedMicros, long jitterMicros, Runnable arrival) {}

    /** One direction of a host's link. */
    private static final class Port {
        private final long bitsPerSecond;

        /** While shares are computed: the rate that is left, and the busy connections that have no share yet. */
        private long free;

        private int claims;

        Port(long bitsPerSecond) {
            this.bitsPerSecond = bitsPerSecond;
        }
    }

    /** One direction of a connection. */
    private final class Flow {
        private final Ends ends;
        private final long delayMicros;

        /** Those of its two ports that have a limit. */
        private final List<Port> ports;

        private final ArrayDeque<Frame> frames = new ArrayDeque<>();
        private long sentMicrobits;
        private long bitsPerSecond;
        private long lastDepartureMicros;
        private long lastArrivalMicros;

        Flow(Ends ends) {
            this.ends = ends;
            delayMicros = geography.delayMicros(ends.from(), ends.to(), replicas);
            ports = Stream.of(
                            up.computeIfAbsent(
                                    ends.from(), node -> new Port(geography.upBitsPerSecond(node, replicas))),
                            down.computeIfAbsent(
                                    ends.to(), node -> new Port(geography.downBitsPerSecond(node, replicas))))
                    .filter(port -> port.bitsPerSecond > 0 && ends.from() != ends.to())
                    .toList();
        }

        long fairShare() {
            long least = Long.MAX_VALUE;
            for (Port port : ports) {
                least = Math.min(least, port.free / port.claims);
            }
            return least;
        }

        void arriveAfter(long furtherMicros, Runnable arrival) {
            lastArrivalMicros = Math.max(lastArrivalMicros, queue.nowMicros() + delayMicros + furtherMicros);
            queue.after(lastArrivalMicros - queue.nowMicros(), arrival);
        }
    }

    private final EventQueue queue;
    private final Geography geography;
    private final int replicas;
    private final SimFrames sizes = new SimFrames();
    private final Map<Integer, Port> up = new TreeMap<>();
    private final Map<Integer, Port> down = new TreeMap<>();
    private final Map<Ends, Flow> flows = new HashMap<>(); // never iterated
    private final List<Flow> busy = new ArrayList<>();
    private long advancedMicros;
    private long waitMicrosMax;

    /** Counts the computations of shares. Only the timer of the latest one is valid. */
    private long plans;

    SimConnections(EventQueue queue, Geography geography, int replicas) {
        this.queue = queue;
        this.geography = geography;
        this.replicas = replicas;
    }

    @Override
    public void carry(SimNetwork.Trip trip, SimMessage message, Runnable arrival) {
        Lane lane = Math.max(trip.from(), trip.to()) < replicas ? sizes.lane(message) : Lane.CLIENT_LANE;
        Flow flow = flows.computeIfAbsent(new Ends(trip.from(), trip.to(), lane), Flow::new);
        if (flow.ports.isEmpty()) {
            flow.arriveAfter(trip.departureMicros() + trip.delayMicros(), arrival);
            return;
        }
        flow.lastDepartureMicros = Math.max(flow.lastDepartureMicros, queue.nowMicros() + trip.departureMicros());
        Frame frame = new Frame(
                sizes.wireBytes(message) * MICROBITS_PER_BYTE, flow.lastDepartureMicros, trip.delayMicros(), arrival);
        queue.after(frame.queuedMicros() - queue.nowMicros(), () -> enqueue(flow, frame));
    }

    /** A process has ended. The frames that wait in its connections are lost. */
    void close(int node) {
        advance();
        for (Flow flow : busy) {
            if (flow.ends.from() == node || flow.ends.to() == node) {
                flow.frames.clear();
            }
        }
        plan();
    }

    /** A time that distance and queues have not exceeded for any frame so far; 0 without a geography. */
    public long transitMicrosMax() {
        busy.forEach(flow -> noteWait(flow.frames.element()));
        return geography.roundTripMicrosMax() / 2 + waitMicrosMax;
    }

    private void noteWait(Frame frame) {
        waitMicrosMax = Math.max(waitMicrosMax, queue.nowMicros() - frame.queuedMicros());
    }

    private void enqueue(Flow flow, Frame frame) {
        flow.frames.add(frame);
        if (flow.frames.size() == 1) {
            advance();
            flow.sentMicrobits = 0;
            busy.add(flow);
            plan();
        }
    }

    /** Credits each busy connection with its share of the time that has passed. */
    private void advance() {
        for (Flow flow : busy) {
            flow.sentMicrobits += flow.bitsPerSecond * (queue.nowMicros() - advancedMicros);
            while (!flow.frames.isEmpty() && flow.frames.element().microbits() <= flow.sentMicrobits) {
                Frame sent = flow.frames.remove();
                flow.sentMicrobits -= sent.microbits();
                noteWait(sent);
                flow.arriveAfter(sent.jitterMicros(), sent.arrival());
            }
        }
        advancedMicros = queue.nowMicros();
    }

    /** Computes the shares, which hold until a frame is complete or another connection gets busy. */
    private void plan() {
        busy.removeIf(flow -> flow.frames.isEmpty());
        long plan = ++plans;
        if (busy.isEmpty()) {
            return;
        }
        share();
        long nextMicros = Long.MAX_VALUE;
        for (Flow flow : busy) {
            long unsent = flow.frames.element().microbits() - flow.sentMicrobits;
            nextMicros = Math.min(nextMicros, Math.ceilDiv(unsent, flow.bitsPerSecond));
        }
        queue.after(nextMicros, () -> {
            if (plan == plans) {
                advance();
                plan();
            }
        });
    }

    /** The connections of the most crowded port get equal shares of it. Then the others divide the rest likewise. */
    private void share() {
        for (Flow flow : busy) {
            for (Port port : flow.ports) {
                port.free = port.bitsPerSecond;
                port.claims++;
            }
        }
        List<Flow> open = busy;
        while (!open.isEmpty()) {
            long least = Long.MAX_VALUE;
            for (Flow flow : open) {
                flow.bitsPerSecond = flow.fairShare();
                least = Math.min(least, flow.bitsPerSecond);
            }
            List<Flow> rest = new ArrayList<>();
            for (Flow flow : open) {
                if (flow.bitsPerSecond > least) {
                    rest.add(flow);
                    continue;
                }
                for (Port port : flow.ports) {
                    port.free -= least;
                    port.claims--;
                }
            }
            open = rest;
        }
    }
}
