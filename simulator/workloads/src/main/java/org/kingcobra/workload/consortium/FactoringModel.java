package org.kingcobra.workload.consortium;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.ReadEvents;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.sim.internal.model.ModelPermits;
import org.kingcobra.workload.consortium.FactoringApi.Annotate;
import org.kingcobra.workload.consortium.FactoringApi.Book;
import org.kingcobra.workload.consortium.FactoringApi.Browse;
import org.kingcobra.workload.consortium.FactoringApi.Bulletin;
import org.kingcobra.workload.consortium.FactoringApi.Compute;
import org.kingcobra.workload.consortium.FactoringApi.Decree;
import org.kingcobra.workload.consortium.FactoringApi.Dismiss;
import org.kingcobra.workload.consortium.FactoringApi.Ending;
import org.kingcobra.workload.consortium.FactoringApi.Excerpt;
import org.kingcobra.workload.consortium.FactoringApi.Invoice;
import org.kingcobra.workload.consortium.FactoringApi.InvoiceChanged;
import org.kingcobra.workload.consortium.FactoringApi.InvoiceId;
import org.kingcobra.workload.consortium.FactoringApi.ListStamps;
import org.kingcobra.workload.consortium.FactoringApi.Meddle;
import org.kingcobra.workload.consortium.FactoringApi.Occupy;
import org.kingcobra.workload.consortium.FactoringApi.Offer;
import org.kingcobra.workload.consortium.FactoringApi.Overview;
import org.kingcobra.workload.consortium.FactoringApi.Purge;
import org.kingcobra.workload.consortium.FactoringApi.Reason;
import org.kingcobra.workload.consortium.FactoringApi.Remark;
import org.kingcobra.workload.consortium.FactoringApi.Remind;
import org.kingcobra.workload.consortium.FactoringApi.Settle;
import org.kingcobra.workload.consortium.FactoringApi.Settled;
import org.kingcobra.workload.consortium.FactoringApi.Show;
import org.kingcobra.workload.consortium.FactoringApi.Stamp;
import org.kingcobra.workload.consortium.FactoringApi.StampList;
import org.kingcobra.workload.consortium.FactoringApi.Summarize;
import org.kingcobra.workload.consortium.FactoringApi.Vacate;
import org.kingcobra.workload.consortium.FactoringApi.Withdraw;

/** Predicts the answers of {@link Factoring} and {@link StampOffice}, without the library's maps, quotas and timers. */
final class FactoringModel {
    private record Handler(Class<?> type, RecordCodec<?> answer, BiFunction<Object, ModelCall, Object> rule) {
        RecordCodec<?> request() {
            return RecordCodec.of(type);
        }
    }

    final ModelStorage storage;
    final ModelEvents events;
    final ModelTimers timers;

    private final ModelJournal journal;
    private final PartyModel parties;
    private final ModelLeasedMap desks;
    private final ModelDelays delays;
    private final Map<Book, ModelIndexedMap> books = new EnumMap<>(Book.class);
    private final Map<String, Handler> handlers = new TreeMap<>();
    private final List<String> stamps = new ArrayList<>();
    private final ModelJournal.Cell<String> motto;
    private final ModelJournal.Cell<Long> lastId;
    private final ModelJournal.Cell<Long> settled;
    private final ModelJournal.Cell<Long> heard;
    private long leastSteps;

    FactoringModel(ModelJournal journal, PartyModel parties) {
        this.journal = journal;
        this.parties = parties;
        storage = new ModelStorage(journal, parties);
        events = new ModelEvents(journal);
        delays = new ModelDelays(journal);
        timers = new ModelTimers(journal, storage, delays, parties);
        desks = new ModelLeasedMap(journal, storage, events, delays);
        motto = journal.cell("none");
        lastId = journal.cell(0L);
        settled = journal.cell(0L);
        heard = journal.cell(0L);
        Stream.of(Book.values()).forEach(book -> books.put(book, new ModelIndexedMap(book, journal, storage)));
        book(Book.DRAFTS).store(Factoring.FIRST_DRAFT, Invoice.blank(Factoring.FIRST_DRAFT, "acme"), 1);
        handleInvoices();
        handleOthers();
        handlers.put(
                ReadEvents.nameFor(Factoring.NAME),
                new Handler(
                        ReadEvents.class,
                        RecordCodec.of(ReadEvents.Page.class),
                        (query, call) -> events.read((ReadEvents) query, call)));
    }

    ModelIndexedMap book(Book book) {
        return requireNonNull(books.get(book));
    }

    private ModelIndexedMap book(Book book, ModelCall call) {
        RefusedException.unless(book.since <= call.version(), Reason.NOT_YOURS);
        return book(book);
    }

    /** A lower bound on the work of all requests so far. It only grows, because undone work counts too. */
    long leastSteps() {
        return leastSteps;
    }

