package org.kingcobra.workload.market;

import java.util.ArrayDeque;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.fusion.service.FusionClient;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.Reading;
import org.kingcobra.fusion.service.SignedReading;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Activity;
import org.kingcobra.workload.market.Participant.Place;

/** Readings that a sensor signs to one receiver, who compares them with the order. A cheat signs another value. */
final class ReadingActivity implements Activity {
    /** A reading that stands in the order. */
    record Standing(FusionConfig config, Reading reading) {}

    private final Place place;
    private final RandomStream random;
    private final FusionClient client;
    private final ArrayDeque<Standing> standing;

    /** @param standing readings of this sensor to which the order has agreed, as they come */
    ReadingActivity(Place place, Client client, RandomStream random, ArrayDeque<Standing> standing) {
        this.place = place;
        this.random = random;
        this.client = new FusionClient(client);
        this.standing = standing;
    }

    @Override
    public void go() {
        if (random.below(2) == 0) {
            Optional.ofNullable(standing.poll()).ifPresent(this::tell);
        } else {
            Optional.ofNullable(place.mail(place.id()).readings().poll())
                    .ifPresent(reading -> place.expect(client.show(reading)));
        }
    }

    private void tell(Standing said) {
        var receiver = place.other(random);
        Reading reading = said.reading();
        if (place.isCheat()) {
            Reading other = new Reading(reading.round(), reading.lo() - 1, reading.hi() - 1);
            place.mail(receiver)
                    .readings()
                    .add(SignedReading.of(place.signer(), place.group(), receiver, said.config(), other));
        } else {
            place.expect(client.sign(place.signer(), place.group(), receiver, said.config(), reading)
                    .thenAccept(answer -> answer.value()
                            .ifPresent(signed -> place.mail(receiver).readings().add(signed))));
        }
    }
}
