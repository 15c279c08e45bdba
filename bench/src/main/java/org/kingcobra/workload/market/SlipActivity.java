package org.kingcobra.workload.market;

import java.util.ArrayDeque;
import java.util.List;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.BlankSlip;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.MacCoin;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.mac.Spend;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Activity;
import org.kingcobra.workload.market.Participant.Place;

/**
 * Payment slips. Each step is one of its own, so that payer and receiver crash between any two: coins are set aside, the slip is signed,
 * handed over, and brought to the ledger, perhaps late or twice. A cheat sets nothing aside and promises one coin to everybody.
 */
final class SlipActivity implements Activity {
    private static final int READINGS_MAX = 4;

    private final Place place;
    private final RandomStream random;
    private final MacClient purse;
    private final PaymentActivity paying;
    private final ArrayDeque<BlankSlip> blank = new ArrayDeque<>();
    private final ArrayDeque<PaymentSlip> signed = new ArrayDeque<>();

    SlipActivity(Place place, Client client, RandomStream random, PaymentActivity paying) {
        this.place = place;
        this.random = random;
        this.purse = new MacClient(client);
        this.paying = paying;
    }

    @Override
    public void go() {
        ArrayDeque<PaymentSlip> received = place.mail(place.id()).slips();
        if (!signed.isEmpty()) {
            handOver(signed.remove());
        } else if (!blank.isEmpty()) {
            signed.add(sign(blank.remove()));
        } else if (!received.isEmpty() && random.below(2) == 0) {
            bring(received.remove());
        } else {
            paying.take().ifPresent(place.isCheat() ? this::promiseToAll : this::setAside);
        }
    }

    private long deadlineMicros() {
        return place.calendar().readingAfter(1 + random.below(READINGS_MAX));
    }

    private void setAside(MacCoin coin) {
        place.expect(purse.setAside(List.of(coin), deadlineMicros())
                .thenAccept(answer -> answer.value().ifPresent(blank::add)));
    }

    /** To somebody else, or to oneself to have the coins back. */
    private PaymentSlip sign(BlankSlip slip) {
        return slip.payTo(random.below(4) == 0 ? place.id() : place.other(random), place.signer());
    }

    private void handOver(PaymentSlip slip) {
        place.mail(slip.receiver()).slips().add(slip);
    }

    private void bring(PaymentSlip slip) {
        place.expect(purse.redeem(slip));
        if (random.below(4) == 0) {
            handOver(slip); // to be brought again
        }
    }

    private void promiseToAll(MacCoin coin) {
        long deadline = deadlineMicros();
        for (ClientId receiver : place.all()) {
            if (!receiver.equals(place.id())) {
                List<Spend> spends = List.of(new Spend(coin.id(), coin.hop(), receiver));
                handOver(PaymentSlip.sign(place.group(), place.signer(), 0, spends, deadline));
            }
        }
    }
}
