package org.kingcobra.demo;

import static org.kingcobra.demo.Scene.await;

import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bft.Answer;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.MacCoin;
import org.kingcobra.mac.Moves;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.mac.Redeemed;
import org.kingcobra.mac.Spend;

/** The mint issues coins, one is given away, and a buyer promises one to two sellers. */
final class MoneyAct {
    static final long DENOMINATION = 10;
    private static final int COINS_EACH = 20;
    private static final long SLIPS_HOLD_MICROS = 3_600 * Scene.SECOND_MICROS;

    private MoneyAct() {}

    static void play(Scene scene) {
        List<String> holders = new ArrayList<>(Cast.buyers());
        holders.addAll(Cast.sellers());
        MacClient mint = new MacClient(scene.client(Cast.MINT));
        for (String holder : holders) {
            await(mint.mint(DENOMINATION, COINS_EACH, scene.company().id(holder)));
        }
        scene.story()
                .tell(
                        "mint      issues %d coins of %d to each of %d participants",
                        COINS_EACH, DENOMINATION, holders.size());
        for (String buyer : Cast.buyers()) {
            if (scene.cast().does(buyer, Cast.Lie.BUYER_SPENDS_TWICE)) {
                spendTwice(scene, buyer, Cast.sellers().subList(0, 2));
            } else {
                payOnce(scene, buyer);
            }
        }
    }

    private static void payOnce(Scene scene, String buyer) {
        MacCoin coin =
                await(new MacClient(scene.client(buyer)).coins()).orThrow().get(0);
        String receiver = Cast.sellers().get(0);
        Moves moves = await(coin.move(scene.company().id(receiver)));
        scene.story()
                .tell(
                        "%-9s moves %s to %s: %s",
                        buyer, coin.id(), receiver, moves.statuses().get(0));
    }

    /** Both receivers get a payment slip for the same coin: the first to bring it has the coin, the other has the proof. */
    static void spendTwice(Scene scene, String payer, List<String> receivers) {
        MacCoin coin =
                await(new MacClient(scene.client(payer)).coins()).orThrow().get(0);
        long deadlineMicros = scene.clock().getAsLong() + SLIPS_HOLD_MICROS;
        List<PaymentSlip> slips = receivers.stream()
                .map(receiver -> PaymentSlip.sign(
                        scene.company().genesis().groupId(),
                        scene.company().identity(payer),
                        0,
                        List.of(new Spend(coin.id(), coin.hop(), scene.company().id(receiver))),
                        deadlineMicros))
                .toList();
        for (String receiver : receivers) {
            scene.story().tell("%-9s hands %s a payment slip for %s", payer, receiver, coin.id());
        }
        for (int i = 0; i < receivers.size(); i++) {
            MacClient receiver = new MacClient(scene.client(receivers.get(i)));
            Answer<Redeemed> answer = await(receiver.redeem(slips.get(i)));
            String status =
                    answer.value().filter(redeemed -> !redeemed.isPaid()).isPresent()
                            ? "DOUBLE_SPEND"
                            : answer.status().name();
            scene.story().tell("%-9s brings the slip to the ledger: %s", receivers.get(i), status);
        }
    }
}
