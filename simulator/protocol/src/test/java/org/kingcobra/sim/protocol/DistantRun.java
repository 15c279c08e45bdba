package org.kingcobra.sim.protocol;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.sim.check.InvariantId.NO_LIBRARY_BUG;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.fault.LinkPolicy;
import org.kingcobra.sim.internal.check.TrafficBound;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.group.ClientPace;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.kernel.SimFrames;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.scenario.Geography;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.workload.Workload;

/** Four replicas with the settings of production and one client, in a geography and without faults. It keeps their figures. */
final class DistantRun implements Workload, Session {
    static final OrderSettings SETTINGS = OrderSettings.DEFAULT
            .withWindow(8, 252)
            .withBatchesUpTo(400, 1 << 20)
            .withTimersMicros(
                    1_000_000, OrderSettings.DEFAULT.statusMicros(), OrderSettings.DEFAULT.idleStatusMicros());

    private static final int REPLICAS = 4;
    private static final long SECOND = 1_000_000;
    private static final long CLOCK_MICROS = 200_000;
    private static final long WARM_UP_MICROS = 3 * SECOND;

    /** A write that takes longer has failed. */
    private static final long TIMEOUT_MICROS = 15 * SECOND;

    final SimGroup group;
    final List<Long> writeMicros = new ArrayList<>();
    final List<Long> readMicros = new ArrayList<>();

    /** The bytes on the wire, by the type of the message. */
    final Map<String, Long> replicaBytes = new TreeMap<>();

    private final RequestedOperation operation;
    private final ClientPace pace;
    private final long fromMicros;
    private final long untilMicros;
    private final SimFrames sizes = new SimFrames();
    private final Map<Long, Long> signedMicros = new TreeMap<>();
    private long clientBytes;
    private long lastAnswerMicros;
    private int late;

    private DistantRun(String geography, int bytes, long thinkMicros, int inFlight, int seconds) {
        operation = new RequestedOperation(Mount.FIRST_TAG, ByteString.copyFromUtf8("x".repeat(bytes)));
        pace = new ClientPace(thinkMicros, SECOND, 15 * SECOND, inFlight, 1);
        fromMicros = thinkMicros == 0 ? 0 : WARM_UP_MICROS;
        untilMicros = fromMicros + seconds * SECOND;
        Scenario.Deployment deployment =
                Scenario.Deployment.PLAIN.withClockMicros(CLOCK_MICROS).in(Geography.parse(geography));
        group = new SimGroup(1, new SimGroup.Shape(REPLICAS, this, new Size(1, 10_000, 1), pace, SETTINGS, deployment));
    }

    /** The client keeps this many writes in flight. */
    static DistantRun bulk(String geography, int bytes, int inFlight, int seconds) {
        return new DistantRun(geography, bytes, 0, inFlight, seconds);
    }

    /** Small writes and reads arrive at random. */
    static DistantRun light(String geography, int writesPerSecond, int seconds) {
        return new DistantRun(geography, 1, 700_000 / writesPerSecond, 64, seconds);
    }

    /** Runs the load, and waits for its last answers. */
    DistantRun run() {
        group.network().setPolicy(new LinkPolicy(0, 0, 0, 0, 0));
        group.log().observe(new TrafficBound(REPLICAS, SETTINGS.window(), Long.MAX_VALUE, group.log()::violate));
        group.log().observe(this::count);
        group.run(untilMicros + TIMEOUT_MICROS);
        return this;
    }

    private void count(SimEvent event) {
        switch (event) {
            case SimEvent.Signed(long atMicros, int node, var envelope, var _)
            when node == REPLICAS -> signedMicros.put(envelope.firstOperation(), atMicros);
            case SimEvent.Answered answered -> {
                long micros = event.atMicros()
                        - requireNonNull(signedMicros.remove(answered.first().number()));
                lastAnswerMicros = event.atMicros();
                if (micros > TIMEOUT_MICROS) {
                    late++;
                } else if (event.atMicros() >= fromMicros) {
                    writeMicros.add(micros);
                }
            }
            case SimEvent.Read read
            when event.atMicros() >= fromMicros -> readMicros.add(read.atMicros() - read.askedMicros());
            case SimEvent.Sent sent when sent.from() == REPLICAS -> clientBytes += sizes.wireBytes(sent.message());
            case SimEvent.Sent sent ->
                replicaBytes.merge(TrafficBound.kind(sent.message()), sizes.wireBytes(sent.message()), Long::sum);
            case SimEvent.Failed(var _, int replicaId, String error) ->
                group.log().violate(new Violation(NO_LIBRARY_BUG, event.atMicros(), replicaId, 0, error));
            default -> {}
        }
    }

    int failures() {
        return late + signedMicros.size();
    }

    long deposed() {
        return IntStream.range(0, REPLICAS)
                .mapToLong(replicaId -> group.replica(replicaId)
                        .order()
                        .map(OrderingReplica::replacedLeaders)
                        .orElse(0L))
                .max()
                .orElseThrow();
    }

    private double payloadBytes() {
        return (double) writeMicros.size() * operation.payload().size();
    }

    double payloadMbit() {
        return Byte.SIZE
                * payloadBytes()
                / ((signedMicros.isEmpty() ? lastAnswerMicros : group.nowMicros()) - fromMicros);
    }

    /** The bytes that replicas have queued for each byte of the writes that succeeded. */
    double amplification() {
        return replicaBytes.values().stream().mapToLong(Long::longValue).sum() / payloadBytes();
    }

    static double millis(List<Long> micros, int percentile) {
        return micros.isEmpty()
                ? Double.NaN
                : micros.stream().sorted().toList().get(micros.size() * percentile / 100) / 1e3;
    }

    private static String spread(List<Long> micros) {
        return String.format(
                Locale.ROOT,
                "n %d p50 %.0f p90 %.0f p99 %.0f ms",
                micros.size(),
                millis(micros, 50),
                millis(micros, 90),
                millis(micros, 99));
    }

    @Override
    public String toString() {
        String load = pace.thinkMeanMicros() > 0
                ? "reads " + spread(readMicros)
                : String.format(
                        Locale.ROOT,
                        "%d in flight, %.2f Mbit/s, for each byte the replicas send %.2f and the client %.2f",
                        pace.envelopesInFlight(),
                        payloadMbit(),
                        amplification(),
                        clientBytes / payloadBytes());
        return group.deployment().geography() + ": writes " + spread(writeMicros) + " | " + load + " | failed "
                + failures() + " deposed " + deposed() + " batches "
                + group.progress().highestExecuted();
    }

    @Override
    public String name() {
        return "distant";
    }

    @Override
    public Session begin(Setting setting) {
        return this;
    }

    @Override
    public Model model() {
        return Model.NONE;
    }

    @Override
    public List<Mount> mounts() {
        return List.of(Mounts.of(Mount.FIRST_TAG, "none", state -> (command, context) -> Reply.DONE));
    }

    @Override
    public Actor actor(int client, RandomStream random) {
        return new Actor() {
            private int inFlight;
            private boolean isDone;

            @Override
            public List<RequestedOperation> next() {
                isDone = group.nowMicros() >= untilMicros;
                if (isDone || inFlight == pace.envelopesInFlight()) {
                    return List.of();
                }
                inFlight++;
                return List.of(operation);
            }

            @Override
            public Optional<RequestedOperation> question() {
                return pace.thinkMeanMicros() > 0 && random.below(3) == 0 ? Optional.of(operation) : Optional.empty();
            }

            @Override
            public void answered(List<Reply> replies) {
                inFlight--;
            }

            @Override
            public boolean isDone() {
                return isDone;
            }
        };
    }
}
