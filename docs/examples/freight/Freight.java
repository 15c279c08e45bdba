import java.time.Duration;
import java.util.List;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.market.Jobs;

/** A shipper asks for a price, the carrier's worker has an hour to answer, and the shipper has a day to book. */
public final class Freight {
    public enum State {
        ASKED,
        QUOTED,
        BOOKED,
        ENDED
    }

    public record Booking(long id, ClientId shipper, State state, long price) {
        Booking in(State next, long nextPrice) {
            return new Booking(id, shipper, next, nextPrice);
        }
    }

    public record AskPrice(String load) implements Command<Long> {}

    public record PriceJob(long id, String load) {}

    public record AnswerQuote(long id, long price) implements Command<Done> {}

    public record Book(long id) implements Command<Done> {}

    public record Show(long id) implements Query<Booking> {}

    sealed interface Deadline {
        long id();
    }

    record NoQuote(long id) implements Deadline {}

    record NotBooked(long id) implements Deadline {}

    public enum Refusal {
        NOT_YOURS,
        NO_QUOTE
    }

    private final ServiceMap<Long, Booking> bookings;
    private final Jobs<PriceJob> jobs;

    public Freight(Definition service) {
        bookings = service.map("bookings", Long.class, Booking.class);
        jobs = Jobs.declare(
                service, "quotes", PriceJob.class, worker -> worker.isOf("carrier"), (job, _, _) -> giveUp(job.id()));
        service.command(AskPrice.class, this::ask);
        service.guardedBy(jobs::requireWorker).action(AnswerQuote.class, this::quote);
        service.action(Book.class, this::book);
        service.timer(Deadline.class, (deadline, _) -> end(deadline.id()));
        service.query(Show.class, (show, reader) -> own(show.id(), reader.client()));
    }

    private long ask(AskPrice ask, Invocation call) {
        long id = call.nextId();
        Booking asked = new Booking(id, call.client(), State.ASKED, 0);
        bookings.put(id, asked, call.afterRunningTime(Duration.ofHours(1), new NoQuote(id)));
        jobs.add(new PriceJob(id, ask.load()), call);
        return id;
    }

    /** A late answer is ignored, because a refusal would make the worker try again. */
    private void quote(AnswerQuote quote, Invocation call) {
        bookings.get(quote.id())
                .filter(booking -> booking.state() == State.ASKED)
                .ifPresent(asked -> {
                    Booking quoted = asked.in(State.QUOTED, quote.price());
                    bookings.put(
                            asked.id(), quoted, call.afterRunningTime(Duration.ofDays(1), new NotBooked(asked.id())));
                });
    }

    private void book(Book book, Invocation call) {
        Booking booking = own(book.id(), call.client());
        call.require(booking.state() == State.QUOTED, Refusal.NO_QUOTE);
        bookings.put(book.id(), booking.in(State.BOOKED, booking.price()));
    }

    private void giveUp(long id) {
        bookings.get(id).filter(booking -> booking.state() == State.ASKED).ifPresent(_ -> end(id));
    }

    private void end(long id) {
        bookings.put(id, bookings.get(id).orElseThrow().in(State.ENDED, 0));
    }

    private Booking own(long id, ClientId client) {
        return bookings.get(id)
                .filter(booking -> booking.shipper().equals(client))
                .orElseThrow(() -> new RefusedException(Refusal.NOT_YOURS));
    }

    List<Booking> all() {
        return bookings.values().toList();
    }
}
