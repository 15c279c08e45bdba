package org.kingcobra.workload.consortium;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.bft.RefusedException.unless;
import static org.kingcobra.sim.check.InvariantId.DEADLINES_ARE_MET;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.court.CourtCommands.TradeSettled;
import org.kingcobra.court.CourtStatus;
import org.kingcobra.court.Verdict;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.market.OrderTerms;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.TypeTerms;

/**
 * The expected offers, orders and warranties. It keeps no running sums, but adds up the unsettled sales for each decision. All
 * sellers of a type have different prices, so their quality of service never decides a route. All times are running times.
 */
final class ModelSales {
    static final long HOUR_MICROS = 3_600_000_000L;
    static final long DAY_MICROS = 24 * HOUR_MICROS;
    static final long WINDOW_MICROS = 2 * HOUR_MICROS;

    /** The only type without a dispute window. */
    static final TypeId FINAL_SALE = new TypeId(3);

    enum SaleStage {
        ORDERED,
        DELIVERED,
        DISPUTED
    }

    record Shelf(TypeId type, ClientId seller) {}

    record Quotation(Shelf shelf, long price, long warranty, long lossLeft) {}

    /** @param tried the parties that have had the order, including the present one */
    record Assignment(RequestId id, Buy order, Quotation quote, List<String> tried, long deadlineMicros, long fee) {}

    /** @param ofBond the part of the warranty that the bond covers */
    record Sale(Assignment assignment, SaleStage stage, long ofBond, long dueMicros) {
        RequestId id() {
            return assignment.id();
        }

        Quotation quote() {
            return assignment.quote();
        }

        ClientId seller() {
            return quote().shelf().seller();
        }

        long warranty() {
            return stage == SaleStage.ORDERED ? 0 : quote().warranty();
        }

        long fee() {
            return stage == SaleStage.DISPUTED
                            || !isDisputable(assignment.order().type())
                    ? 0
                    : assignment.fee();
        }
    }

    private record Letdown(TypeId type, ClientId buyer, String sellingParty) {}

    final Map<RequestId, Sale> sales = new TreeMap<>();
    final Map<Shelf, Quotation> offers = new LinkedHashMap<>();
    final ModelJournal.Cell<Long> nowMicros;
    final ModelJournal.Cell<Long> burnt;
    final ModelJournal.Cell<Long> feePerSeat;

    /** A real clock lengthens a delay by up to this much. */
    final long lagMicros;

    /** The lost warranties, which outlast an offer. */
    private final Map<Shelf, Long> losses = new LinkedHashMap<>();

    /** The remaining loss limits of offers that were withdrawn with open orders. */
    private final Map<Shelf, Long> endedLimits = new LinkedHashMap<>();

    /** The prices that the authority has refunded. */
    private final Map<RequestId, Long> refunds = new TreeMap<>();

    private final ModelJournal journal;
    private final ModelBalances balances;
    private final Map<Letdown, Long> setbackEndsMicros = new LinkedHashMap<>();

    ModelSales(ModelJournal journal, ModelBalances balances, long lagMicros) {
        this.lagMicros = lagMicros;
        this.journal = journal;
        feePerSeat = journal.cell(1L);
        this.balances = balances;
        nowMicros = journal.cell(0L);
        burnt = journal.cell(0L);
    }

    private static boolean isDisputable(TypeId type) {
        return !type.equals(FINAL_SALE);
    }

    static TypeTerms termsOf(TypeId type) {
        return TypeTerms.NONE.withDisputeWindowMicros(isDisputable(type) ? WINDOW_MICROS : 0);
    }

    Sale sale(RequestId id) {
        InvariantViolationException.unless(sales.containsKey(id), DEADLINES_ARE_MET, "%s goes on after its end", id);
        return requireNonNull(sales.get(id));
    }

    private long sum(Predicate<Sale> which, ToLongFunction<Sale> amount) {
        return sales.values().stream().filter(which).mapToLong(amount).sum();
    }

    long staked(ClientId seller) {
        return sum(sale -> sale.seller().equals(seller), Sale::ofBond);
    }

    private long heldPrice(Sale sale) {
        return sale.quote().price() - refunds.getOrDefault(sale.id(), 0L);
    }

    long escrowed(ClientId key) {
        return sum(sale -> sale.id().buyer().equals(key), sale -> heldPrice(sale) + sale.fee())
                + sum(sale -> sale.seller().equals(key), sale -> sale.warranty() - sale.ofBond());
    }

