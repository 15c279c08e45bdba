package org.kingcobra.workload;

import static org.kingcobra.sim.check.InvariantId.FUSION_IS_SOUND;
import static org.kingcobra.sim.check.InvariantId.NO_FALSE_ACCUSATION;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.fusion.FusionResult.Fused;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.fusion.service.SensorRecord.Counts;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.ExecutorOutput;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.Violations;

/**
 * Checks {@code fusion-is-sound} and {@code no-false-accusation}. The invariant {@code fusion-is-sound}: a fused
 * interval lies within the hull of the honest readings, and contains the true value if no sensor was missing
 * (docs/explanation/fusion.md). The invariant {@code no-false-accusation}: no honest sensor is convicted, and a held
 * value is evidence once. The {@link ChannelOwnerService} must keep its channel, hear exactly its rounds in order, and get the
 * truth in each.
 */
final class SensorInvariants implements Check {
    private final FusionConfig config;
    private final int honest;
    private final Violations findings;
    private final BridgedSensors held = new BridgedSensors();
    private long checked;
    private final List<Long> depotRounds = new ArrayList<>();

    /** @param honest the number of honest sensors, which come first */
    SensorInvariants(FusionConfig config, int honest, Violations findings) {
        this.config = config;
        this.honest = honest;
        this.findings = findings;
    }

    @Override
    public void on(SimEvent event) {
        if (event instanceof Executed executed) {
            if (executed.sequence() <= checked) {
                return; // another replica has already executed this batch, with the same result
            }
            checked = executed.sequence();
            closedIn(executed, config.channel()).forEach(round -> judge(executed, round));
            accuracy(executed);
            judgeHeld(executed);
            judgeDepot(executed);
        }
    }

    private static List<ClosedRound> closedIn(Executed event, String channel) {
        String topic = NamedRequest.topic(ClosedRound.class, channel);
        return event.execution().leaves().stream()
                .filter(leaf -> leaf.topic().filter(topic::equals).isPresent())
                .map(leaf -> ExecutorOutput.event(leaf, ClosedRound.class).orElseThrow())
                .toList();
    }

    private void judgeHeld(Executed event) {
        List<ClosedRound> rounds = closedIn(event, BridgedSensors.CHANNEL);
        if (rounds.isEmpty()) {
            return;
        }
        rounds.forEach(round -> held.close(round.round()));
        FusionService service = event.executor().state().service(FusionService.class);
        List<Sensor> sensors = BridgedSensors.rules(config.owner()).sensors();
        for (int i = 0; i < sensors.size(); i++) {
            long compared = service.record(
                            BridgedSensors.CHANNEL, sensors.get(i).id())
                    .counts()
                    .compared();
            if (compared != held.comparisons(i)) {
                findings.add(
                        NO_FALSE_ACCUSATION,
                        event,
                        sensors.get(i).name() + " was compared " + compared + " times, but there was new evidence for "
                                + held.comparisons(i));
            }
        }
    }

    private void judgeDepot(Executed event) {
        for (ClosedRound round : closedIn(event, ChannelOwnerService.CHANNEL)) {
            depotRounds.add(round.round());
            if (round.value()
                    .filter(value -> value.estimate().compareTo(ChannelOwnerService.TRUTH) == 0)
                    .isEmpty()) {
                findings.add(FUSION_IS_SOUND, event, round + " lacks the value on which all honest sensors agree");
            }
            if (!round.watch().excluded().isEmpty() && !round.result().accused().isEmpty()) {
                findings.add(
                        FUSION_IS_SOUND,
                        event,
                        round + " was fused with the excluded sensor, or without an honest one");
            }
        }
        ChannelOwnerService owner = event.executor().state().service(ChannelOwnerService.class);
        int heard = Math.toIntExact(owner.heard());
        boolean isInOrder =
                heard == 0 || (heard <= depotRounds.size() && depotRounds.get(heard - 1) == owner.lastRound());
        boolean isWorkDue = event.executor().state().queueHeads().stream()
                .anyMatch(head -> head.owner().equals(ChannelOwnerService.MOUNT.name())
                        && head.dueMicros() <= event.executor().state().agreedTimeMicros());
        if (!isInOrder || (heard < depotRounds.size() && !isWorkDue)) {
            findings.add(
                    FUSION_IS_SOUND,
                    event,
                    "the owning service has heard " + heard + " rounds up to " + owner.lastRound()
                            + ", but its channel had " + depotRounds);
        }
        if (heard > 0
                && event.executor()
                        .state()
                        .service(FusionService.class)
                        .config(ChannelOwnerService.CHANNEL)
                        .isEmpty()) {
            findings.add(FUSION_IS_SOUND, event, "a client has deleted the service's channel");
        }
    }

    private void judge(Executed event, ClosedRound round) {
        if (!(round.result() instanceof Fused fused)) {
            return; // there were too few readings for a result
        }
        Interval hull = hull(round.round());
        if (!hull.contains(fused.bounds())) {
            findings.add(FUSION_IS_SOUND, event, round + " lies beyond " + hull + ", the hull of the honest readings");
        }
        boolean isComplete = fused.present() == config.rules().sensors().size();
        long truth = Measurand.truth(round.round());
        if (isComplete && !fused.bounds().contains(truth)) {
            findings.add(FUSION_IS_SOUND, event, round + " leaves out the truth, " + truth);
        }
    }

    private Interval hull(long round) {
        List<Interval> read = IntStream.range(0, honest)
                .mapToObj(sensor -> Measurand.read(sensor, round))
                .toList();
        return new Interval(
                read.stream().mapToLong(Interval::lo).min().orElseThrow(),
                read.stream().mapToLong(Interval::hi).max().orElseThrow());
    }

    private void accuracy(Executed event) {
        FusionService service = event.executor().state().service(FusionService.class);
        for (Sensor sensor : config.rules().sensors().subList(0, honest)) {
            Counts counts = service.record(config.channel(), sensor.id()).counts();
            if (counts.equivocations() + counts.alarms() > 0) {
                findings.add(NO_FALSE_ACCUSATION, event, sensor.name() + " is convicted, and was honest: " + counts);
            }
        }
    }
}
