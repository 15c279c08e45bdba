package org.kingcobra.workload;

import java.math.BigDecimal;
import java.util.List;
import java.util.stream.IntStream;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.Services;
import org.kingcobra.fusion.HalfWidth;
import org.kingcobra.fusion.service.AlarmRaised;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.ExcludeSensor;
import org.kingcobra.fusion.service.FusionRequests.IncludeSensor;
import org.kingcobra.fusion.service.FusionRequests.SetHalfWidth;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.fusion.service.SensorValue;

/**
 * An application's service that owns a channel with the same short name as that of {@link BridgedSensors}. It excludes
 * the sensor that an alarm names, and later includes it again under another half-width. The last sensor is faulty.
 */
final class ChannelOwnerService {
    record OpenDepot() implements Command<Done> {}

    static final Mount MOUNT = Services.mount(ChannelOwnerService::new);
    static final String CHANNEL = FusionService.fullName(MOUNT.name(), BridgedSensors.CHANNEL);
    static final BigDecimal TRUTH = BigDecimal.valueOf(4);

    private static final int ROUNDS_PER_COMMAND = 3;
    private static final int ROUNDS_PER_INCLUSION = 8;

    private final ServiceCell<Long> heard;
    private final ServiceCell<Long> lastRound;

    private ChannelOwnerService(Definition service) {
        heard = service.cell("heard", Long.class, 0L);
        lastRound = service.cell("last-round", Long.class, 0L);
        service.action(
                OpenDepot.class,
                (open, call) ->
                        call.call(new CreateChannel(BridgedSensors.CHANNEL, BridgedSensors.rules(call.client()))));
        service.on(
                AlarmRaised.class,
                (alarm, call) ->
                        alarm.sensors().forEach(sensor -> call.call(new ExcludeSensor(alarm.channel(), sensor))));
        service.on(ClosedRound.class, (round, call) -> {
            lastRound.set(round.round());
            if (heard.update(count -> count + 1) % ROUNDS_PER_INCLUSION == 0) {
                call.call(new IncludeSensor(round.channel(), BridgedSensors.name(BridgedSensors.FAULTY)));
                call.call(new SetHalfWidth(round.channel(), HalfWidth.parse("0.5+" + heard.get() % 10 + "%")));
            }
        });
    }

    /** How many rounds its listener has heard. */
    long heard() {
        return heard.get();
    }

    /** The round that its listener has heard last. */
    long lastRound() {
        return lastRound.get();
    }

    /** The bridge's command with this number, from 0. */
    static SubmitValues values(long command) {
        List<SensorValue> values = IntStream.range(0, ROUNDS_PER_COMMAND)
                .mapToObj(round -> SensorWorkload.ROUNDS.startOf(command * ROUNDS_PER_COMMAND + round))
                .flatMap(time -> IntStream.rangeClosed(0, BridgedSensors.FAULTY)
                        .mapToObj(sensor -> SensorValue.of(
                                        BridgedSensors.name(sensor),
                                        sensor == BridgedSensors.FAULTY ? BigDecimal.TEN : TRUTH)
                                .at(time)))
                .toList();
        return new SubmitValues(CHANNEL, values);
    }
}
