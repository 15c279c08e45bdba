package org.kingcobra.workload.market;

import static org.kingcobra.sim.check.InvariantId.DEADLINES_ARE_MET;
import static org.kingcobra.sim.check.InvariantId.NO_FALSE_ACCUSATION;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.math.Cusum;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtCase;
import org.kingcobra.court.CourtCommands;
import org.kingcobra.court.CourtCommands.AcceptSplit;
import org.kingcobra.court.CourtCommands.Cite;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.DecideCase;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.CourtCommands.LookUpCase;
import org.kingcobra.court.CourtCommands.OfferSplit;
import org.kingcobra.court.CourtCommands.RevealVote;
import org.kingcobra.court.CourtCommands.SealVote;
import org.kingcobra.court.CourtRules;
import org.kingcobra.court.CourtService;
import org.kingcobra.court.Matter;
import org.kingcobra.court.MemberRecord;
import org.kingcobra.court.Panel;
import org.kingcobra.court.Panel.Ballot;
import org.kingcobra.court.Panel.Vote;
import org.kingcobra.court.Verdict;
import org.kingcobra.court.Verdict.Outcome;
import org.kingcobra.mac.Hop;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.ServiceRequest;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.internal.event.ExecutorOutput;
import org.kingcobra.workload.market.ActivityCounts.Kind;

/**
 * A reference model of the court, built from the ordered commands, their answers and the court's events. It knows each
 * disputable trade, each sentence and each open case. {@link #takeWrong} lists the violations.
 */
final class CourtModel {
    /** A violation, with its invariant. */
    record Wrong(InvariantId invariant, String what) {}

    /** A reply of a type with a dispute window. */
    private static final class Trade {
        final EqualOrders order;
        final long warranty;
        final long windowEndMicros;
        boolean isDisputed;
        boolean isSettled;

        /** Whether the test observes it; empty if that depends on the order within a batch, or on a pause that may have ended. */
        Optional<Boolean> isSampled = Optional.empty();

        /** The outcome as it counts for the warranty and the test. */
        Optional<Outcome> outcome = Optional.empty();

        int buyerPercent;

        Trade(EqualOrders order, ServiceRequest.RequestTerms terms, long windowEndMicros) {
            warranty = terms.warranty();
            this.order = order;
            this.windowEndMicros = windowEndMicros;
        }
    }

    /** The workload has one type and one price. */
    private record EqualOrders(ClientId seller, ByteString body) {}

    private record CaseStep(long caseNumber, int panels, CourtCase.Phase phase) {}

    /** A key has agreed to this share for the claimant. */
    private record Consent(long caseNumber, ClientId key, int claimantPercent) {}

    private record OpenedSeal(long caseNumber, Vote vote, Digest seal) {}

    private static final int WHOLE_PERCENT = 100;

    private static final Cusum TEST = Cusum.of(Rational.perMille(TradeActivity.DEFECT_PERMILLE), Rational.of(1, 4), 20);

    private static final ImmutableList<Class<?>> FORBIDDEN_TO_THE_SUSPENDED =
            ImmutableList.of(RegisterOffer.class, ReplyToRequest.class, SealVote.class, RevealVote.class, Cite.class);

    private final ActivityCounts tally;
    private final RunningTime running;
    private final MoneyTrailModel trails;
    private final List<Wrong> wrong = new ArrayList<>();

    /** In the order of their replies, until the test has taken them. */
    private final Map<RequestId, Trade> trades = new LinkedHashMap<>();

    /** The scores that each seller may have. There can be several, because the model does not always know whether a trade is observed. */
    private final Map<ClientId, Set<Integer>> scores = new TreeMap<>();

    private final Map<ClientId, Long> suspendedUntilMicros = new TreeMap<>();
    private final Set<ClientId> proven = new TreeSet<>();
    private final Set<Long> openCases = new TreeSet<>();
    private final Map<CaseStep, Long> deadlinesMicros = new HashMap<>(); // never iterated
    private final Map<Long, ClientId> conceders = new TreeMap<>();
    private final Map<Long, Integer> orderedPercents = new TreeMap<>();
    private final Set<Consent> consents = new HashSet<>(); // never iterated
    private final Set<OpenedSeal> openedSeals = new HashSet<>(); // never iterated
    private final Map<RequestId, ByteString> bodies = new TreeMap<>();
    private final Map<List<ClientId>, Long> firstSampleMicros = new HashMap<>(); // never iterated
    private final Set<EqualOrders> lostOrders = new HashSet<>(); // never iterated
    private final Map<EqualOrders, Long> firstReplyMicros = new HashMap<>(); // never iterated

