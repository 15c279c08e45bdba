package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;

/** A leader or a relay keeps an envelope, and has it ordered later. */
class DeadlinesTest {
    private static final Identity ALICE = ServiceHarness.identity("alice");
    private static final long START_MICROS = 1_700_000_000_000_000L;

    record Pay() implements Command<Long> {}

    private final ServiceHarness group = ServiceHarness.with(
            IdempotencyService.mount(Duration.ofMinutes(1), 4 << 10), Services.mount("payments", service -> {
                service.command(Pay.class, (pay, call) -> call.nextId());
                return service;
            }));

    private static ByteString signedAt(long agreedMicros, Object request) {
        return new EnvelopeSigner(ServiceHarness.groupId(), ALICE, 7)
                .at(agreedMicros)
                .sign(1, 1, List.of(new RequestedOperation(NamedRequest.TAG, NamedRequest.payloadOf(request))));
    }

    @ParameterizedTest
    @CsvSource({"-1, DEADLINE_TOO_DISTANT", "0, DONE", "600000000, DONE", "600000001, DEADLINE_EXCEEDED"})
    void aCommandRunsOnlyWithinTenMinutesOfItsDeadline(long ageMicros, CoreStatus expected) {
        group.advanceTo(START_MICROS);
        ByteString envelope = signedAt(START_MICROS - ageMicros, new Pay());
        Reply reply = group.order(envelope).get(0);
        GovernedExecutor.expect(expected, reply);
        assertEquals(!reply.isDone(), reply.text().equals("2023-11-14T22:13:20Z"));
        group.advance(Duration.ofSeconds(1));
        assertEquals(List.of(reply), group.order(envelope));
        assertEquals(reply.isDone() ? 2 : 1, group.client(ALICE).call(new Pay()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCommandAndItsWithdrawalBothGetTheAnswerOfTheFirst(boolean isWithdrawalFirst) {
        group.advanceTo(START_MICROS);
        ByteString command = signedAt(START_MICROS, new Pay());
        ByteString withdrawal = new EnvelopeSigner(ServiceHarness.groupId(), ALICE, 7)
                .signWithdrawal(
                        1, 1, List.of(new RequestedOperation(NamedRequest.TAG, NamedRequest.payloadOf(new Pay()))))
                .orElseThrow();

        List<Reply> replies = group.order(isWithdrawalFirst ? withdrawal : command);

        GovernedExecutor.expect(isWithdrawalFirst ? CoreStatus.DEADLINE_EXCEEDED : CoreStatus.DONE, replies.get(0));
        assertEquals(replies, group.order(isWithdrawalFirst ? command : withdrawal));
        assertEquals(isWithdrawalFirst ? 1 : 2, group.client(ALICE).call(new Pay()));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 10, 11, 30})
    void aRepeatFromTheEndOfTheRetentionNeverPaysAgain(int heldMinutes) {
        group.advanceTo(START_MICROS);
        var once = new IdempotencyService.ExecuteOnce(
                "pay-17", NamedRequest.TAG, NamedRequest.payloadOf(new Pay()), "x".repeat(300), 0);
        group.client(ALICE).call(once);
        RequestIds.submit(group.client("eve"), "starts-the-aging", new IdempotencyService.Withdraw())
                .join();
        group.advance(Duration.ofMinutes(1));
        ByteString held = signedAt(group.agreedTimeMicros(), once);
        group.advance(Duration.ofMinutes(heldMinutes));
        RequestIds.submit(group.client("eve"), "drops-old-ids", new IdempotencyService.Withdraw())
                .join();

        group.order(held);

        assertEquals(2, group.client(ALICE).call(new Pay()));
    }
}
