package org.kingcobra.workload.market;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Transfer;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.MacCoin;
import org.kingcobra.mac.MacTransaction;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MarketService;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Role;

/** Payments, and escrows that are released, refunded or run out. */
final class PaymentActivity extends Activity {
    /** The value of each minted coin, and the price of everything. */
    static final long VALUE = 1;

    private static final int READINGS_MAX = 4;
    private static final int KINDS = 12;

    private final MacClient ledger;
    private final List<MacCoin> hand = new ArrayList<>();
    private final ArrayDeque<EscrowId> held = new ArrayDeque<>();
    private boolean isQuerying;

    PaymentActivity(Role role, Client client, RandomStream random) {
        super(role, client, random);
        this.ledger = new MacClient(client).in(role.asset());
        role.outbox().retry(client, Transfer.class).forEach(role::expect);
    }

    /** The mint gives every client its first coins. In a further asset, each also gets money of the first one, which must never move. */
    void mintOnce() {
        if (!role.isFounder()) {
            return;
        }
        if (!role.asset().equals(Asset.FIRST)) {
            once("asset", () -> new DefineAsset(role.asset(), role.id()));
            once("grant", () -> new Money.Grant(MarketService.TAG, true).in(role.asset()));
            role.all().forEach(one -> once("decoy for " + one, () -> new MintAmount(Ledger.COINS_MAX, one)));
        }
        role.all()
                .forEach(one ->
                        once("coins for " + one, () -> new Mint(VALUE, Ledger.COINS_MAX, one).in(role.asset())));
    }

    @Override
    void go() {
        mintOnce();
        if (role.isFounder()) {
            if (random.below(KINDS) < role.all().size()) { // It mints as many coins as the others retire.
                send(new Mint(VALUE, 1, random.pick(role.all())).in(role.asset()));
            }
        }
        switch (random.below(KINDS)) {
            case 0, 1, 2 -> take().ifPresent(coin -> pay(ledger.transaction().pay(coin, receiver())));
            case 3 -> payTwice();
            case 4, 5, 6 -> hold();
            case 7, 8 -> Optional.ofNullable(held.poll()).ifPresent(escrow -> send(new Money.Release(escrow)));
            case 9 ->
                Optional.ofNullable(role.mail(role.id()).escrows().poll())
                        .ifPresent(escrow -> send(new Money.Refund(escrow)));
            case 10 ->
                take().filter(coin -> coin.denomination() == VALUE).ifPresent(coin -> role.expect(coin.retire()));
            default -> look();
        }
    }

    private ClientId receiver() {
        return role.other(random);
    }

    /** A coin to spend, which no slip has promised. If there is none, it queries the ledger for more. */
    Optional<MacCoin> take() {
        if (hand.isEmpty()) {
            look();
            return Optional.empty();
        }
        return Optional.of(hand.remove(random.below(hand.size())))
                .filter(coin -> role.outbox().assign(coin, Outbox.Use.PAYMENT));
    }

    private void look() {
        if (!isQuerying) {
            isQuerying = true;
            role.expect(ledger.coins().thenAccept(coins -> {
                isQuerying = false;
                hand.clear();
                coins.value().ifPresent(hand::addAll);
            }));
        }
    }

    /** Moves two coins in one command. */
    private void payTwice() {
        Optional<MacCoin> first = take();
        Optional<MacCoin> second = first.flatMap(any -> take());
        if (second.isPresent()) {
            pay(ledger.transaction().pay(first.get(), receiver()).pay(second.get(), receiver()));
        } else {
            first.ifPresent(hand::add);
        }
    }

    private void pay(MacTransaction payment) {
        role.expect(role.outbox().send(client, payment.transfer()));
    }

    /** Pays its whole balance to itself, by amount. The ledger then takes each promised coin, which must accuse nobody. */
    void sweep() {
        role.expect(ledger.balance(role.id())
                .thenAccept(answer -> answer.value()
                        .filter(balance -> balance > 0)
                        .ifPresent(balance -> send(new Money.Pay(role.id(), balance).in(role.asset())))));
    }

    private void hold() {
        ClientId payee = receiver();
        long deadline = role.calendar().readingAfter(1 + random.below(READINGS_MAX));
        role.expect(client.submit(new OpenEscrow(payee, VALUE, deadline).in(role.asset()))
                .thenAccept(answer -> answer.value().ifPresent(opened -> {
                    held.add(opened.escrow());
                    role.mail(payee).escrows().add(opened.escrow());
                })));
    }
}