    /** The replies whose batch may have convicted their buyer. */
    private final ListMultimap<ClientId, Trade> newReplies = ArrayListMultimap.create();

    /** The claimant of each dispute of the {@link DisputingService}, until its handler gets the verdict. */
    private final Map<Long, ClientId> claimants = new TreeMap<>();

    private final Map<Long, Verdict> undelivered = new TreeMap<>();
    private long newestRequest;

    CourtModel(ActivityCounts tally, RunningTime running) {
        this.running = running;
        this.tally = tally;
        trails = new MoneyTrailModel(tally, what -> wrong.add(new Wrong(InvariantId.CORRECT_REPLIES, what)));
    }

    List<Wrong> takeWrong() {
        List<Wrong> taken = List.copyOf(wrong);
        wrong.clear();
        return taken;
    }

    /** The keys that a proof has convicted so far. */
    Set<ClientId> proven() {
        return proven;
    }

    /** Applies a successful command. */
    void done(ByteString payload, ClientId signer, Reply reply, long nowMicros) {
        if (isSuspended(signer, nowMicros)) {
            FORBIDDEN_TO_THE_SUSPENDED.stream()
                    .filter(type -> NamedRequest.decode(payload, type).isPresent())
                    .forEach(type -> broken(signer + " is suspended, and its " + type.getSimpleName() + " is done"));
        }
        NamedRequest.decode(payload, Dispute.class).ifPresent(dispute -> {
            openCases.add(NamedRequest.answer(dispute, reply).orThrow());
            trade(dispute.request()).ifPresent(trade -> trade.isDisputed = true);
        });
        NamedRequest.decode(payload, DisputingService.Complain.class).ifPresent(complaint -> {
            long number = NamedRequest.answer(complaint, reply).orThrow();
            openCases.add(number);
            claimants.put(number, signer);
        });
        NamedRequest.decode(payload, Concede.class).ifPresent(concede -> conceders.put(concede.caseNumber(), signer));
        NamedRequest.decode(payload, DecideCase.class)
                .ifPresent(order -> orderedPercents.put(order.caseNumber(), order.claimantPercent()));
        NamedRequest.decode(payload, OfferSplit.class)
                .ifPresent(offer -> consents.add(new Consent(offer.caseNumber(), signer, offer.claimantPercent())));
        NamedRequest.decode(payload, AcceptSplit.class)
                .ifPresent(accept -> consents.add(new Consent(accept.caseNumber(), signer, accept.claimantPercent())));
        NamedRequest.decode(payload, RevealVote.class)
                .ifPresent(reveal -> openedSeals.add(new OpenedSeal(
                        reveal.caseNumber(), reveal.vote(), Panel.seal(signer, reveal.vote(), reveal.salt()))));
    }

    /** An order that is sent again gets its old request. */
    void ordered(ServiceRequest request, long nowMicros) {
        if (request.terms().number() > newestRequest && isSuspended(request.provider(), nowMicros)) {
            broken(request.provider() + " is suspended, and gets an order");
        }
        bodies.putIfAbsent(request.id(), request.body());
        newestRequest = Math.max(newestRequest, request.terms().number());
    }

    void replied(ServiceRequest request, long nowMicros) {
        long windowEndMicros = running.after(request.terms().typeTerms().disputeWindowMicros());
        Trade trade = new Trade(
                new EqualOrders(request.provider(), bodies.getOrDefault(request.id(), ByteString.EMPTY)),
                request.terms(),
                windowEndMicros);
        Long first = firstSampleMicros.putIfAbsent(List.of(request.provider(), request.buyer()), nowMicros);
        if (!suspendedUntilMicros.containsKey(request.buyer())
                && (first == null || nowMicros - first < MarketLimits.DAY_MICROS)) {
            trade.isSampled = Optional.of(first == null);
        }
        firstReplyMicros.putIfAbsent(trade.order, nowMicros);
        newReplies.put(request.buyer(), trade);
        trades.put(request.id(), trade);
    }

