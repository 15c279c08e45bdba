package org.kingcobra.workload.consortium;

import com.google.common.collect.ImmutableMap;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.ReadEvents;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.consortium.FactoringApi.Access;
import org.kingcobra.workload.consortium.FactoringApi.Annotate;
import org.kingcobra.workload.consortium.FactoringApi.Book;
import org.kingcobra.workload.consortium.FactoringApi.Bound;
import org.kingcobra.workload.consortium.FactoringApi.Browse;
import org.kingcobra.workload.consortium.FactoringApi.Bulletin;
import org.kingcobra.workload.consortium.FactoringApi.Compute;
import org.kingcobra.workload.consortium.FactoringApi.Decree;
import org.kingcobra.workload.consortium.FactoringApi.Desk;
import org.kingcobra.workload.consortium.FactoringApi.Dismiss;
import org.kingcobra.workload.consortium.FactoringApi.Ending;
import org.kingcobra.workload.consortium.FactoringApi.Invoice;
import org.kingcobra.workload.consortium.FactoringApi.InvoiceChanged;
import org.kingcobra.workload.consortium.FactoringApi.InvoiceId;
import org.kingcobra.workload.consortium.FactoringApi.ListStamps;
import org.kingcobra.workload.consortium.FactoringApi.Meddle;
import org.kingcobra.workload.consortium.FactoringApi.Occupy;
import org.kingcobra.workload.consortium.FactoringApi.Offer;
import org.kingcobra.workload.consortium.FactoringApi.Purge;
import org.kingcobra.workload.consortium.FactoringApi.Remark;
import org.kingcobra.workload.consortium.FactoringApi.Remind;
import org.kingcobra.workload.consortium.FactoringApi.Reminder;
import org.kingcobra.workload.consortium.FactoringApi.Selection;
import org.kingcobra.workload.consortium.FactoringApi.Settle;
import org.kingcobra.workload.consortium.FactoringApi.Settled;
import org.kingcobra.workload.consortium.FactoringApi.Show;
import org.kingcobra.workload.consortium.FactoringApi.Side;
import org.kingcobra.workload.consortium.FactoringApi.Stamp;
import org.kingcobra.workload.consortium.FactoringApi.Summarize;
import org.kingcobra.workload.consortium.FactoringApi.Vacate;
import org.kingcobra.workload.consortium.FactoringApi.Withdraw;

/** Generates requests for {@link Factoring}. It looks at the model, so most of them meet something that exists. */
final class FactoringRequestGenerator {
    private static final List<String> BANKS = List.of("acme", "bolt", "cedar", "delta", "ember", "", "bol");
    private static final int NUMBERS = 24;
    private static final long SECOND_MICROS = 1_000_000;

    private final RandomStream random;
    private final ConsortiumOracle oracle;

    /** Positions that followers hold. A recovery may drop their events. */
    private final List<ReadEvents.Position> positions = new ArrayList<>();

    FactoringRequestGenerator(RandomStream random, ConsortiumOracle oracle) {
        this.random = random;
        this.oracle = oracle;
    }

    /** A handler prints the desk, so the model checks the order of its map. */
    private static Desk desk(int labels, String party) {
        return new Desk(
                Collections.nCopies(labels, party),
                labels % 2 == 0 ? Map.of() : ImmutableMap.of("pens", (long) labels, "ink", 0L, "paper", -1L));
    }

    private boolean oneIn(int cases) {
        return random.below(cases) == 0;
    }

    RequestedOperation command(String party) {
        return sometimesBroken(
                switch (random.below(21)) {
                    case 0, 1, 2, 3, 4, 5, 6 -> offer(party, 1 + random.below(oneIn(3) ? 12 : 3), remark());
                    case 7, 8, 9 -> {
                        Book book = book();
                        yield new Annotate(
                                book,
                                oneIn(10) ? new InvoiceId(tooLong() + "x".repeat(16), 0) : invoice(book),
                                remark());
                    }
                    case 10, 11 -> new Withdraw(book(), number());
                    case 12 -> new Purge(selection(), ending());
                    case 13, 14 -> remind();
                    case 15 ->
                        oracle.model.timers.ids().isEmpty() || oneIn(2)
                                ? new Vacate(random.below(5))
                                : new Dismiss(random.pick(oracle.model.timers.ids()));
                    case 16, 17 -> new Occupy(random.below(5), desk(random.below(12), party));
                    case 18 -> new Settle(stamp(), oneIn(2), ending());
                    case 19 -> new CarelessService.Blunder(random.pick(CarelessService.Mistake.class));
                    default -> oneIn(4) ? stamp() : new Compute(random.below(1_000_000), 1);
                });
    }

    RequestedOperation query(String party) {
        Book book = book();
        return switch (random.below(16)) {
            case 0, 1, 2, 3 -> sometimesBroken(new Show(book, invoice(book)));
            case 4, 5, 6 -> readEvents(party);
            case 7 -> RequestedOperation.of(new Summarize());
            case 8 ->
                RequestedOperation.of(random.pick(List.of(
                        new ListStamps(), new Meddle(), new Vacate(0), new Compute(EnvelopeWork.CLIENT_STEPS_MAX, 0))));
            default -> RequestedOperation.of(new Browse(selection(), 1 + random.below(NUMBERS)));
        };
    }

