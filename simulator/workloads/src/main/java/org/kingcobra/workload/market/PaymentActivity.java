package org.kingcobra.workload.market;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.MacCoin;
import org.kingcobra.mac.Money;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Role;

/** Payments, and escrows that are released, refunded or run out. */
final class PaymentActivity extends Activity {
    /** The only denomination, so that any coin pays for anything. */
    static final long VALUE = 1;

    private static final int COINS_EACH = 36;
    private static final int READINGS_MAX = 4;
    private static final int KINDS = 12;

    private final MacClient wallet;
    private final List<MacCoin> hand = new ArrayList<>();
    private final ArrayDeque<EscrowId> held = new ArrayDeque<>();
    private boolean isQuerying;

    PaymentActivity(Role role, Client client, RandomStream random) {
        super(role, client, random);
        this.wallet = new MacClient(client);
        role.expect(wallet.settle());
    }

    /** The mint gives every client its first coins. */
    void mintOnce() {
        if (role.isFounder()) {
            role.all().forEach(one -> once("coins for " + one, () -> new Mint(VALUE, COINS_EACH, one)));
        }
    }

    @Override
    void go() {
        mintOnce();
        if (role.isFounder()) {
            if (random.below(KINDS) < role.all().size()) { // It mints as many coins as the others retire.
                send(new Mint(VALUE, 1, random.pick(role.all())));
            }
        }
        switch (random.below(KINDS)) {
            case 0, 1, 2 ->
                take().ifPresent(coin ->
                        role.expect(coin.move(receiver()).thenAccept(moves -> hand.addAll(moves.inHand()))));
            case 3 -> payTwice();
            case 4, 5, 6 -> take().ifPresent(this::hold);
            case 7, 8 -> Optional.ofNullable(held.poll()).ifPresent(escrow -> send(new Money.Release(escrow)));
            case 9 ->
                Optional.ofNullable(role.mail(role.id()).escrows().poll())
                        .ifPresent(escrow -> send(new Money.Refund(escrow)));
            case 10 -> take().ifPresent(coin -> role.expect(coin.retire()));
            default -> look();
        }
    }

    private ClientId receiver() {
        return role.other(random);
    }

    /** A coin to spend. If there is none, it queries the ledger for more. */
    Optional<MacCoin> take() {
        if (hand.isEmpty()) {
            look();
            return Optional.empty();
        }
        return Optional.of(hand.remove(random.below(hand.size())));
    }

    private void look() {
        if (!isQuerying) {
            isQuerying = true;
            role.expect(wallet.coins().thenAccept(coins -> {
                isQuerying = false;
                hand.clear();
                coins.value().ifPresent(hand::addAll);
            }));
        }
    }

    /** Moves two coins in one command, either atomically or independently. */
    private void payTwice() {
        Optional<MacCoin> first = take();
        Optional<MacCoin> second = first.flatMap(any -> take());
        if (second.isPresent()) {
            var payment = wallet.transaction().pay(first.get(), receiver()).pay(second.get(), receiver());
            role.expect((random.below(2) == 0 ? payment.submit() : payment.submitEach())
                    .thenAccept(moves -> hand.addAll(moves.inHand())));
        } else {
            first.ifPresent(hand::add);
        }
    }

    private void hold(MacCoin coin) {
        ClientId payee = receiver();
        long deadline = role.calendar().readingAfter(1 + random.below(READINGS_MAX));
        role.expect(wallet.hold(List.of(coin), payee, deadline)
                .thenAccept(answer -> answer.value().ifPresent(escrow -> {
                    held.add(escrow);
                    role.mail(payee).escrows().add(escrow);
                })));
    }
}