    void saw(List<Hop> newHops) {
        trails.saw(newHops);
    }

    private boolean isSuspended(ClientId key, long nowMicros) {
        return nowMicros < suspendedUntilMicros.getOrDefault(key, 0L);
    }

    private Optional<Trade> trade(RequestId request) {
        return Optional.ofNullable(trades.get(request));
    }

    void heard(Verdict verdict) {
        if (verdict.ground() instanceof Verdict.Decision decision) {
            decided(verdict.number(), decision);
            if (claimants.containsKey(verdict.number())) {
                undelivered.put(verdict.number(), verdict);
            }
            return;
        } else if (!verdict.suspends()) {
            if (List.of(Matter.POOR_GOODS, Matter.DENIAL).contains(verdict.offense())) {
                tally.count(Kind.ALARMS);
            }
            return;
        }
        newReplies.get(verdict.accused()).forEach(trade -> trade.isSampled = Optional.empty());
        suspendedUntilMicros.put(verdict.accused(), micros(verdict.at().plus(CourtRules.SUSPENSION)));
        if (verdict.ground() instanceof Verdict.Proof) {
            proven.add(verdict.accused());
        } else {
            tally.count(Kind.ALARMS);
        }
    }

    /** A handler gets each verdict of its own service once, and acts for the claimant. */
    void heard(DisputingService.ClaimSettled event) {
        Verdict verdict = undelivered.remove(event.caseNumber());
        if (!event.client().equals(claimants.remove(event.caseNumber()))
                || verdict == null
                || !verdict.outcome().equals(Optional.of(event.outcome()))) {
            broken("a service gets " + event + ", and its undelivered verdict is " + verdict);
        }
        tally.count(Kind.SERVICE_VERDICTS);
    }

    /** The prices that the {@link DisputingService} must still hold. */
    long escrowedForClaims() {
        return claimants.size() * DisputingService.PRICE;
    }

    private void decided(long number, Verdict.Decision decision) {
        if (!openCases.remove(number)) {
            broken("case " + number + " has a verdict, and was not open");
        }
        decision.request().flatMap(this::trade).ifPresent(trade -> {
            trade.outcome = Optional.of(countsAs(decision));
            trade.buyerPercent = decision.claimantPercent();
        });
        for (Panel panel : decision.panels()) {
            checkVotes(number, decision.matter(), panel);
            StatedError.fault(panel, decision.assumptions(), panel.ballots().size())
                    .ifPresent(this::miscounted);
        }
        tally.decided(decision);
        trails.published(number, decision);
        boolean isWhole = decision.claimantPercent() == (decision.outcome().isForClaimant() ? WHOLE_PERCENT : 0);
        if (!hasGround(number, decision) || isWhole == (decision.outcome() == Outcome.SPLIT)) {
            miscounted("case " + number + " is " + decision.outcome() + " with " + decision.claimantPercent()
                    + " % for the claimant, and neither a majority, its litigants nor the authority have said so");
        }
    }

    /** Silence never ends a case. */
    private boolean hasGround(long number, Verdict.Decision decision) {
        Matter matter = decision.matter();
        int percent = decision.claimantPercent();
        boolean isOrdered = orderedPercents.getOrDefault(number, -1) == percent;
        boolean isAgreed = Stream.of(matter.claimant(), matter.accused())
                .allMatch(litigant -> consents.contains(new Consent(number, litigant, percent)));
        return switch (decision.outcome()) {
            case UPHELD -> hasMajority(decision, Vote.UPHOLD);
            case REJECTED -> hasMajority(decision, Vote.REJECT);
            case UNJUDGED -> hasMajority(decision, Vote.ABSTAIN);
            case CONCEDED -> matter.accused().equals(conceders.get(number));
            case ABANDONED -> matter.claimant().equals(conceders.get(number));
            case AWARDED, DISMISSED -> isOrdered;
            case SPLIT -> decision.reason().isPresent() ? isOrdered : isAgreed;
        };
    }

