package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.testing.ServiceHarness;

class AskingQueriesTest {
    record Add() implements Command<Long> {}

    record Count() implements Query<Long> {}

    record Caller() implements Query<String> {}

    record Before(Instant time) implements Query<Long> {}

    record Ask() implements Query<String> {}

    record Run() implements Command<String> {}

    record Added() {}

    /** Its query has the name of the counter's command. */
    interface Disguise {
        record Add() implements Query<Long> {}
    }

    private Function<Requester, Object> script = reader -> "";
    private final ServiceHarness group =
            ServiceHarness.with(Services.mount("counter", Counter::new), Services.mount(77, "front", Front::new));
    private final Client ada = group.client("ada");

    private static final class Counter {
        Counter(Definition service) {
            ServiceCell<Long> count = service.cell("count", Long.class, 0L);
            service.command(Add.class, (add, call) -> {
                count.set(count.get() + 1);
                return count.get();
            });
            service.query(Count.class, query -> count.get());
            service.query(Caller.class, (query, reader) -> reader.callerName().orElse("") + " " + reader.client());
            service.query(Before.class, (query, reader) -> {
                reader.requireReached(query.time());
                return count.get();
            });
        }
    }

    private final class Front {
        private final int tag;

        Front(Definition service) {
            tag = service.tag();
            service.query(Ask.class, (ask, reader) -> script.apply(reader).toString());
            service.command(Run.class, (run, call) -> {
                call.publish("all", new Added());
                return call.ask(new Ask());
            });
            service.event(Added.class, (subject, reader) -> reader.ask(new Count()) > 0);
        }
    }

    @Test
    void theAskedServiceLearnsTheAskerAndTheClientAlsoWithinACommand() {
        script = reader -> reader.ask(new Caller());
        assertEquals("front " + ada.id(), ada.call(new Ask()));
        assertEquals("front " + ada.id(), ada.call(new Run()));
        assertEquals(" " + ada.id(), ada.call(new Caller()));
    }

    @Test
    void aQueryCannotRunACommand() {
        script = reader -> reader.ask(new Disguise.Add());
        assertTrue(ada.submit(new Ask()).join().is(CoreStatus.NOT_READABLE));
        assertTrue(ada.submit(new Run()).join().is(CoreStatus.NOT_READABLE));
        assertEquals(0, ada.call(new Count()));
    }

    @Test
    void queriesNestSixteenDeepAtMost() {
        int[] depth = {0};
        script = reader -> ++depth[0] <= 16 ? reader.ask(new Ask()) : "end";
        assertEquals("end", ada.call(new Ask()));
        script = reader -> reader.ask(new Ask());
        assertTrue(assertThrows(IllegalStateException.class, () -> ada.call(new Ask()))
                .toString()
                .contains("nested too deeply"));
    }

    @Test
    void aTimeIsRefusedUntilItHasComeAndTheAskerCanCatchThat() {
        Instant noon = Instant.parse("2030-01-01T12:00:00Z");
        script = reader -> assertThrows(RefusedException.class, () -> reader.ask(new Before(noon)))
                        .status()
                + " " + reader.agreedTime();
        group.advanceTo(noon.minusSeconds(1));
        assertEquals("TIME_NOT_REACHED 2030-01-01T11:59:59Z", ada.call(new Ask()));
        group.advanceTo(noon);
        assertEquals(0, ada.call(new Before(noon)));
    }

    @Test
    void theGuardOfAnEventCanAsk() {
        List<Added> heard = new ArrayList<>();
        ada.on(Added.class, "all", heard::add);
        ada.call(new Run());
        assertEquals(List.of(), heard);
        ada.call(new Add());
        ada.call(new Run());
        assertFalse(heard.isEmpty());
    }

    @Test
    void aServiceKnowsItsTagInItsConstructor() {
        assertEquals(77, group.service(Front.class).tag);
    }
}
