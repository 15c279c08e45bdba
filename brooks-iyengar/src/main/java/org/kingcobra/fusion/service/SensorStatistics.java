package org.kingcobra.fusion.service;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.fusion.ContractSprt;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.FusionParameters;
import org.kingcobra.fusion.FusionResult.Outcome;
import org.kingcobra.fusion.FusionScratch;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.service.ClosedRound.Watch;
import org.kingcobra.fusion.service.FusionState.KeptReading;
import org.kingcobra.fusion.service.SensorRecord.Counts;

/**
 * What the rounds that one command closes say about the sensors of their channel. Only the contract test accuses.
 *
 * <p>A sensor is compared with those who reported, not with all: a point counts for the others if at most tau of the readings that came
 * exclude it. So the accusation is sound whichever sensors are missing. An owner cannot bring it about by closing a round early, or
 * by setting limits that honest sensors cannot keep.
 *
 * <p>A round on which those who reported do not agree proves that more than tau sensors are off. Then nothing speaks against any of them,
 * and the tests start anew after {@link #DOUBT_ROUNDS} rounds without such a proof.
 */
final class SensorStatistics {
    /** As many as an honest sensor needs to be acquitted. */
    static final int DOUBT_ROUNDS = 45;

    private static final long PERMILLE = 1_000;

    private final FusionState state;
    private final EvidenceBook book;
    private final Channel channel;
    private final FusionScratch scratch;
    private final List<SensorRecord> records = new ArrayList<>();
    private final SortedMap<Integer, ContractEvidence> accused = new TreeMap<>();
    private long doubt;

    SensorStatistics(FusionState state, Channel channel) {
        this.state = state;
        this.doubt = state.doubts.getOrDefault(channel.name(), 0L);
        this.book = state.book;
        this.channel = channel;
        this.scratch = state.scratch;
        for (int sensor = 0; sensor < channel.sensorCount(); sensor++) {
            records.add(book.record(channel.key(sensor)));
        }
    }

    /** Advances every sensor of the channel by one round. */
    Watch observe(long round, Map<Integer, KeptReading> readings) {
        int reported =
                (int) readings.values().stream().filter(KeptReading::counts).count();
        Outcome agreement = fuseReported(reported, readings.values());
        if (agreement == Outcome.NO_QUORUM) {
            doubt = DOUBT_ROUNDS;
            accused.clear();
            records.replaceAll(SensorRecord::untested);
        } else if (agreement == Outcome.FUSED && doubt > 0) {
            doubt--;
        }
        for (int sensor = 0; sensor < records.size(); sensor++) {
            KeptReading reading = readings.get(sensor);
            if (reading == null) {
                add(sensor, Counts.OMITTED);
                continue;
            }
            if (!reading.counts()) {
                add(sensor, Counts.REFUSED);
            }
            if (agreement == Outcome.FUSED && Interval.check(reading.lo(), reading.hi()) == Interval.Status.LEGAL) {
                compare(sensor, round, new Interval(reading.lo(), reading.hi()), reported);
            }
        }
        List<Integer> breaking = matching(record -> record.contract().hasConvicted());
        boolean tooMany = breaking.size() > channel.rules().tau();
        if (tooMany) {
            accused.clear();
        }
        return new Watch(matching(record -> record.drift().isDrifting()), breaking, tooMany || doubt > 0);
    }

    /** Leaves in the scratch what those who reported agree on; too few if tau is no less than half of them. */
    private Outcome fuseReported(int reported, Collection<KeptReading> readings) {
        int tau = channel.rules().tau();
        if (FusionParameters.check(reported, tau) != FusionParameters.Status.LEGAL) {
            return Outcome.TOO_FEW_READINGS;
        }
        long[] lows = new long[reported];
        long[] highs = new long[reported];
        int next = 0;
        for (KeptReading reading : readings) {
            if (reading.counts()) {
                lows[next] = reading.lo();
                highs[next] = reading.hi();
                next++;
            }
        }
        return scratch.fuse(new FusionParameters(reported, tau), lows, highs, reported, Estimator.BOUNDS_MIDPOINT);
    }

    private void compare(int sensor, long round, Interval reading, int reported) {
        SensorRecord before = records.get(sensor);
        Interval others = new Interval(scratch.boundLo(), scratch.boundHi());
        boolean isBroken = scratch.isDisjointFromRegions(reading.lo(), reading.hi());
        ContractSprt contract =
                doubt > 0 ? before.contract() : before.contract().next(isBroken);
        // the fault-tolerant interval moves no further than honest readings do; the published estimate can be dragged
        Interval middle = new Interval(scratch.faultTolerantLo(), scratch.faultTolerantHi());
        records.set(
                sensor,
                new SensorRecord(before.counts(), contract, before.drift().next(reading, middle))
                        .plus(Counts.compared(isBroken, information(others, reading))));
        if (contract.isConvicting()) {
            accused.put(
                    sensor,
                    new ContractEvidence(
                            channel.name(),
                            round,
                            reading,
                            others,
                            reported,
                            channel.rules().tau(),
                            contract.logRatioMicros()));
            if (!before.contract().isConvicting()) {
                add(sensor, Counts.CONVICTED);
            }
        }
    }

    private static long information(Interval bounds, Interval reading) {
        return bounds.width() >= reading.width() ? PERMILLE : scaled(bounds.width(), reading.width());
    }

    /** In thousandths, towards 0, for part < whole; a whole near the limit of longs loses its last digits. */
    private static long scaled(long part, long whole) {
        return whole <= Long.MAX_VALUE / PERMILLE ? part * PERMILLE / whole : part / (whole / PERMILLE);
    }

    private void add(int sensor, Counts more) {
        records.set(sensor, records.get(sensor).plus(more));
    }

    private List<Integer> matching(Predicate<SensorRecord> condition) {
        return IntStream.range(0, records.size())
                .filter(sensor -> condition.test(records.get(sensor)))
                .boxed()
                .toList();
    }

    /** Keeps what was found, and accuses: each sensor once, of the last round that convicts it. */
    void end(Invocation call) {
        if (doubt > 0) {
            state.doubts.put(channel.name(), doubt);
        } else {
            state.doubts.remove(channel.name());
        }
        for (int sensor = 0; sensor < records.size(); sensor++) {
            book.setRecord(channel.key(sensor), records.get(sensor));
        }
        accused.forEach((sensor, evidence) -> book.accuse(
                channel.key(sensor), AccusationKind.BROKEN_CONTRACT, evidence.round(), evidence.encode(), call));
    }
}