    private static boolean hasMajority(Verdict.Decision decision, Vote vote) {
        return Streams.findLast(decision.panels().stream())
                .filter(last -> last.count(vote) > last.seats() / 2)
                .isPresent();
    }

    /** A seller that gives up more than half has lost. So has a litigant that agrees to a split while it trails in the votes. */
    private static Outcome countsAs(Verdict.Decision decision) {
        if (decision.outcome() != Outcome.SPLIT) {
            return decision.outcome();
        }
        List<Integer> leads = decision.panels().stream()
                .filter(panel -> decision.reason().isEmpty())
                .map(panel -> Integer.signum(panel.count(Vote.UPHOLD) - panel.count(Vote.REJECT)))
                .toList();
        if (decision.claimantPercent() > WHOLE_PERCENT / 2 || leads.contains(1)) {
            return Outcome.CONCEDED;
        }
        return leads.contains(-1) ? Outcome.ABANDONED : Outcome.SPLIT;
    }

    private void checkVotes(long number, Matter matter, Panel panel) {
        Set<ClientId> excluded = new TreeSet<>(List.of(matter.claimant(), matter.accused()));
        for (Ballot ballot : panel.ballots()) {
            if (!excluded.add(ballot.arbiter())) {
                miscounted(ballot.arbiter() + " is a litigant in case " + number + ", or has two seats on its panel");
            }
            ballot.vote()
                    .filter(vote -> !openedSeals.contains(
                            new OpenedSeal(number, vote, ballot.seal().orElse(Digest.ZERO))))
                    .ifPresent(vote -> miscounted(
                            ballot.arbiter() + " votes " + vote + " in case " + number + ", and has not sealed that"));
        }
    }

    /** Ends a trade, and returns the part of its price that the buyer must get back. */
    long settle(CourtCommands.TradeSettled event, long nowMicros) {
        RequestId request = event.request();
        Optional<Trade> open = trade(request).filter(trade -> !trade.isSettled);
        if (open.filter(trade -> trade.isDisputed == trade.outcome.isPresent()).isEmpty()) {
            broken("the price of " + request + " leaves its escrow twice, or before its verdict");
        }
        open.ifPresent(trade -> {
            trade.isSettled = true;
            checkLoss(trade, event, nowMicros);
        });
        return event.price() * open.map(trade -> trade.buyerPercent).orElse(0) / WHOLE_PERCENT;
    }

    /** A lost case takes exactly the warranty, unless a proof has taken the bond. */
    private void checkLoss(Trade trade, CourtCommands.TradeSettled event, long nowMicros) {
        boolean isLost = trade.outcome.filter(Outcome::isForClaimant).isPresent();
        boolean isRemembered = nowMicros - firstReplyMicros.getOrDefault(trade.order, 0L)
                < TimeUnit.MICROSECONDS.convert(CourtRules.MEMORY);
        if (isLost && !lostOrders.add(trade.order)) {
            trade.isSampled = isRemembered ? Optional.of(false) : Optional.empty();
        }
        long due = isLost ? trade.warranty : 0;
        boolean mayBeLess = proven.contains(trade.order.seller);
        if (event.warrantyLost() > due || (event.warrantyLost() < due && !mayBeLess)) {
            broken(trade.order.seller + " should lose " + due + ": " + event);
        }
    }

