package org.kingcobra.court;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.court.MoneyTrail.Disputed;
import org.kingcobra.court.MoneyTrail.End;
import org.kingcobra.court.MoneyTrail.State;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Coin;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Hop;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Trail;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.ReadAccess;

/**
 * Copies the {@link MoneyTrail} of each case from the ledger, and decides which readers see it.
 *
 * <p>A trail that was read for each query would shrink as its hops expire, so a side could hide one by delaying the case.
 * It is therefore copied once, when the case opens, and stays as long as the verdict.
 *
 * <p>A stored {@link Matter} reaches both sides, also in events. It therefore holds only what both may see, and each query
 * adds the rest for the panels and for the readers of the payer's account.
 */
final class MoneyTrails {
    private static final MoneyTrail MISSING = ending(Optional.empty(), End.MISSING);

    /** A coin, and the number of a payment that gave it. */
    record Step(CoinId coin, long payment) {
        static Step of(Hop.Source source) {
            return new Step(source.coin().id(), source.payment());
        }
    }

    /** The coin of an escrow. Its newest hop leads to the trail also after a refund. */
    record LockedCoin(EscrowId escrow, Step newest) {
        static Optional<LockedCoin> of(EscrowId escrow, Invocation call) {
            return call.advanced()
                    .service(LedgerService.class)
                    .coinOf(escrow, Asset.ANY)
                    .map(newest -> new LockedCoin(escrow, Step.of(newest)));
        }
    }

    private final ReadAccess access;
    private final ServiceMap<Long, MoneyTrail> trails;

    MoneyTrails(Definition service, ReadAccess access) {
        this.access = access;
        trails = service.map("money-trails", Long.class, MoneyTrail.class);
    }

    /** The trail of a trade's price, whose payer is the claimant. */
    static MoneyTrail ofPrice(LockedCoin price, long amount, Matter matter, Invocation call) {
        LedgerService ledger = call.advanced().service(LedgerService.class);
        String asset = call.advanced().service(MarketService.class).asset();
        Disputed disputed = held(price.escrow, ledger)
                .orElseGet(() -> new Disputed(State.REFUNDED, matter.claimant(), matter.accused(), amount, "", asset));
        return follow(disputed, price.newest.coin, price.newest, ledger);
    }

    /** The escrow of other clients looks like a closed one, so that a claimant learns nothing by naming it. */
    static Optional<MoneyTrail> ofEscrow(EscrowId escrow, Matter matter, Invocation call) {
        LedgerService ledger = call.advanced().service(LedgerService.class);
        Optional<Disputed> disputed =
                held(escrow, ledger).filter(found -> isBetweenSides(found.payer(), found.payee(), matter));
        return disputed.isEmpty()
                ? Optional.of(MISSING)
                : LockedCoin.of(escrow, call)
                        .map(locked -> follow(disputed.get(), locked.newest.coin, locked.newest, ledger));
    }

    private static Optional<Disputed> held(EscrowId escrow, LedgerService ledger) {
        return ledger.escrow(escrow, Asset.ANY)
                .map(open -> new Disputed(
                        State.IN_ESCROW,
                        open.payer(),
                        open.payee(),
                        open.value(),
                        open.reference().orElse(""),
                        open.asset()));
    }

    /** The payment of other clients looks like an expired one. Minting and retiring pay nothing between the sides. */
    static MoneyTrail ofPayment(long number, Matter matter, Invocation call) {
        LedgerService ledger = call.advanced().service(LedgerService.class);
        return ledger.hop(number, Asset.ANY)
                .filter(hop -> !hop.sources().isEmpty() && !hop.paid().isEmpty())
                .filter(hop ->
                        isBetweenSides(hop.payment().from(), hop.payment().to(), matter))
                .map(hop -> {
                    Payment paid = hop.payment();
                    Disputed disputed = new Disputed(
                            State.PAID,
                            paid.from(),
                            paid.to(),
                            paid.amount(),
                            paid.reference().orElse(""),
                            paid.asset());
                    CoinId coin = hop.paid().stream()
                            .max(Comparator.comparingLong(Coin::value))
                            .orElseThrow()
                            .id();
                    return follow(disputed, coin, Step.of(hop.sourceOf(coin).orElseThrow()), ledger);
                })
                .orElse(MISSING);
    }

    private static boolean isBetweenSides(ClientId payer, ClientId payee, Matter matter) {
        return matter.sides().equals(List.of(payer, payee)) || matter.sides().equals(List.of(payee, payer));
    }

    /** Reads only the payer's hops and the one before them, as the payer itself could. */
    private static MoneyTrail follow(Disputed disputed, CoinId coin, Step first, LedgerService ledger) {
        List<Long> exchanges = new ArrayList<>();
        Step next = first;
        Optional<Hop> hop = ledger.hop(next.payment, Asset.ANY);
        while (hop.isPresent() && isExchange(hop.get().payment(), disputed) && exchanges.size() < Trail.HOPS_MAX) {
            exchanges.add(next.payment);
            next = Step.of(hop.get().sourceOf(next.coin).orElseThrow());
            hop = ledger.hop(next.payment, Asset.ANY);
        }
        Optional<Payment> origin = hop.map(Hop::payment)
                .filter(payment -> !isExchange(payment, disputed))
                .map(MoneyTrails::withoutReference);
        End unreached = hop.isPresent() ? End.TOO_LONG : End.MISSING;
        return new MoneyTrail(
                Optional.of(disputed),
                Optional.of(coin),
                List.copyOf(exchanges),
                origin,
                origin.isPresent() ? End.ORIGIN : unreached);
    }

    private static boolean isExchange(Payment payment, Disputed disputed) {
        return payment.from().equals(disputed.payer()) && payment.kind() != Payment.Kind.MINTED;
    }

    private static Payment withoutReference(Payment full) {
        return new Payment(
                full.number(),
                full.time(),
                full.from(),
                full.to(),
                full.amount(),
                Optional.empty(),
                full.kind(),
                full.asset());
    }

    private static MoneyTrail ending(Optional<Disputed> disputed, End end) {
        return new MoneyTrail(disputed, Optional.empty(), List.of(), Optional.empty(), end);
    }

    /** Keeps the trail of a new case, and returns its matter with the part that both sides may see. */
    Matter add(long number, Matter matter, Optional<MoneyTrail> trail) {
        if (trail.flatMap(MoneyTrail::disputed).isEmpty()) {
            return matter.withMoney(trail);
        }
        trails.put(number, trail.orElseThrow());
        return matter.withMoney(trail.map(full -> ending(full.disputed(), End.PRIVATE)));
    }

    void remove(long number) {
        trails.remove(number);
    }

    /** The view of a reader that may read the case. */
    CourtCase shownTo(Requester reader, CourtCase open) {
        return open.withMatter(shownTo(reader, open.number(), open.matter(), open.panels()));
    }

    /** The view of a reader that may read the verdict of a case. */
    Verdict shownTo(Requester reader, Verdict verdict) {
        Verdict.Decision stored = (Verdict.Decision) verdict.ground();
        return verdict.withMatter(shownTo(reader, verdict.number(), stored.matter(), stored.panels()));
    }

    private Matter shownTo(Requester reader, long number, Matter matter, List<Panel> panels) {
        boolean seesTrail = matter.money()
                .flatMap(MoneyTrail::disputed)
                .filter(disputed -> access.sees(reader, disputed.payer())
                        || panels.stream()
                                .anyMatch(panel -> panel.ballot(reader.client()).isPresent()))
                .isPresent();
        return seesTrail ? matter.withMoney(trails.get(number)) : matter;
    }
}
