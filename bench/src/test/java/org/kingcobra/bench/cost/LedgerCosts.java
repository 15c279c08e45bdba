package org.kingcobra.bench.cost;

import static org.kingcobra.bench.cost.ServiceCosts.Asked.often;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.kingcobra.bench.cost.ServiceCosts.Asked;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.Coin;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.OpenedEscrow;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerCommands.Transfer;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.BalanceAt;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.mac.Spend;

/** The ledger's rows. Payers have as many coins as an account can have, and so do payees, whose coins then merge. */
public final class LedgerCosts {
    private static final Identity MINT = Identities.wellKnown("costs mint");
    private static final Identity EVE = Identities.wellKnown("costs eve");
    private static final Identity BOB = Identities.wellKnown("costs bob");
    private static final int MANY = 256;
    private static final long VALUE = 1_000_000;
    private static final long MINUTE_MICROS = 60_000_000;
    private static final String REFERENCE = "x".repeat(Payment.REFERENCE_BYTES_MAX);

    public static final ServiceCosts COMMANDS = new ServiceCosts(
                    "ledger", Ledger.mount(LedgerConfiguration.defaults(MINT.id(), Long.MAX_VALUE)))
            .add("transfer to oneself", replica -> {
                List<Coin> coins = fill(replica, EVE.id());
                return requests(EVE, MANY, hop -> renewal(coins, hop));
            })
            .add("transfer, undone at the end", replica -> {
                List<Spend> spends = new ArrayList<>();
                for (Coin coin : fill(replica, EVE.id())) {
                    int hop = spends.size() == Ledger.COINS_MAX - 1 ? 1 : 0;
                    spends.add(new Spend(coin.id(), hop, key(coin.serial())));
                }
                return often(EVE, new Transfer(spends));
            })
            .add(
                    "transfer to full accounts",
                    replica -> often(
                            EVE,
                            new Transfer(fill(replica, EVE.id()).stream()
                                    .map(coin -> coin.to(fullAccount(replica, coin.serial())))
                                    .toList())))
            .add("pay to new keys", replica -> {
                fill(replica, EVE.id());
                return requests(EVE, 1_000, i -> new Money.Pay(key(i), 1, REFERENCE));
            })
            .add("pay to full accounts", replica -> {
                fill(replica, EVE.id());
                return requests(EVE, MANY, i -> new Money.Pay(fullAccount(replica, i), 1, REFERENCE));
            })
            .add("pay, with the most coins", replica -> {
                fill(replica, EVE.id());
                return often(EVE, new Money.Pay(EVE.id(), Ledger.COINS_MAX * VALUE));
            })
            .add("redeem", replica -> {
                List<Coin> coins = fill(replica, EVE.id());
                fill(replica, BOB.id());
                return requests(BOB, coins.size(), i -> redeem(coins.get(i)));
            })
            .add("redeem, coin given away", replica -> often(BOB, redeem(largestPayments(replica))))
            .add("hold", replica -> {
                fill(replica, EVE.id());
                return requests(EVE, 1_000, i -> new OpenEscrow(key(i), 1, MINUTE_MICROS));
            })
            .add("release", replica -> {
                List<OpenedEscrow> held = escrows(replica, i -> fullAccount(replica, i));
                return requests(EVE, MANY, i -> new Money.Release(held.get(i).escrow()));
            })
            .add("refund", replica -> {
                List<OpenedEscrow> held = escrows(replica, i -> BOB.id());
                return requests(BOB, MANY, i -> new Money.Refund(held.get(i).escrow()));
            })
            .add(
                    "retire",
                    replica -> often(
                            EVE,
                            new Retire(fill(replica, EVE.id()).stream()
                                    .map(Coin::id)
                                    .toList())))
            .add("mint", replica -> often(MINT, new Mint(1, Ledger.COINS_MAX, EVE.id())))
            .add(
                    "balances",
                    replica -> often(
                            MINT,
                            new BalancesOf(Collections.nCopies(LedgerQueries.ASKED_MAX, fullAccount(replica, 0)))))
            .add(
                    "holders",
                    replica -> often(
                            MINT,
                            new HoldersOf(IntStream.range(0, LedgerQueries.ASKED_MAX / Ledger.COINS_MAX)
                                    .boxed()
                                    .flatMap(i -> fill(replica, key(i)).stream())
                                    .map(Coin::id)
                                    .toList())))
            .add("holdings", replica -> often(MINT, new HoldingsOf(fullAccount(replica, 0))))
            .add("supply", replica -> often(EVE, new TotalSupply()))
            .add("statement", replica -> {
                largestPayments(replica);
                return often(EVE, new StatementOf(EVE.id(), 0));
            })
            .add("past balance", replica -> {
                largestPayments(replica);
                return often(EVE, new BalanceAt(EVE.id(), Instant.EPOCH.plusSeconds(60)));
            })
            .add("hops", replica -> {
                largestPayments(replica);
                return often(EVE, new HopsAfter(0));
            })
            .add(
                    "trail",
                    replica -> often(EVE, new TrailOf(largestPayments(replica).id(), 0)));

    private LedgerCosts() {}

    /** Gives a new key as many coins as it can have. */
    private static List<Coin> fill(ServiceHarness replica, ClientId holder) {
        replica.execute(MINT, new Mint(VALUE, Ledger.COINS_MAX, holder)).orThrow();
        return holdings(replica, holder);
    }

    private static List<Coin> holdings(ServiceHarness replica, ClientId holder) {
        return replica.service(LedgerService.class).holdings(holder);
    }

    private static ClientId fullAccount(ServiceHarness replica, long number) {
        fill(replica, key(number));
        return key(number);
    }

    /** Makes a page of payments that each move all of Eve's coins. Returns one of the coins as it was minted. */
    private static Coin largestPayments(ServiceHarness replica) {
        List<Coin> coins = fill(replica, EVE.id());
        for (int hop = 0; hop < LedgerQueries.PAGE_PAYMENTS; hop++) {
            replica.execute(EVE, renewal(coins, hop)).orThrow();
        }
        return coins.getFirst();
    }

    private static Transfer renewal(List<Coin> coins, int hop) {
        return new Transfer(
                coins.stream().map(coin -> new Spend(coin.id(), hop, EVE.id())).toList());
    }

    private static List<OpenedEscrow> escrows(ServiceHarness replica, IntFunction<ClientId> payee) {
        fill(replica, EVE.id());
        return IntStream.range(0, MANY)
                .mapToObj(i -> replica.client(EVE).call(new OpenEscrow(payee.apply(i), 1, MINUTE_MICROS)))
                .toList();
    }

    private static Redeem redeem(Coin coin) {
        return new Redeem(PaymentSlip.sign(ServiceHarness.groupId(), EVE, coin.to(BOB.id()), MINUTE_MICROS));
    }

    static Asked requests(Identity client, int count, IntFunction<Request<?>> request) {
        return new Asked(
                client,
                NamedRequest.TAG,
                IntStream.range(0, count)
                        .mapToObj(request)
                        .map(NamedRequest::payloadOf)
                        .toList());
    }

    static ClientId key(long number) {
        return new ClientId(Digest.hasher().add(number).digest().bytes());
    }
}