    /** Compares a replica's court with the model. Both have seen the same batches. */
    void compare(GroupState state) {
        CourtService court = state.service(CourtService.class);
        long held = MarketInvariants.definedAsset(state)
                .map(asset -> state.service(LedgerService.class)
                        .balance(Money.account(Court.TAG), asset)
                        .value())
                .orElse(0L);
        if (held != court.liabilities()) {
            broken("the court's account holds " + held + ", and the court owes " + court.liabilities());
        }
        openCases.forEach(number -> checkDeadline(number, state));
        trails.checkVerdicts(state);
        undelivered.values().stream()
                .filter(verdict -> micros(verdict.at()) < state.agreedTimeMicros())
                .forEach(verdict -> broken("verdict " + verdict.number() + " has not reached its service"));
        newReplies.clear();
        ListMultimap<ClientId, Trade> waiting = ArrayListMultimap.create();
        for (Iterator<Trade> oldest = trades.values().iterator(); oldest.hasNext(); ) {
            Trade trade = oldest.next();
            ClientId seller = trade.order.seller;
            if (!trade.isSettled && !trade.isDisputed && running.hasPassed(trade.windowEndMicros)) {
                broken("a dispute window of " + seller + " is open after " + trade.windowEndMicros);
            }
            Set<Integer> before = scores.computeIfAbsent(seller, first -> Set.of(0));
            if (trade.isSettled && !waiting.containsKey(seller)) {
                scores.put(seller, observe(trade, before));
                oldest.remove();
            } else if (trade.isSampled.orElse(true)) {
                waiting.put(seller, trade);
            }
        }
        scores.replaceAll((seller, possible) -> checkScore(court.record(seller), possible, waiting.get(seller)));
    }

    /** Each phase ends in time, and begins once for each panel. A case may wait only once the whole roll has seats. */
    private void checkDeadline(long number, GroupState state) {
        LookUpCase query = new LookUpCase(number);
        Optional<CourtCase> found = ExecutorOutput.read(state, query).value();
        if (found.isEmpty()) {
            broken("case " + number + " is gone without a verdict");
            return;
        }
        CourtCase open = found.get();
        trails.saw(open, state);
        if (open.phase() == CourtCase.Phase.WAITING) {
            if (open.panel().seats() < open.panel().rollSize()) {
                broken("case " + number + " waits, and its panel is not drawn anew: " + open.panel());
            }
            tally.count(Kind.WAITS);
            return;
        }
        long endMicros = deadlinesMicros.computeIfAbsent(
                new CaseStep(number, open.panels().size(), open.phase()),
                step -> running.after(Math.min(
                        TimeUnit.MICROSECONDS.convert(open.responseTime()),
                        micros(open.deadline()) - state.agreedTimeMicros())));
        if (running.hasPassed(endMicros) || open.panels().size() > 2) {
            broken("case " + number + " is still in the phase " + open.phase() + " after the running time "
                    + endMicros);
        }
    }

    private static Set<Integer> observe(Trade trade, Set<Integer> before) {
        Set<Integer> after = new TreeSet<>();
        Outcome outcome = trade.outcome.orElse(Outcome.REJECTED);
        for (int score : before) {
            if (outcome == Outcome.SPLIT || !trade.isSampled.orElse(false)) {
                after.add(score);
            }
            if (outcome != Outcome.SPLIT && trade.isSampled.orElse(true)) {
                int next = TEST.next(score, outcome.isForClaimant());
                after.add(TEST.isAlarm(next) ? 0 : next);
            }
        }
        return after;
    }

    /** The test waits at the first unsettled trade that it observes. It may have passed those that the model is unsure of. */
    private Set<Integer> checkScore(MemberRecord seller, Set<Integer> taken, List<Trade> waiting) {
        Set<Integer> possible = new TreeSet<>(taken);
        Set<Integer> ahead = taken;
        for (Trade trade : waiting) {
            if (trade.isSettled) {
                ahead = observe(trade, ahead);
                possible.addAll(ahead);
            } else if (trade.isSampled.isPresent()) {
                break;
            }
        }
        int points = seller.integrity().scores().stream()
                .filter(score -> score.offense().equals(Matter.POOR_GOODS))
                .mapToInt(MemberRecord.Score::points)
                .sum();
        if (!possible.contains(points)) {
            miscounted(seller.key() + " has a score of " + points + ", and its trades in order give " + possible);
        }
        return waiting.isEmpty() ? Set.of(points) : taken;
    }

    private static long micros(Instant time) {
        return ChronoUnit.MICROS.between(Instant.EPOCH, time);
    }

    private void broken(String what) {
        wrong.add(new Wrong(DEADLINES_ARE_MET, what));
    }

    private void miscounted(String what) {
        wrong.add(new Wrong(NO_FALSE_ACCUSATION, what));
    }
}
