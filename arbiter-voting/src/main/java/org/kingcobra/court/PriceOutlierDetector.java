package org.kingcobra.court;

import com.google.common.collect.Iterables;
import com.google.common.graph.GraphBuilder;
import com.google.common.graph.MutableGraph;
import com.google.common.graph.Traverser;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.math.Cusum;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.court.MemberRecord.Note;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.ServiceRequest;
import org.kingcobra.market.ServiceRequest.RequestState;
import org.kingcobra.market.ServiceRequest.RequestTerms;
import org.kingcobra.market.TypeId;

/**
 * Compares the prices paid for each request type once a day, and adds a note to members whose prices are persistent
 * outliers.
 *
 * <p>A note is advisory and causes no sanction. Honest prices also vary, and an attacker may control the sellers used
 * for comparison.
 */
final class PriceOutlierDetector {
    /** An honest member may stand out on one day of seven. Twelve days in a row give a note. */
    private static final Cusum TEST = Cusum.of(Rational.of(1, 7), Rational.of(4, 7), 24);

    /** A median needs this many sellers. */
    private static final int PEERS_MIN = 3;

    private static final int STEPS_PER_EDGE = 4;

    private record Sale(TypeId type, ClientId seller) {}

    /** The highest price of the day, and the value that the type declared. */
    private record Price(long price, long value) {}

    /** A member has paid another more than the value. */
    private record Overpayment(TypeId type, ClientId buyer, ClientId seller) {}

    private record DayEnd(TypeId type) {}

    private record Subject(ClientId key, String kind, TypeId type) {}

    private record Notes(List<Note> newestFirst) {}

    private final Definition service;
    private final Members members;
    private final ServiceMap<Sale, Price> prices;

    /** The number of a type's prices, so that a sale need not read them. Release 1 has stored prices without it. */
    private final ServiceMap<TypeId, Integer> peerCounts;

    private final ServiceMap<Overpayment, Done> overpayments;
    private final ServiceMap<Subject, Integer> scores;
    private final ServiceMap<ClientId, Notes> notes;

    PriceOutlierDetector(Definition service, Members members) {
        this.service = service;
        this.members = members;
        prices = service.map("prices", Sale.class, Price.class);
        peerCounts = service.since(2).map("price-counts", TypeId.class, Integer.class);
        overpayments = service.map("overpayments", Overpayment.class, Done.class);
        scores = service.map("price-scores", Subject.class, Integer.class);
        notes = service.map("notes", ClientId.class, Notes.class);
        service.on(MarketService.RequestEnded.class, (end, call) -> ended(end.request(), call));
        service.timer(DayEnd.class, (end, call) -> compare(end.type, call));
        service.on(Members.MembershipChanged.class, (change, call) -> {
            scores.withPrefix(change.key()).clear();
            notes.remove(change.key());
        });
    }

    /** The next midnight of agreed time, in UTC. */
    static Instant nextDay(Invocation call) {
        return call.now().truncatedTo(ChronoUnit.DAYS).plus(Duration.ofDays(1));
    }

    private void ended(ServiceRequest request, Invocation call) {
        RequestTerms terms = request.terms();
        if (request.state() != RequestState.REPLIED || terms.price() == 0 || !members.contains(request.provider())) {
            return;
        }
        Sale sale = new Sale(terms.type(), request.provider());
        Optional<Price> known = prices.get(sale);
        if (known.isEmpty()) {
            int peers = peerCounts
                    .get(terms.type())
                    .orElseGet(() -> prices.withPrefix(terms.type()).size());
            if (peers >= CourtLimits.PRICES_PER_TYPE || prices.size() >= CourtLimits.PRICES) {
                return;
            } else if (peers == 0) {
                call.at(nextDay(call), new DayEnd(terms.type()));
            }
            peerCounts.put(terms.type(), peers + 1);
        }
        long value = terms.typeTerms().value();
        if (known.filter(highest -> highest.price >= terms.price()).isEmpty()) {
            prices.put(sale, new Price(terms.price(), value));
        }
        if (value > 0
                && terms.price() > value
                && members.contains(request.buyer())
                && overpayments.size() < CourtLimits.PRICES
                && overpayments.withPrefix(terms.type()).size() < CourtLimits.PRICES_PER_TYPE) {
            overpayments.put(new Overpayment(terms.type(), request.buyer(), request.provider()), Done.DONE);
        }
    }

    private void compare(TypeId type, Invocation call) {
        List<Map.Entry<Sale, Price>> sales = prices.withPrefix(type).entries().toList();
        long median =
                sales.stream().mapToLong(sale -> sale.getValue().price).sorted().toArray()[sales.size() / 2];
        MutableGraph<ClientId> overpaid = GraphBuilder.directed().build();
        overpayments.withPrefix(type).keys().forEach(payment -> overpaid.putEdge(payment.buyer, payment.seller));
        for (Map.Entry<Sale, Price> sale : sales) {
            ClientId seller = sale.getKey().seller;
            Price paid = sale.getValue();
            if (sales.size() >= PEERS_MIN) {
                observe(
                        new Subject(seller, Note.PRICE, type),
                        isMarkedUp(paid.price, median),
                        CourtReason.PRICE_ABOVE_MEDIAN.with(paid.price, median),
                        call);
            }
            if (paid.value > 0) {
                observe(
                        new Subject(seller, Note.PARITY, type),
                        isMarkedUp(paid.price, paid.value),
                        CourtReason.PRICE_ABOVE_VALUE.with(paid.price, paid.value),
                        call);
                observe(
                        new Subject(seller, Note.CYCLE, type),
                        isOnCycle(seller, overpaid),
                        CourtReason.OVERPAYMENT_CYCLE.with(paid.value),
                        call);
            }
        }
        prices.withPrefix(type).clear();
        peerCounts.remove(type);
        overpayments.withPrefix(type).clear();
    }

    /** Whether a price is more than 1.25 times the norm. */
    private static boolean isMarkedUp(long price, long norm) {
        return 4 * price > 5 * norm;
    }

    private boolean isOnCycle(ClientId key, MutableGraph<ClientId> overpaid) {
        if (!overpaid.nodes().contains(key) || overpaid.outDegree(key) == 0) {
            return false;
        }
        service.spend((long) STEPS_PER_EDGE * overpaid.edges().size());
        return Iterables.contains(Traverser.forGraph(overpaid).breadthFirst(overpaid.successors(key)), key);
    }

    private void observe(Subject subject, boolean standsOut, String observed, Invocation call) {
        int points = TEST.next(scores.getOrDefault(subject, 0), standsOut);
        scores.remove(subject);
        if (!members.contains(subject.key)) {
            return;
        } else if (TEST.isAlarm(points)) {
            add(subject.key, new Note(subject.kind, subject.type, call.now(), observed));
        } else if (points > 0 && scores.withPrefix(subject.key).size() < CourtLimits.NOTES_PER_MEMBER) {
            scores.put(subject, points);
        }
    }

    /** Adds a note, in place of one of the same kind and type. */
    void add(ClientId key, Note note) {
        Stream<Note> others = of(key).stream()
                .filter(old -> !(old.kind().equals(note.kind()) && old.type().equals(note.type())));
        notes.put(
                key,
                new Notes(Stream.concat(Stream.of(note), others)
                        .limit(CourtLimits.NOTES_PER_MEMBER)
                        .toList()));
    }

    List<Note> of(ClientId key) {
        return notes.get(key).map(Notes::newestFirst).orElse(List.of());
    }
}