    void refundPrice(Sale sale) {
        unless(heldPrice(sale) > 0, LedgerStatus.ESCROW_UNKNOWN);
        balances.free.add(sale.id().buyer(), heldPrice(sale));
        journal.put(refunds, sale.id(), heldPrice(sale));
    }

    /** Whether the timer that ends this stage waits in a backlog. */
    boolean isOverdue(Sale sale, SaleStage stage) {
        return sale.stage() == stage && sale.dueMicros() <= nowMicros.get() - lagMicros;
    }

    private long spareBond(ClientId seller) {
        return balances.bonds.of(seller) - balances.leastBonds.of(seller) - staked(seller);
    }

    /** The money that a seller has beyond what one more warranty for this buyer needs. A party may lock as much as stays free. */
    long moneyMargin(Quotation quote, ClientId buyer) {
        ClientId seller = quote.shelf().seller();
        return spareBond(seller)
                + balances.free.of(seller)
                - quote.warranty()
                - sum(sale -> sale.seller().equals(seller) && isOfParty(sale, buyer), Sale::warranty);
    }

    /** The least limit on the loss under which a seller may lock one more warranty for this buyer. */
    long lossNeeded(Quotation quote, ClientId buyer) {
        return quote.warranty()
                + sum(
                        sale -> sale.quote().shelf().equals(quote.shelf()),
                        sale -> sale.warranty() * (isOfParty(sale, buyer) ? 2 : 1));
    }

    boolean isOfParty(Sale sale, ClientId buyer) {
        return balances.partyOf(sale.id().buyer()).equals(balances.partyOf(buyer));
    }

    private boolean isCovered(Quotation quote, ClientId buyer) {
        return quote.warranty() == 0
                || (moneyMargin(quote, buyer) >= 0 && lossNeeded(quote, buyer) <= lossLeft(quote.shelf()));
    }

    private long lossLeft(Shelf shelf) {
        Quotation present = offers.get(shelf);
        return present == null ? endedLimits.getOrDefault(shelf, Long.MAX_VALUE) : present.lossLeft();
    }

    void offer(ClientId seller, RegisterOffer offer) {
        unless(balances.bonds.of(seller) > 0, MarketStatus.NOT_A_MEMBER);
        long warranty = isDisputable(offer.type())
                ? (offer.price() * offer.warrantyPercent().orElse(200) + 99) / 100
                : 0;
        unless(warranty == 0 || offer.lossMax().isPresent(), MarketStatus.WARRANTY_NOT_COVERED);
        Shelf shelf = new Shelf(offer.type(), seller);
        long lost = losses.getOrDefault(shelf, 0L);
        long lossLeft = offer.lossMax().map(max -> Math.max(0, max - lost)).orElse(lossLeft(shelf));
        unless(lost == 0 || warranty <= lossLeft, MarketStatus.WARRANTY_NOT_COVERED);
        journal.remove(endedLimits, shelf);
        journal.put(offers, shelf, new Quotation(shelf, offer.price(), warranty, lossLeft));
    }

    void withdraw(Shelf shelf) {
        unless(offers.containsKey(shelf), MarketStatus.NOT_OFFERED);
        if (sales.values().stream()
                .anyMatch(sale -> sale.stage() == SaleStage.ORDERED
                        && sale.quote().shelf().equals(shelf))) {
            journal.put(endedLimits, shelf, lossLeft(shelf));
        }
        journal.remove(offers, shelf);
    }

    void buy(RequestId id, Buy order, GroupState state) {
        unless(
                order.terms().flatMap(OrderTerms::typeTerms).stream().allMatch(termsOf(order.type())::equals),
                MarketStatus.TERMS_NOT_MET);
        assign(
                id,
                order,
                order.seller().isPresent()
                        ? named(id.buyer(), order, state)
                        : route(id.buyer(), order, List.of(), state),
                List.of());
    }

    private static boolean isServed(ClientId seller, GroupState state) {
        return !ModelBalances.isRevoked(seller, state) && !state.isSuspended(seller);
    }

