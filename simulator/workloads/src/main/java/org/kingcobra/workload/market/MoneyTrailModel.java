package org.kingcobra.workload.market;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.court.CourtCase;
import org.kingcobra.court.CourtCommands.LookUpCase;
import org.kingcobra.court.CourtCommands.LookUpVerdict;
import org.kingcobra.court.Matter;
import org.kingcobra.court.MoneyTrail;
import org.kingcobra.court.MoneyTrail.End;
import org.kingcobra.court.Panel;
import org.kingcobra.court.Verdict;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Hop;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.Payment;
import org.kingcobra.market.MarketService;
import org.kingcobra.workload.market.ActivityCounts.Kind;

/**
 * Checks the money that each case shows. In these runs, the claimant has locked an escrow for the accused.
 *
 * <ul>
 *   <li>The trail follows the ledger's hops, and calls a hop missing only if the ledger no longer has it.
 *   <li>It never changes, from the opening to the verdict, and each arbiter sees the same.
 *   <li>The payee sees it only if it may read the payer's account. An event never contains it.
 * </ul>
 */
final class MoneyTrailModel {
    private record Hearing(Matter matter, List<Panel> panels) {}

    private final ActivityCounts tally;
    private final Consumer<String> wrong;

    /** Also those that have left the ledger. */
    private final Map<Long, Hop> hops = new TreeMap<>();

    private final Map<Long, MoneyTrail> firstSeen = new TreeMap<>();
    private final Map<Long, CourtCase.Phase> phases = new TreeMap<>();
    private final List<Long> newlyDecided = new ArrayList<>();

    MoneyTrailModel(ActivityCounts tally, Consumer<String> wrong) {
        this.tally = tally;
        this.wrong = wrong;
    }

    void saw(List<Hop> newHops) {
        newHops.forEach(hop -> hops.put(hop.payment().number(), hop));
    }

    void published(long number, Verdict.Decision decision) {
        newlyDecided.add(number);
        decision.matter()
                .money()
                .filter(trail -> !trail.equals(withheld(trail)))
                .ifPresent(trail -> wrong.accept("the event of verdict " + number + " shows both sides " + trail));
    }

    /** Checks a case once in each phase, because a check reads it for each arbiter. */
    void saw(CourtCase open, GroupState state) {
        if (phases.put(open.number(), open.phase()) != open.phase()) {
            check(open.number(), state);
        }
    }

    void checkVerdicts(GroupState state) {
        newlyDecided.forEach(number -> check(number, state));
        newlyDecided.forEach(firstSeen::remove);
        newlyDecided.forEach(phases::remove);
        newlyDecided.clear();
    }

    private void check(long number, GroupState state) {
        Optional<Hearing> found = hearing(number, ClientId.AUTHORITY, state);
        if (found.isEmpty()) {
            return;
        }
        Matter matter = found.get().matter;
        Optional<MoneyTrail> shown = matter.money()
                .filter(trail -> trail.disputed()
                        .filter(money -> money.payer().equals(matter.claimant())
                                && money.payee().equals(matter.accused())
                                && money.asset()
                                        .equals(state.service(MarketService.class)
                                                .asset()))
                        .isPresent());
        if (shown.isEmpty()) {
            wrong.accept("case " + number + " does not show its escrow: " + matter.money());
            return;
        }
        if (firstSeen.putIfAbsent(number, shown.get()) == null) {
            checkHops(number, shown.get(), matter.claimant(), state.service(LedgerService.class));
        }
        MoneyTrail whole = firstSeen.get(number);
        if (!whole.equals(shown.get())) {
            wrong.accept("the trail of case " + number + " has changed from " + whole + " to " + shown.get());
        }
        checkViews(number, found.get(), whole, state);
    }

    private void checkViews(long number, Hearing hearing, MoneyTrail whole, GroupState state) {
        Matter matter = hearing.matter;
        Map<ClientId, MoneyTrail> views = new TreeMap<>(Map.of(matter.claimant(), whole));
        boolean seesPayer = read(new BalancesOf(List.of(matter.claimant())), matter.accused(), state)
                .isPresent();
        views.put(matter.accused(), seesPayer ? whole : withheld(whole));
        hearing.panels.forEach(panel -> panel.ballots().forEach(ballot -> views.put(ballot.arbiter(), whole)));
        views.forEach((reader, expected) -> {
            Optional<MoneyTrail> seen = hearing(number, reader, state).flatMap(view -> view.matter.money());
            if (!seen.equals(Optional.of(expected))) {
                wrong.accept("case " + number + " shows " + reader + " " + seen + " instead of " + expected);
            }
        });
    }

    private void checkHops(long number, MoneyTrail trail, ClientId payer, LedgerService ledger) {
        CoinId coin = trail.coin().orElseThrow();
        List<Long> shown = new ArrayList<>(trail.exchanges());
        trail.origin().ifPresent(origin -> shown.add(origin.number()));
        Optional<Long> next =
                shown.stream().findFirst().or(() -> firstGiving(trail.coin().orElseThrow(), payer));
        for (long payment : shown) {
            Hop hop = hops.get(payment);
            if (hop == null) {
                return; // It came and went in batches that the checks have skipped.
            }
            boolean isOwn = hop.payment().from().equals(payer) && hop.payment().kind() != Payment.Kind.MINTED;
            if (!next.equals(Optional.of(payment))
                    || !hop.receiverOf(coin).equals(Optional.of(payer))
                    || isOwn != trail.exchanges().contains(payment)) {
                wrong.accept("case " + number + " shows " + trail + ", which does not follow from " + hop);
            }
            Optional<Hop.Source> source = hop.sourceOf(coin);
            next = source.map(Hop.Source::payment);
            coin = source.map(earlier -> earlier.coin().id()).orElse(coin);
        }
        if (trail.end() == End.MISSING
                && next.flatMap(payment -> ledger.hop(payment, Asset.ANY)).isPresent()) {
            wrong.accept("case " + number + " calls a hop missing that the ledger has: " + next);
        }
        tally.count(trail.end() == End.MISSING ? Kind.MISSING_HOPS : Kind.TRAILS);
    }

    private Optional<Long> firstGiving(CoinId coin, ClientId payer) {
        return hops.values().stream()
                .filter(hop -> hop.receiverOf(coin).equals(Optional.of(payer)))
                .map(hop -> hop.payment().number())
                .findFirst();
    }

    private static MoneyTrail withheld(MoneyTrail trail) {
        return new MoneyTrail(trail.disputed(), Optional.empty(), List.of(), Optional.empty(), End.PRIVATE);
    }

    private static Optional<Hearing> hearing(long number, ClientId reader, GroupState state) {
        return read(new LookUpCase(number), reader, state)
                .map(open -> new Hearing(open.matter(), open.panels()))
                .or(() -> read(new LookUpVerdict(number), reader, state)
                        .map(verdict -> (Verdict.Decision) verdict.ground())
                        .map(decision -> new Hearing(decision.matter(), decision.panels())));
    }

    static <R> Optional<R> read(Query<R> query, ClientId reader, GroupState state) {
        return NamedRequest.answer(query, state.read(reader, NamedRequest.TAG, NamedRequest.payloadOf(query)))
                .value();
    }
}
