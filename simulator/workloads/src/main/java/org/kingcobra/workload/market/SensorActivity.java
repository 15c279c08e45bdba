package org.kingcobra.workload.market;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.ReadingLimits;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.GetChannel;
import org.kingcobra.fusion.service.FusionRequests.ReconfigureChannel;
import org.kingcobra.fusion.service.FusionRequests.SubmitReadings;
import org.kingcobra.fusion.service.FusionStatus;
import org.kingcobra.fusion.service.Reading;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Role;
import org.kingcobra.workload.market.ReadingActivity.Standing;

/** Sensors of one quantity, whose owner changes the rules while readings are on their way. */
final class SensorActivity extends Activity {
    static final String CHANNEL = "room";
    private static final long RANGE = 10_000;
    private static final int WIDTH_MAX = 100;

    private final ArrayDeque<Standing> standing;
    private Optional<FusionConfig> config = Optional.empty();
    /** The last round that this run of the program has measured. */
    private long measured;

    /** @param standing receives the readings that the group has ordered */
    SensorActivity(Role role, Client client, RandomStream random, ArrayDeque<Standing> standing) {
        super(role, client, random);
        this.standing = standing;
    }

    @Override
    void go() {
        if (role.isFounder()) {
            once("channel", () -> new CreateChannel(CHANNEL, rules()));
        }
        if (config.isEmpty() || random.below(8) == 0) {
            role.expect(client.submit(new GetChannel(CHANNEL)).thenAccept(answer -> config = answer.value()));
        } else if (role.isFounder() && random.below(6) == 0) {
            role.expect(client.submit(new ReconfigureChannel(CHANNEL, rules()))
                    .thenAccept(answer -> config = answer.value()));
        } else if (role.calendar().round() > measured) {
            measured = role.calendar().round();
            submit(config.get(), read(measured));
        }
    }

    private void submit(FusionConfig rules, Reading reading) {
        role.expect(client.submit(new SubmitReadings(rules, List.of(reading))).thenAccept(answer -> {
            if (answer.value().equals(Optional.of(List.of(FusionStatus.ACCEPTED)))) {
                standing.add(new Standing(rules, reading));
            }
        }));
    }

    /** The limits differ each time. Honest readings keep only to the widest. */
    private ChannelRules rules() {
        List<Sensor> sensors = new ArrayList<>();
        for (int i = 0; i < role.all().size(); i++) {
            sensors.add(new Sensor(role.all().get(i), "sensor-" + i));
        }
        return new ChannelRules(
                new ChannelRules.Unit("celsius", 1),
                sensors,
                (sensors.size() - 1) / 2,
                new ReadingLimits(-RANGE, RANGE, 0, WIDTH_MAX / (1 + random.below(3))),
                random.pick(Estimator.class),
                role.calendar().rounds(),
                1);
    }

    /** A reading as wide as the known rules allow. A second reading is never the same. */
    private Reading read(long round) {
        int width = (int) config.orElseThrow().rules().limits().maxWidth();
        long lo = truth(round) - random.below(width + 1);
        return new Reading(round, lo, lo + width);
    }

    static long truth(long round) {
        return Math.floorMod(round * 377, RANGE / 2);
    }
}
