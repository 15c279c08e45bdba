package org.kingcobra.fusion.service;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.kingcobra.fusion.Drift;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.FusionParameters;
import org.kingcobra.fusion.FusionResult.Outcome;
import org.kingcobra.fusion.FusionWorkspace;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.service.ClosedRound.Watch;
import org.kingcobra.fusion.service.FusionState.KeptReading;
import org.kingcobra.fusion.service.SensorEvidence.AccusationKind;
import org.kingcobra.fusion.service.SensorRecord.Counts;

/**
 * Updates each sensor's statistical scores when rounds close. Only the test of {@link ContractScore} raises alarms.
 *
 * <p>A sensor is compared with all sensors that reported, including alarmed ones. A point can be the true value (it
 * <i>qualifies</i>) if at most tau of their intervals exclude it. This holds regardless of which sensors are missing. A
 * channel's owner therefore cannot frame a sensor by closing a round early, or by setting limits that honest sensors
 * cannot meet.
 *
 * <p>If no point qualifies, more than tau sensors are wrong, but it is unknown which. Such a round changes no score.
 *
 * <p>A bridge, such as the MQTT bridge, may repeat a device's last measurement in later rounds. Each measurement is
 * compared at most once and then counts as missing, so one error is not scored repeatedly. Sensors that report at
 * different times are compared once more than 2 tau of them have a new measurement.
 */
final class SensorStatistics {
    private static final long PERMILLE = 1_000;

    private final FusionState state;
    private final Channel channel;
    private final List<SensorRecord> records;
    private final List<Map.Entry<Integer, ContractEvidence>> accused = new ArrayList<>();
    private List<String> newlyAlarmed = List.of();

    SensorStatistics(FusionState state, Channel channel, List<SensorRecord> before) {
        this.state = state;
        this.channel = channel;
        this.records = new ArrayList<>(before);
    }

    Channel channel() {
        return channel;
    }

    /** The record of each sensor after the rounds that were observed. */
    List<SensorRecord> records() {
        return Collections.unmodifiableList(records);
    }

    /** Advances every included sensor of the channel by one round. The readings are theirs. */
    Watch observe(long round, Map<Integer, KeptReading> readings) {
        List<Integer> silent = new ArrayList<>();
        for (int sensor = 0; sensor < records.size(); sensor++) {
            KeptReading reading = readings.get(sensor);
            boolean isSilent = !channel.isExcluded(sensor) && (reading == null || !reading.counts());
            records.set(sensor, records.get(sensor).afterRound(isSilent));
            if (isSilent) {
                add(sensor, reading == null ? Counts.OMITTED : Counts.REFUSED);
                silent.add(sensor);
            }
        }
        Outcome agreement = fuseReported(readings.values());
        List<KeptReading> fresh =
                readings.values().stream().filter(this::isNewEvidence).toList();
        SortedMap<Integer, ContractEvidence> raised = new TreeMap<>();
        if ((fresh.size() == readings.size() ? agreement : fuseReported(fresh)) == Outcome.FUSED) {
            int reported = reported(fresh);
            advanceDrift(fresh.stream().filter(KeptReading::counts).toList());
            for (KeptReading reading : fresh) {
                if (Interval.check(reading.lo(), reading.hi()) == Interval.Status.LEGAL && compare(reading)) {
                    raised.put(reading.sensor(), evidence(reading, round, reported));
                }
            }
        }
        newlyAlarmed = raised.keySet().stream()
                .map(sensor -> channel.config().sensor(sensor).name())
                .toList();
        List<Integer> alarmed = matching(record -> record.contract().isAlarmed());
        boolean isTauExceeded = alarmed.size() > channel.tau();
        if (!isTauExceeded) {
            raised.forEach((sensor, evidence) -> accused.add(Map.entry(sensor, evidence)));
        }
        return new Watch(
                matching(record -> record.drift().isDrifting()),
                alarmed,
                silent,
                channel.excluded(),
                isTauExceeded || agreement == Outcome.NO_QUORUM,
                channel.isDetectionOff(reported(readings.values())));
    }

