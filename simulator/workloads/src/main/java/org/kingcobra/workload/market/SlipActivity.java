package org.kingcobra.workload.market;

import java.util.ArrayDeque;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.MacCoin;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.mac.Spend;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Role;

/**
 * Payment slips. Each step is separate, so that payer and receiver can crash between any two. A coin is made, and
 * the slip is signed, handed over and redeemed, perhaps late or twice. A cheat promises one coin
 * to everybody. It often spends that coin at once, because a coin that its next fee takes would prove nothing.
 * In some runs, an honest payer pays by amount while its slip is open.
 */
final class SlipActivity extends Activity {
    private static final int READINGS_MAX = 4;

    /** Busy victims must still be in time for some slips. */
    private static final int CHEAT_READINGS_MAX = 64;

    private final MacClient ledger;
    private final PaymentActivity paying;
    private final boolean paysByAmount;
    private final ArrayDeque<MacCoin> made = new ArrayDeque<>();
    private final ArrayDeque<PaymentSlip> signed = new ArrayDeque<>();

    SlipActivity(Role role, Client client, RandomStream random, PaymentActivity paying, boolean paysByAmount) {
        super(role, client, random);
        this.ledger = new MacClient(client).in(role.asset());
        this.paying = paying;
        this.paysByAmount = paysByAmount;
    }

    @Override
    void go() {
        ArrayDeque<PaymentSlip> received = role.mail(role.id()).slips();
        if (!signed.isEmpty()) {
            handOver(signed.remove());
        } else if (!made.isEmpty()) {
            signed.add(sign(made.remove()));
            if (paysByAmount) {
                paying.sweep();
            }
        } else if (!received.isEmpty() && random.below(2) == 0) {
            bring(received.remove());
        } else if (role.isCheat()) {
            paying.take().ifPresent(this::promiseToAll);
        } else {
            makeCoin();
        }
    }

    private long deadlineMicros() {
        return role.calendar().readingAfter(1 + random.below(READINGS_MAX));
    }

    private void makeCoin() {
        role.expect(ledger.coin(PaymentActivity.VALUE)
                .thenAccept(answer -> answer.value()
                        .filter(coin -> role.outbox().assign(coin, Outbox.Use.SLIP))
                        .ifPresent(made::add)));
    }

    /** The receiver is another participant, or the payer itself, which then gets the coin back. */
    private PaymentSlip sign(MacCoin coin) {
        return coin.promise(random.below(4) == 0 ? role.id() : role.other(random), role.signer(), deadlineMicros());
    }

    private void handOver(PaymentSlip slip) {
        role.mail(slip.receiver()).slips().add(slip);
    }

    private void bring(PaymentSlip slip) {
        role.expect(ledger.redeem(slip));
        if (random.below(4) == 0) {
            handOver(slip); // the slip will be redeemed again
        }
    }

    private void promiseToAll(MacCoin coin) {
        long deadline = role.calendar().readingAfter(1 + random.below(CHEAT_READINGS_MAX));
        if (random.below(2) == 0) {
            role.expect(coin.move(role.other(random)));
        }
        for (ClientId receiver : role.all()) {
            if (!receiver.equals(role.id())) {
                Spend spend = new Spend(coin.id(), coin.hop(), receiver);
                handOver(PaymentSlip.sign(role.group(), role.signer(), spend, deadline));
            }
        }
    }
}
