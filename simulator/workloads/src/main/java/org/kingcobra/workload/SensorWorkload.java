package org.kingcobra.workload;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;
import org.kingcobra.fusion.service.ChannelRules.ReadingLimits;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.SimpleSession;
import org.kingcobra.sim.workload.Workload;

/** Sensors of one quantity. The last ones are faulty in random ways, and they are as many as the channel tolerates. */
public final class SensorWorkload implements Workload {
    private static final String CHANNEL = "room";
    /** The range extends beyond the legal readings, so that some false readings are illegal. */
    private static final long REACH = 2 * Measurand.RANGE;

    /** The first hundred rounds take readings at once. They fall due within a long run. */
    static final CloseRule ROUNDS = new CloseRule(Duration.ofMillis(50), Duration.ofSeconds(7));

    @Override
    public String name() {
        return "sensors";
    }

    @Override
    public Session begin(Setting setting) {
        List<ClientId> sensors =
                setting.clients().isEmpty() ? setting.genesis().replicas().subList(0, 1) : setting.clients();
        FusionConfig config = FusionConfig.first(CHANNEL, sensors.get(0), rules(sensors));
        int honest = sensors.size() - config.rules().tau();
        return new SimpleSession(
                List.of(FusionService.MOUNT, ChannelOwnerService.MOUNT),
                (client, random) -> new SensorActor(client, sensors, setting.size(), random, config, client >= honest),
                Model.NONE,
                (findings, order) -> List.of(new SensorInvariants(config, honest, findings)));
    }

    /** Uses the largest tau that this number of sensors allows. */
    static ChannelRules rules(List<ClientId> ids) {
        List<Sensor> sensors = IntStream.range(0, ids.size())
                .mapToObj(index -> new Sensor(ids.get(index), "sensor-" + index))
                .toList();
        return new ChannelRules(
                new ChannelRules.Unit("celsius", 1),
                sensors,
                (ids.size() - 1) / 2,
                new ReadingLimits(-REACH, REACH, 0, Measurand.WIDTH_MAX),
                Estimator.BI_MIDPOINT,
                ROUNDS,
                1);
    }
}