    /**
     * The names of the sensors whose alarms began in the last observed round. The owner learns of them even while more than tau
     * are alarmed, because old alarms of repaired sensors would otherwise hide a broken one.
     */
    List<String> newlyAlarmed() {
        return newlyAlarmed;
    }

    private void advanceDrift(List<KeptReading> peers) {
        List<Drift> next = Drift.next(
                peers.stream().map(peer -> records.get(peer.sensor()).drift()).toList(),
                peers.stream().map(peer -> new Interval(peer.lo(), peer.hi())).toList());
        for (int i = 0; i < peers.size(); i++) {
            int sensor = peers.get(i).sensor();
            records.set(sensor, records.get(sensor).with(next.get(i)));
        }
    }

    private boolean isNewEvidence(KeptReading reading) {
        return reading.measuredMillis().isEmpty()
                || !reading.measurement().equals(records.get(reading.sensor()).lastCompared());
    }

    private static int reported(Collection<KeptReading> readings) {
        return (int) readings.stream().filter(KeptReading::counts).count();
    }

    /** Fuses the reported readings into the scratch. They are too few unless there are more than 2 tau. */
    private Outcome fuseReported(Collection<KeptReading> readings) {
        int reported = reported(readings);
        int tau = channel.tau();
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
        return state.scratch()
                .fuse(new FusionParameters(reported, tau), lows, highs, reported, Estimator.BOUNDS_MIDPOINT);
    }

    /** Compares a reading with the regions in the scratch. Returns whether that raises an alarm. */
    private boolean compare(KeptReading kept) {
        int sensor = kept.sensor();
        Interval reading = new Interval(kept.lo(), kept.hi());
        SensorRecord before = records.get(sensor);
        FusionWorkspace scratch = state.scratch();
        Interval others = new Interval(scratch.boundLo(), scratch.boundHi());
        boolean isBroken = scratch.isDisjointFromRegions(reading.lo(), reading.hi());
        ContractScore contract = before.contract().next(isBroken);
        records.set(
                sensor,
                new SensorRecord(before.counts(), contract, before.drift(), kept.measurement(), before.silentRounds())
                        .plus(Counts.compared(isBroken, information(others, reading))));
        boolean isRaised = contract.isAlarmed() && !before.contract().isAlarmed();
        if (isRaised) {
            add(sensor, Counts.ALARMED);
        }
        return isRaised;
    }

    private ContractEvidence evidence(KeptReading reading, long round, int reported) {
        FusionWorkspace scratch = state.scratch();
        return new ContractEvidence(
                channel.name(),
                round,
                new Interval(reading.lo(), reading.hi()),
                new Interval(scratch.boundLo(), scratch.boundHi()),
                reported,
                channel.tau(),
                records.get(reading.sensor()).contract().score());
    }

    private static long information(Interval bounds, Interval reading) {
        return bounds.width() >= reading.width() ? PERMILLE : scaled(bounds.width(), reading.width());
    }

    /** In thousandths, towards 0, for {@code part < whole}; a whole near the limit of longs loses its last digits. */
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

    /** Stores the records, and returns an accusation for each alarm that was raised. */
    List<SensorAccused> store() {
        for (int sensor = 0; sensor < records.size(); sensor++) {
            state.book.setRecord(channel.key(sensor), records.get(sensor));
        }
        List<SensorAccused> accusations = new ArrayList<>();
        for (Map.Entry<Integer, ContractEvidence> alarm : accused) {
            ContractEvidence evidence = alarm.getValue();
            accusations.add(state.book.accuse(
                    channel,
                    channel.key(alarm.getKey()),
                    new SensorEvidence(AccusationKind.BROKEN_CONTRACT, evidence.round(), evidence.encode())));
        }
        return accusations;
    }
}