    /** A command that takes as much storage or work as it can get. */
    RequestedOperation greedy(String party) {
        return RequestedOperation.of(
                switch (random.below(4)) {
                    case 0 -> new Compute(EnvelopeWork.CLIENT_STEPS_MAX - random.below(4) * 10_000L, 0);
                    case 1 -> new Compute(EnvelopeWork.CLIENT_STEPS_MAX / (2 + random.below(12)), 0);
                    default -> offer(party, NUMBERS / 2, "g".repeat(random.pick(List.of(300, 2_000, 9_000))));
                });
    }

    Decree decree() {
        return new Decree(oneIn(20) ? "d".repeat(9_000) : oneIn(2) ? "again" : remark(), ending());
    }

    String topic(String party) {
        return switch (random.below(8)) {
            case 0, 1 -> NamedRequest.topic(Bulletin.class, "");
            case 2 -> NamedRequest.topic(Settled.class, "");
            case 3 -> NamedRequest.topic(InvoiceChanged.class, random.pick(BANKS));
            case 4 -> NamedRequest.topic(InvoiceChanged.class, oneIn(4) ? "x/" + party : party);
            default -> NamedRequest.topic(InvoiceChanged.class, party);
        };
    }

    private RequestedOperation sometimesBroken(Object request) {
        NamedRequest valid =
                NamedRequest.decode(NamedRequest.payloadOf(request)).orElseThrow();
        ByteString junk = ByteString.copyFromUtf8("????");
        return new RequestedOperation(
                NamedRequest.TAG,
                switch (random.below(150)) {
                    case 0 -> junk;
                    case 1 -> new NamedRequest("Unknown", valid.body()).encode();
                    case 2 -> new NamedRequest(valid.name(), junk).encode();
                    case 3 -> new NamedRequest(valid.name(), valid.body(), junk, valid.answerHashes()).encode();
                    case 4 -> new NamedRequest(valid.name(), valid.body(), valid.requestHashes(), junk).encode();
                    default -> valid.encode();
                });
    }

    private Offer offer(String party, int count, String remark) {
        String reference = count == 1 && oneIn(8) ? tooLong() : oneIn(4) ? "shared" : party;
        long amount = count == 1 && oneIn(4) ? Invoice.UNMIGRATABLE_AMOUNT : random.below(1_000);
        return new Offer(
                book(),
                Math.min(number(), NUMBERS - count),
                count,
                random.pick(BANKS),
                reference,
                amount,
                remark,
                !oneIn(3),
                ending());
    }

    /** A key near the limit, on either side. */
    private String tooLong() {
        return "k".repeat(ServiceMap.KEY_BYTES_MAX - random.below(6));
    }

    private Remind remind() {
        long untilMicros = oracle.reference().state().agreedTimeMicros() + random.below(60) * SECOND_MICROS;
        FactoringApi.Timing timing = random.pick(FactoringApi.Timing.class);
        return new Remind(
                (random.below(12) + (timing == FactoringApi.Timing.PERIODIC ? 1 : -2)) * SECOND_MICROS,
                timing,
                new Reminder(
                        NUMBERS + random.below(3),
                        random.pick(Ending.class),
                        untilMicros,
                        oneIn(3),
                        oneIn(4),
                        oneIn(4)));
    }

    private Stamp stamp() {
        return new Stamp(" " + random.below(100), ending());
    }

    private Book book() {
        return oneIn(8) ? Book.CREDITS : random.pick(List.of(Book.DRAFTS, Book.INVOICES));
    }

    private int number() {
        return random.below(NUMBERS) - 2;
    }

    private InvoiceId invoice(Book book) {
        List<InvoiceId> ids = oracle.model.book(book).ids();
        return ids.isEmpty() || oneIn(6) ? new InvoiceId(random.pick(BANKS), number()) : random.pick(ids);
    }

    private Ending ending() {
        return oneIn(4) ? random.pick(Ending.class) : Ending.SUCCEED;
    }

    private String remark() {
        return switch (random.below(16)) {
            case 0 -> InvoiceChanged.VOID;
            case 1, 2, 3 -> "r".repeat(Remark.CHARACTERS_MAX - 1) + " is cut after the space";
            default -> "r".repeat(random.below(100));
        };
    }

    private Selection selection() {
        List<Bound> bounds = Stream.generate(() -> new Bound(random.pick(Side.class), number(), random.pick(BANKS)))
                .limit(random.below(3))
                .toList();
        return new Selection(book(), random.pick(Access.class), random.pick(BANKS), bounds, oneIn(2));
    }

    private RequestedOperation readEvents(String party) {
        ModelEvents events = oracle.model.events;
        ReadEvents.Position recent = events.position(Math.max(0, events.all().size() - random.below(20)));
        positions.add(recent);
        ReadEvents.Position after = random.pick(List.of(
                recent, recent, random.pick(positions), new ReadEvents.Position(recent.number() + random.below(2), 1)));
        ReadEvents query = new ReadEvents(
                oneIn(2) ? ReadEvents.Start.POSITION : random.pick(ReadEvents.Start.class),
                after,
                Stream.generate(() -> topic(party))
                        .map(topic -> oneIn(3) ? ReadEvents.allSubjectsOf(ReadEvents.nameOf(topic)) : topic)
                        .limit(1L + random.below(2))
                        .toList(),
                oneIn(8) ? List.of(RecordCodec.of(InvoiceChanged.class).hashes()) : List.of());
        return toEventsOf(Factoring.NAME, query);
    }

    static RequestedOperation toEventsOf(String service, ReadEvents query) {
        return new RequestedOperation(
                NamedRequest.TAG,
                new NamedRequest(
                                ReadEvents.nameFor(service),
                                RecordCodec.of(ReadEvents.class).encode(query))
                        .encode());
    }
}