    /**
     * The reply to a payload, unless it throws a refusal. The caller makes the step atomic.
     *
     * @param isRead whether the payload came as a read, which must not hold a command
     */
    @SuppressWarnings("unchecked") // Each rule returns its request's type of answer.
    Reply answer(ByteString payload, ModelCall call, boolean isRead) {
        Optional<Request<?>> aboutClients = ModelPermits.requestIn(payload);
        if (aboutClients.isPresent()) {
            return parties.answer(aboutClients.get(), call);
        }
        NamedRequest named =
                NamedRequest.decode(payload).orElseThrow(() -> new RefusedException(CoreStatus.MALFORMED_COMMAND));
        Handler handler = handlers.get(named.name());
        if (handler == null || (handler.type() == Meddle.class && call.version() < 2)) {
            throw new RefusedException(CoreStatus.UNKNOWN_REQUEST);
        }
        RefusedException.unless(!isRead || !Command.class.isAssignableFrom(handler.type()), CoreStatus.NOT_READABLE);
        RefusedException.unless(
                fits(named.requestHashes(), handler.request()) && fits(named.answerHashes(), handler.answer()),
                CoreStatus.TYPES_DIFFER);
        Object request = handler.request()
                .tryDecode(named.body())
                .orElseThrow(() -> new RefusedException(CoreStatus.MALFORMED_COMMAND));
        if (request instanceof Decree && !call.client().equals(ClientId.AUTHORITY)) {
            return govern(parties.proposalOf(payload), call);
        }
        leastSteps += named.body().size();
        ByteString result =
                ((RecordCodec<Object>) handler.answer()).encode(handler.rule().apply(request, call), call.version());
        leastSteps += result.size() / 4;
        RefusedException.unless(result.size() <= Limits.RESULT_BYTES_MAX, CoreStatus.RESULT_TOO_LARGE);
        return Reply.done(result);
    }

    private static boolean fits(ByteString hashes, RecordCodec<?> codec) {
        return hashes.isEmpty() || hashes.equals(codec.hashes());
    }

    /** A command of the authority. At its last approval, a request in it runs as the authority. */
    Reply govern(AuthorityCommandProto command, ModelCall call) {
        return parties.govern(
                command,
                call,
                () -> answer(
                        command.getRequest(), call.as(parties.requester(ClientId.AUTHORITY)), /* isRead= */ false));
    }

    private <Q extends Request<A>, A> void handle(Class<Q> type, BiFunction<Q, ModelCall, A> rule) {
        handlers.put(
                RecordCodec.of(type).name(),
                new Handler(
                        type, NamedRequest.answerCodec(type), (request, call) -> rule.apply(type.cast(request), call)));
    }

    private void handleInvoices() {
        handle(Offer.class, (offer, call) -> {
            ModelIndexedMap book = book(offer.book(), call);
            int written = offer.writeAll(call.party(), (id, invoice) -> book.put(id, invoice, call));
            offer.ending().happen();
            changed(new InvoiceChanged(offer.first(), offer.remark()), call);
            return written;
        });
        handle(Annotate.class, this::annotate);
        handle(Withdraw.class, (withdraw, call) -> {
            InvoiceId id = new InvoiceId(call.party(), withdraw.number());
            Optional<Invoice> old = book(withdraw.book(), call).get(id, call.version());
            book(withdraw.book()).remove(id);
            return old;
        });
        handle(
                Show.class,
                (show, call) -> book(show.book(), call)
                        .get(show.id(), call.version())
                        .filter(invoice -> invoice.debt().concerns(call.party()))
                        .orElseThrow(() -> new RefusedException(Reason.NOT_YOURS)));
        handle(Browse.class, (browse, call) -> {
            ModelIndexedMap book = book(browse.selection().book(), call);
            List<InvoiceId> all = book.select(browse.selection(), call);
            List<InvoiceId> ids = all.stream().limit(browse.limit()).toList();
            Optional<InvoiceId> last = Streams.findLast(all.stream())
                    .filter(id -> book.get(id, call.version()).isPresent());
            List<Invoice> invoices = ids.stream()
                    .map(id -> book.get(id, call.version()).orElseThrow())
                    .toList();
            leastSteps += 32L * (all.size() + 2L * ids.size());
            return new Excerpt(ids, invoices, all.size(), all.isEmpty(), last);
        });
        handle(Purge.class, (purge, call) -> {
            ModelIndexedMap book = book(purge.selection().book(), call);
            book.select(purge.selection(), call).forEach(book::remove);
            purge.ending().happen();
            return book.ids().size();
        });
    }

    private long annotate(Annotate note, ModelCall call) {
        ModelIndexedMap book = book(note.book(), call);
        Invoice next = book.get(note.id(), call.version())
                .orElse(Invoice.blank(note.id(), call.party()))
                .annotated(note.remark());
        book.put(note.id(), next, call);
        return next.amount();
    }

