import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import org.kingcobra.market.testing.SimulatedWorker;
import org.kingcobra.sim.junit.Sim;
import org.kingcobra.sim.junit.SimTest;
import org.kingcobra.sim.service.ServiceSim;

class FreightTest {
    @SimTest(sequences = 60, schedules = 2)
    void eachBookingEndsUnlessItWasBooked(Sim sim) {
        ServiceSim<Freight> freight = sim.service(Freight::new)
                .parties("carrier", "shipper", "insurer", "port")
                .with(SimulatedWorker.of(
                        "freight:quotes",
                        Freight.PriceJob.class,
                        ServiceSim.client(0).id(),
                        job -> new Freight.AnswerQuote(job.id(), 70)));
        freight.model(HashSet<Long>::new)
                .after(Freight.Book.class, (booked, call) -> {
                    if (call.answer().isDone()) {
                        assertTrue(booked.add(call.request().id()));
                    }
                })
                .atEnd((booked, view) -> view.service(Freight.class)
                        .all()
                        .forEach(booking -> assertEquals(
                                booked.contains(booking.id()) ? Freight.State.BOOKED : Freight.State.ENDED,
                                booking.state())));
    }
}
