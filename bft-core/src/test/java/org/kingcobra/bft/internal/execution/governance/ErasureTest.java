package org.kingcobra.bft.internal.execution.governance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.IdempotencyStatus;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;

class ErasureTest {
    record Echo(String text) implements Command<String> {}

    private ServiceHarness harness = ServiceHarness.ofParties(
            List.of("acme"),
            1,
            Services.mount("echo", service -> {
                service.command(Echo.class, (echo, call) -> echo.text());
                return service;
            }),
            IdempotencyService.mount());

    private boolean holds(String text) {
        return harness.unwrap(BatchExecutor.class).snapshot().pages().stream()
                .anyMatch(page -> page.bytes().toStringUtf8().contains(text));
    }

    private String once(String text) {
        return RequestIds.call(harness.client("acme"), text.substring(0, 5), new Echo(text));
    }

    @Test
    void anOldRequestIdLosesItsAnswerAndStillPreventsARepeat() {
        assertErasesOnlyOldAnswers(1);
    }

    @Test
    @Tag("full")
    void anErasureOfManyAnswersContinuesAfterAStateTransfer() {
        assertErasesOnlyOldAnswers(300);
    }

    private void assertErasesOnlyOldAnswers(int count) {
        List<String> old = IntStream.range(0, count)
                .mapToObj(i -> i + "-ancient" + "x".repeat(10_000))
                .toList();
        old.forEach(this::once);
        harness.advance(Duration.ofHours(26));
        once("recent");
        new GroupAuthority(harness.client("acme")).erase();
        assertTrue(holds("ancient"));
        harness.advance(Duration.ofMillis(30_200));
        harness = harness.restoredCopy();
        harness.advance(Duration.ofSeconds(5));
        assertFalse(holds("ancient"));
        assertEquals("recent", once("recent"));
        assertTrue(assertThrows(RefusedException.class, () -> once(old.get(0))).is(IdempotencyStatus.ID_TOO_OLD));
    }
}
