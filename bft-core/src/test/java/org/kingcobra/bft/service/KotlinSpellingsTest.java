package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.testing.ServiceHarness;

/** Types as the Kotlin compiler writes them: wildcards for covariant arguments, and primitive classes. */
class KotlinSpellingsTest {
    record Invoice(long amount) {}

    record Sheet<T>(List<? extends T> rows) {}

    record Wild() implements Query<List<? extends Sheet<? extends Optional<? extends Invoice>>>> {}

    record Plain() implements Query<List<Sheet<Optional<Invoice>>>> {}

    record Hold(long id) implements Command<Long> {}

    @Test
    void aWildcardStandsForItsBound() {
        assertEquals(
                NamedRequest.answerCodec(Plain.class).fingerprint(1),
                NamedRequest.answerCodec(Wild.class).fingerprint(1));
    }

    @Test
    void aPrimitiveClassStandsForItsBoxInTimersEventsAndListeners() {
        ServiceHarness harness = ServiceHarness.with(Services.mount("holds", service -> {
            ServiceCell<Long> expired = service.cell("lapsed", long.class, 0L);
            service.event(long.class);
            service.timer(long.class, (id, call) -> call.publish(id));
            service.on(long.class, (id, call) -> expired.set(id));
            service.command(Hold.class, (hold, call) -> {
                call.afterRunningTime(Duration.ZERO, hold.id());
                return expired.get();
            });
            return expired;
        }));
        harness.client("ann").call(new Hold(5));
        harness.advance(Duration.ofSeconds(1));
        assertEquals(5, harness.client("ann").call(new Hold(6)));
    }
}
