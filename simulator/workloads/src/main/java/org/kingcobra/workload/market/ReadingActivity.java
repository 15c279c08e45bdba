package org.kingcobra.workload.market;

import java.util.ArrayDeque;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.fusion.service.FusionClient;
import org.kingcobra.fusion.service.FusionConfig;
import org.kingcobra.fusion.service.FusionRequests.ShowReading;
import org.kingcobra.fusion.service.Reading;
import org.kingcobra.fusion.service.SignedReading;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Role;

/** Readings that a sensor signs to one receiver, which compares them with the order. A cheat signs another value. */
final class ReadingActivity extends Activity {
    /** A reading that the group has ordered. */
    record Standing(FusionConfig config, Reading reading) {}

    private final ArrayDeque<Standing> standing;

    /** @param standing receives this sensor's readings when the group has ordered them */
    ReadingActivity(Role role, Client client, RandomStream random, ArrayDeque<Standing> standing) {
        super(role, client, random);
        this.standing = standing;
    }

    @Override
    void go() {
        if (random.below(2) == 0) {
            Optional.ofNullable(standing.poll()).ifPresent(this::tell);
        } else {
            Optional.ofNullable(role.mail(role.id()).readings().poll())
                    .ifPresent(reading -> send(new ShowReading(reading)));
        }
    }

    private void tell(Standing said) {
        var receiver = role.other(random);
        Reading reading = said.reading();
        if (role.isCheat()) {
            Reading other = new Reading(reading.round(), reading.lo() - 1, reading.hi() - 1);
            role.mail(receiver)
                    .readings()
                    .add(SignedReading.of(role.signer(), role.group(), receiver, said.config(), other));
        } else {
            role.expect(new FusionClient(client)
                    .sign(role.signer(), role.group(), receiver, said.config(), reading)
                    .thenAccept(answer -> answer.value()
                            .ifPresent(signed -> role.mail(receiver).readings().add(signed))));
        }
    }
}