    private Quotation named(ClientId buyer, Buy order, GroupState state) {
        Shelf shelf = new Shelf(order.type(), order.seller().orElseThrow());
        unless(offers.containsKey(shelf), MarketStatus.NOT_OFFERED);
        Quotation quote = requireNonNull(offers.get(shelf));
        unless(isServed(shelf.seller(), state), MarketStatus.PROVIDER_OUT_OF_SERVICE);
        unless(!shelf.seller().equals(buyer), MarketStatus.BUYER_IS_THE_PROVIDER);
        unless(quote.price() <= order.priceMax(), MarketStatus.PRICE_IS_NOT_THE_QUOTE);
        unless(hasWarranty(quote, order), MarketStatus.TERMS_NOT_MET);
        unless(isCovered(quote, buyer), MarketStatus.WARRANTY_NOT_COVERED);
        return quote;
    }

    private static boolean hasWarranty(Quotation quote, Buy order) {
        return 100 * quote.warranty()
                >= quote.price()
                        * order.terms()
                                .flatMap(OrderTerms::warrantyPercent)
                                .orElse(isDisputable(order.type()) ? 200 : 0);
    }

    /** Each party gets one try, and ranks last after a setback. */
    private Quotation route(ClientId buyer, Buy order, List<String> tried, GroupState state) {
        List<Quotation> fitting = offers.values().stream()
                .filter(quote -> quote.shelf().type().equals(order.type())
                        && quote.price() <= order.priceMax()
                        && hasWarranty(quote, order))
                .filter(quote -> !quote.shelf().seller().equals(buyer)
                        && isServed(quote.shelf().seller(), state)
                        && !tried.contains(balances.partyOf(quote.shelf().seller())))
                .toList();
        unless(!fitting.isEmpty(), MarketStatus.NOT_OFFERED);
        return fitting.stream()
                .filter(quote -> isCovered(quote, buyer))
                .min(Comparator.comparing((Quotation quote) ->
                                setbackEndsMicros.getOrDefault(letdown(quote, buyer), 0L) > nowMicros.get())
                        .thenComparingLong(Quotation::price))
                .orElseThrow(() -> new RefusedException(MarketStatus.WARRANTY_NOT_COVERED));
    }

    private Letdown letdown(Quotation quote, ClientId buyer) {
        return new Letdown(
                quote.shelf().type(), buyer, balances.partyOf(quote.shelf().seller()));
    }

    private void setBack(Sale sale) {
        journal.put(setbackEndsMicros, letdown(sale.quote(), sale.id().buyer()), nowMicros.get() + HOUR_MICROS);
    }

    private void assign(RequestId id, Buy order, Quotation quote, List<String> tried) {
        long deadlineMicros = nowMicros.get() + HOUR_MICROS;
        List<String> parties = Stream.concat(
                        tried.stream(), Stream.of(balances.partyOf(quote.shelf().seller())))
                .toList();
        long fee = 5 * feePerSeat.get(); // A panel has five seats.
        Sale sale = new Sale(
                new Assignment(id, order, quote, parties, deadlineMicros, fee), SaleStage.ORDERED, 0, deadlineMicros);
        balances.take(id.buyer(), quote.price() + sale.fee());
        journal.put(sales, id, sale);
    }

    /** The sale, if the sender may deliver or decline it. */
    Sale awaiting(ClientId sender, RequestId id) {
        Sale sale = sale(id);
        unless(!id.buyer().equals(sender), MarketStatus.NOT_THE_PROVIDER);
        unless(sale.seller().equals(sender), MarketStatus.REQUEST_UNKNOWN);
        unless(sale.stage() == SaleStage.ORDERED, MarketStatus.ALREADY_REPLIED);
        unless(!isOverdue(sale, SaleStage.ORDERED), MarketStatus.DEADLINE_PASSED);
        return sale;
    }

    /** The sale, if the sender may accept or dispute it. */
    Sale disputable(ClientId sender, RequestId id) {
        unless(id.buyer().equals(sender), CourtStatus.NOT_YOUR_TURN);
        unless(sale(id).stage() == SaleStage.DELIVERED, CourtStatus.NOT_DISPUTABLE);
        unless(!isOverdue(sale(id), SaleStage.DELIVERED), CourtStatus.NOT_DISPUTABLE);
        return sale(id);
    }

    void deliver(Sale sale) {
        unless(!refunds.containsKey(sale.id()), LedgerStatus.ESCROW_UNKNOWN);
        if (!isDisputable(sale.assignment().order().type())) {
            pay(sale);
            return;
        }
        unless(isCovered(sale.quote(), sale.id().buyer()), MarketStatus.WARRANTY_NOT_COVERED);
        long ofBond = Math.min(sale.quote().warranty(), spareBond(sale.seller()));
        balances.take(sale.seller(), sale.quote().warranty() - ofBond);
        journal.put(
                sales,
                sale.id(),
                new Sale(sale.assignment(), SaleStage.DELIVERED, ofBond, nowMicros.get() + WINDOW_MICROS));
    }

