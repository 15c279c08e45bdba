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
import org.kingcobra.workload.market.Participant.Role;

/**
 * Payment slips. Each step is separate, so that payer and receiver can crash between any two. Coins are reserved, and
 * the slip is signed, handed over and redeemed, perhaps late or twice. A cheat reserves nothing and promises one coin
 * to everybody.
 */
final class SlipActivity extends Activity {
    private static final int READINGS_MAX = 4;

    private final MacClient wallet;
    private final PaymentActivity paying;
    private final ArrayDeque<BlankSlip> blank = new ArrayDeque<>();
    private final ArrayDeque<PaymentSlip> signed = new ArrayDeque<>();

    SlipActivity(Role role, Client client, RandomStream random, PaymentActivity paying) {
        super(role, client, random);
        this.wallet = new MacClient(client);
        this.paying = paying;
    }

    @Override
    void go() {
        ArrayDeque<PaymentSlip> received = role.mail(role.id()).slips();
        if (!signed.isEmpty()) {
            handOver(signed.remove());
        } else if (!blank.isEmpty()) {
            signed.add(sign(blank.remove()));
        } else if (!received.isEmpty() && random.below(2) == 0) {
            bring(received.remove());
        } else {
            paying.take().ifPresent(role.isCheat() ? this::promiseToAll : this::reserve);
        }
    }

    private long deadlineMicros() {
        return role.calendar().readingAfter(1 + random.below(READINGS_MAX));
    }

    private void reserve(MacCoin coin) {
        role.expect(wallet.reserve(List.of(coin), deadlineMicros())
                .thenAccept(answer -> answer.value().ifPresent(blank::add)));
    }

    /** The receiver is another participant, or the payer itself, which then gets the coins back. */
    private PaymentSlip sign(BlankSlip slip) {
        return slip.payTo(random.below(4) == 0 ? role.id() : role.other(random), role.signer());
    }

    private void handOver(PaymentSlip slip) {
        role.mail(slip.receiver()).slips().add(slip);
    }

    private void bring(PaymentSlip slip) {
        role.expect(wallet.redeem(slip));
        if (random.below(4) == 0) {
            handOver(slip); // the slip will be redeemed again
        }
    }

    private void promiseToAll(MacCoin coin) {
        long deadline = deadlineMicros();
        for (ClientId receiver : role.all()) {
            if (!receiver.equals(role.id())) {
                List<Spend> spends = List.of(new Spend(coin.id(), coin.hop(), receiver));
                handOver(PaymentSlip.sign(role.group(), role.signer(), 0, spends, deadline));
            }
        }
    }
}