    private void changed(InvoiceChanged event, ModelCall call) {
        events.publish(call.party(), event, call);
        heard.set(heard.get() + 1);
        RefusedException.unless(!event.remark().equals(InvoiceChanged.VOID), Reason.AS_ASKED);
    }

    private void handleOthers() {
        handle(Remind.class, (remind, call) -> timers.set(remind, call));
        handle(Dismiss.class, (dismiss, call) -> {
            timers.cancel(dismiss.timer());
            return Answer.Done.DONE;
        });
        handle(Occupy.class, (occupy, call) -> desks.occupy(occupy.number(), occupy.desk(), call));
        handle(Vacate.class, (vacate, call) -> desks.vacate(vacate.number()));
        handle(Decree.class, (decree, call) -> {
            motto.set(new Remark(decree.motto()).text().strip());
            annotate(new Annotate(Book.DRAFTS, Factoring.FIRST_DRAFT, decree.motto()), call);
            events.publish("", new Bulletin(decree.motto()), call);
            decree.ending().happen();
            return call.client();
        });
        handle(Settle.class, this::settle);
        handle(Stamp.class, (stamp, call) -> {
            throw new RefusedException(Reason.NOT_YOURS);
        });
        handle(ListStamps.class, (query, call) -> new StampList(stamps, heard.get()));
        handle(Compute.class, (compute, call) -> {
            RefusedException.unless(compute.steps() < EnvelopeWork.CLIENT_STEPS_MAX, CoreStatus.TOO_MUCH_WORK);
            leastSteps += compute.steps();
            return "x".repeat(compute.characters());
        });
        handle(CarelessService.Blunder.class, (blunder, call) -> {
            CoreStatus status = blunder.mistake().status;
            throw new RefusedException(status == CoreStatus.REFUSED ? Reason.AS_ASKED : status);
        });
        handle(Meddle.class, (meddle, call) -> false);
        handle(
                Summarize.class,
                (query, call) -> new Overview(
                        call.version(),
                        call.version(),
                        motto.get(),
                        settled.get(),
                        books.values().stream().map(book -> book.ids().size()).toList(),
                        books.values().stream()
                                .map(book -> book.isByDebtReady(call.version()))
                                .toList()));
    }

    private long settle(Settle settle, ModelCall call) {
        RefusedException.unless(!call.party().equals("cedar"), Reason.NOT_YOURS);
        lastId.set(lastId.get() + 1);
        if (settle.stamp().ending() != Ending.REFUSE || !settle.catchesRefusal()) {
            settle.stamp().ending().happen();
            journal.add(stamps, call.party() + settle.stamp().text());
        }
        if (call.version() >= 2) {
            settled.set(settled.get() + 1);
            events.publish("", new Settled(lastId.get()), call);
            putBlank(Book.CREDITS, 0, call);
        }
        settle.ending().happen();
        return lastId.get();
    }

    private void putBlank(Book book, int number, ModelCall call) {
        InvoiceId id = new InvoiceId(call.party(), number);
        book(book).put(id, Invoice.blank(id, call.party()), call);
    }

    /** On a clock reading that advances agreed time: start the new delays, and continue the backfills. */
    void onClockReading(int version, OptionalLong runningClockMicros, long outageMicros) {
        delays.onReading(runningClockMicros, outageMicros);
        for (ModelIndexedMap book : books.values()) {
            if (!book.backfill(version)) {
                return;
            }
        }
    }

    /** Runs the work of {@link #nextDueMicros}, and returns whether it has taken half of the reading's budget. */
    boolean runDueWork(ModelCall reading) {
        ModelCall due = reading.at(nextDueMicros());

        if (desks.nextDueMicros() < timers.nextDueMicros()) {
            desks.expireNext(due, reading.nowMicros());
            return false;
        }
        return timers.runNext(reading.nowMicros(), client -> due.as(parties.requester(client)), (reminder, call) -> {
            putBlank(Book.DRAFTS, reminder.number(), call);
            changed(new InvoiceChanged(reminder.number(), "due"), call);
        });
    }

    void endClockReading(long nowMicros) {
        delays.forgetOld(Math.min(nowMicros, nextDueMicros() - 1));
    }

    long nextDueMicros() {
        return Math.min(timers.nextDueMicros(), desks.nextDueMicros());
    }

    boolean isBackfilling(int version) {
        return books.values().stream().anyMatch(book -> book.isBackfilling(version));
    }

    /** On a recovery: continue ids from its time, so that none from a dropped batch is given out again. */
    void recovered(long clockMicros) {
        events.recovered();
        lastId.set(clockMicros);
        timers.continueAbove(clockMicros);
    }
}