    /** After a decline or an expiry, an order that names no seller goes to the next party if it can. A revoked buyer pays for none. */
    void fail(Sale sale, boolean hasRoom, GroupState state) {
        end(sale);
        Assignment old = sale.assignment();
        if (old.order().seller().isEmpty()) {
            setBack(sale);
            journal.atomically(() -> {
                unless(hasRoom, CoreStatus.STORAGE_QUOTA_EXHAUSTED);
                assign(old.id(), old.order(), route(old.id().buyer(), old.order(), old.tried(), state), old.tried());
                Sale next = sale(old.id());
                unless(
                        next.quote().price() + next.fee() == 0
                                || !ModelBalances.isRevoked(old.id().buyer(), state),
                        LedgerStatus.PAYER_REVOKED);
                return Reply.DONE;
            });
        }
    }

    void dispute(Sale sale) {
        journal.put(sales, sale.id(), new Sale(sale.assignment(), SaleStage.DISPUTED, sale.ofBond(), Long.MAX_VALUE));
    }

    void end(Sale sale) {
        balances.free.add(sale.id().buyer(), heldPrice(sale) + sale.fee());
        balances.free.add(sale.seller(), sale.warranty() - sale.ofBond());
        journal.remove(sales, sale.id());
        journal.remove(refunds, sale.id());
    }

    TradeSettled pay(Sale sale) {
        return pay(sale, 0);
    }

    private TradeSettled pay(Sale sale, int buyerPercent) {
        long price = sale.quote().price();
        long held = heldPrice(sale);
        long paid = held - held * buyerPercent / 100;
        end(sale);
        balances.take(sale.id().buyer(), paid);
        balances.free.add(sale.seller(), paid);
        boolean isPaid = held == price && buyerPercent < 100;
        return new TradeSettled(sale.id(), price, isPaid, buyerPercent > 50 ? forfeit(sale) : 0, price - paid);
    }

    /**
     * A case costs its fee if the buyer loses it or a panel has sat. The buyer adds what a lost warranty lacks for that.
     * The arbiter earns the fee if its vote has decided, and all the rest is burnt.
     */
    TradeSettled decide(Sale sale, Verdict.Decision decision) {
        Verdict.Outcome outcome = decision.outcome();
        int percent = switch (outcome) {
            case CONCEDED, UNJUDGED, UPHELD, AWARDED -> 100;
            case REJECTED, ABANDONED, DISMISSED -> 0;
            case SPLIT -> decision.claimantPercent();
        };
        TradeSettled settled = pay(sale, percent);
        long fee = sale.assignment().fee();
        boolean isFree = percent > 0
                && decision.panels().stream().allMatch(panel -> panel.ballots().isEmpty());
        long ofBuyer = isFree ? 0 : Math.max(0, fee - settled.warrantyLost());
        long earned = outcome == Verdict.Outcome.UPHELD || outcome == Verdict.Outcome.REJECTED ? fee : 0;
        balances.owed.add(Commerce.ARBITER.id(), earned);
        balances.owed.add(sale.id().buyer(), fee - ofBuyer);
        burnt.set(burnt.get() + ofBuyer + settled.warrantyLost() - earned);
        return settled;
    }

    private long forfeit(Sale sale) {
        setBack(sale);
        long lost = sale.warranty();
        balances.bonds.add(sale.seller(), -sale.ofBond());
        balances.take(sale.seller(), lost - sale.ofBond());
        journal.put(
                losses, sale.quote().shelf(), losses.getOrDefault(sale.quote().shelf(), 0L) + lost);
        Quotation offer = offers.get(sale.quote().shelf());
        if (offer != null) {
            journal.put(
                    offers,
                    offer.shelf(),
                    new Quotation(
                            offer.shelf(), offer.price(), offer.warranty(), Math.max(0, offer.lossLeft() - lost)));
        } else if (endedLimits.containsKey(sale.quote().shelf())) {
            Shelf shelf = sale.quote().shelf();
            journal.put(endedLimits, shelf, Math.max(0, lossLeft(shelf) - lost));
        }
        return lost;
    }
}
