package org.kingcobra.workload.market;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.MacCoin;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Activity;
import org.kingcobra.workload.market.Participant.Place;

/** Payments, and escrows that are released, refunded or run out. */
final class PaymentActivity implements Activity {
    /** The only denomination, so that any coin pays for anything. */
    static final long VALUE = 1;

    private static final int COINS_EACH = 24;
    private static final int READINGS_MAX = 4;
    private static final int KINDS = 12;

    private final Place place;
    private final RandomStream random;
    private final MacClient purse;
    private final List<MacCoin> hand = new ArrayList<>();
    private final ArrayDeque<EscrowId> held = new ArrayDeque<>();
    private boolean isLooking;

    PaymentActivity(Place place, Client client, RandomStream random) {
        this.place = place;
        this.random = random;
        this.purse = new MacClient(client);
        place.expect(purse.settle());
    }

    /** The mint gives every client its first coins. */
    void mintOnce() {
        if (place.isFounder()) {
            place.all()
                    .forEach(one -> place.once(
                            "coins for " + one,
                            () -> purse.mint(VALUE, COINS_EACH, one).thenApply(answer -> answer.isDone())));
        }
    }

    @Override
    public void go() {
        mintOnce();
        if (place.isFounder()) {
            if (random.below(KINDS) < place.all().size()) { // as many as others retire
                place.expect(purse.mint(VALUE, 1, random.pick(place.all())));
            }
        }
        switch (random.below(KINDS)) {
            case 0, 1, 2 ->
                take().ifPresent(coin ->
                        place.expect(coin.move(receiver()).thenAccept(moves -> hand.addAll(moves.inHand()))));
            case 3 -> payTwice();
            case 4, 5, 6 -> take().ifPresent(this::hold);
            case 7, 8 -> Optional.ofNullable(held.poll()).ifPresent(escrow -> place.expect(purse.release(escrow)));
            case 9 ->
                Optional.ofNullable(place.mail(place.id()).escrows().poll())
                        .ifPresent(escrow -> place.expect(purse.refund(escrow)));
            case 10 -> take().ifPresent(coin -> place.expect(coin.retire()));
            default -> look();
        }
    }

    private ClientId receiver() {
        return place.other(random);
    }

    /** A coin to dispose of; while there is none, looks for some. */
    Optional<MacCoin> take() {
        if (hand.isEmpty()) {
            look();
            return Optional.empty();
        }
        return Optional.of(hand.remove(random.below(hand.size())));
    }

    private void look() {
        if (!isLooking) {
            isLooking = true;
            place.expect(purse.coins().thenAccept(coins -> {
                isLooking = false;
                hand.clear();
                coins.value().ifPresent(hand::addAll);
            }));
        }
    }

    /** Two coins in one command, for all or each for itself. */
    private void payTwice() {
        Optional<MacCoin> first = take();
        Optional<MacCoin> second = first.flatMap(any -> take());
        if (second.isPresent()) {
            var payment = purse.transaction().pay(first.get(), receiver()).pay(second.get(), receiver());
            place.expect((random.below(2) == 0 ? payment.submit() : payment.submitEach())
                    .thenAccept(moves -> hand.addAll(moves.inHand())));
        } else {
            first.ifPresent(hand::add);
        }
    }

    private void hold(MacCoin coin) {
        ClientId payee = receiver();
        long deadline = place.calendar().readingAfter(1 + random.below(READINGS_MAX));
        place.expect(purse.hold(List.of(coin), payee, deadline)
                .thenAccept(answer -> answer.value().ifPresent(escrow -> {
                    held.add(escrow);
                    place.mail(payee).escrows().add(escrow);
                })));
    }
}
