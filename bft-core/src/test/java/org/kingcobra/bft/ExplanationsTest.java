package org.kingcobra.bft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Governance.MoreApprovalsNeededException;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.internal.execution.ServiceFailure;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;

/** The signed reply and the explanation of a command that is not done. */
class ExplanationsTest {
    private static final String SIGNED = "kingcobra.NO_HANDLER(\"Unknown\")";

    record Unknown() implements Command<Long> {}

    record Quote() implements Command<String> {}

    record PassOn() implements Command<Long> {}

    record Pose() implements Command<Long> {}

    record PayOut(long amount) implements Command<Long> {}

    private static ServiceHarness group() {
        return ServiceHarness.ofParties(
                List.of("a", "b", "c", "d"),
                3,
                IdempotencyService.mount(),
                Services.mount("fund", ExplanationsTest::fund));
    }

    private static Object fund(Definition service) {
        ServiceCell<Long> paid = service.cell("paid", Long.class, 0L);
        service.governed().command(PayOut.class, (pay, call) -> paid.update(old -> old + pay.amount()));
        service.command(PassOn.class, (pass, call) -> call.call(new Unknown()));
        service.command(Quote.class, (quote, call) -> {
            try {
                return call.call(new Unknown()).toString();
            } catch (RefusedException e) {
                return "failed with " + e.getMessage();
            }
        });
        service.command(Pose.class, (pose, call) -> {
            throw new RefusedException(CoreStatus.APPROVAL_RECORDED, CoreReason.APPROVALS_SO_FAR.with(1, 1, 3));
        });

        return paid;
    }

    private static Reply execute(Command<?> command) {
        return untyped(group().client("a")).execute(NamedRequest.TAG, NamedRequest.payloadOf(command));
    }

    @Test
    void replicasSignAReasonAndTheCallerReadsASentence() {
        Reply reply = execute(new Unknown());
        assertEquals(SIGNED, reply.text());
        RefusedException thrown =
                assertThrows(RefusedException.class, NamedRequest.answer(new Unknown(), reply)::orThrow);
        assertEquals("UNKNOWN_REQUEST: no active service handles Unknown", thrown.getMessage());
        assertEquals(reply, thrown.reply());
    }

    @Test
    void aHandlerSeesOnlyTheSignedForm() {
        assertEquals(SIGNED, execute(new PassOn()).text());
        assertEquals(
                "failed with UNKNOWN_REQUEST: " + SIGNED, group().client("a").call(new Quote()));
    }

    @Test
    void noInternalClassNameIsSigned() {
        Exception ofTheLibrary = assertThrows(IllegalArgumentException.class, () -> new Authority(List.of(), 1));
        assertEquals(
                Reply.refused(CoreStatus.SERVICE_FAILED, "java.lang.IllegalArgumentException"),
                ServiceFailure.reply(ofTheLibrary, /* isUndone= */ true));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\\", "\", \"", "\")", "$1 {0}", "two\nlines", SIGNED})
    void anArgumentIsNeverInterpreted(String part) {
        String argument = part.repeat(5_000);
        String signed = CoreReason.NO_HANDLER.with(argument);
        assertEquals(Optional.of(List.of(argument)), CoreReason.NO_HANDLER.argumentsIn(signed));
        assertEquals("no active service handles " + argument, Statuses.render(signed));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "NO_HANDLER(\"x\")",
                "kingcobra.OF_A_LATER_RELEASE(\"$1\")",
                "kingcobra.NO_HANDLER()",
                "kingcobra.NO_HANDLER(\""
            })
    void anyOtherExplanationStaysAsItIs(String text) {
        assertEquals(text, Reply.malformed(text).explanation());
    }

    @Test
    void aPendingCommandIsNoRefusal() {
        ServiceHarness group = group();
        PayOut pay = new PayOut(100);
        Client first = group.client("a");
        assertEquals(
                1,
                assertThrows(MoreApprovalsNeededException.class, () -> first.call(new PayOut(1)))
                        .proposal());
        for (int repeat = 0; repeat < 2; repeat++) {
            assertEquals(
                    2,
                    assertThrows(MoreApprovalsNeededException.class, () -> RequestIds.call(first, "id", pay))
                            .proposal());
        }

        Answer<String> second =
                RequestIds.submit(group.client("b"), "id", pay).join().map(Object::toString);
        assertTrue(second.isPending());
        assertFalse(second.isDone() || second.isRefused());
        assertEquals(OptionalLong.of(2), second.proposal());
        assertEquals(100, RequestIds.call(group.client("c"), "id", pay));
    }

    @Test
    void aRefusalCannotPoseAsAPendingCommand() {
        Answer<Long> answer = group().client("a").submit(new Pose()).join();
        assertFalse(answer.isPending());
        assertThrows(RefusedException.class, answer::orThrow);
    }
}
