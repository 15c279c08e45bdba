package org.kingcobra.bft.internal.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.OperationId;

/** Which calls a client holds back, sheds and withdraws. */
class ClientOverloadTest {
    private static final Identity ALICE = Identities.wellKnown("alice");
    private static final long SECOND = 1_000_000;
    private static final long TIMEOUT_MICROS = 5 * SECOND;
    private static final RequestedOperation OPERATION = new RequestedOperation(1, ByteString.copyFromUtf8("work"));
    private static final Reply DONE = Reply.done("done");
    private static final Reply TOO_LATE = Reply.refused(CoreStatus.DEADLINE_EXCEEDED, "1970-01-01T00:00:09Z");

    private final FakeClientIo io = new FakeClientIo();
    private final ClientCore<String> core = new ClientCore<>(
            io,
            new ClientCore.Settings(8, 1_024, 1 << 20, SECOND, TIMEOUT_MICROS, SECOND / 8, false, false),
            ALICE,
            0,
            1);
    private final List<ClientEffect<String>> effects = new ArrayList<>();
    private long nowMicros;

    private void call(String... callers) {
        List.of(callers).forEach(caller -> core.add(OPERATION, caller, nowMicros + TIMEOUT_MICROS));
        core.flush(nowMicros);
    }

    private void answer(long first, Reply... replies) {
        for (int replica = 0; replica < 2; replica++) {
            core.receive(replica, Replies.signed(replica, first, Replies.reply(ALICE.id(), first, replies)), nowMicros);
        }
    }

    private void busy(int replicas, long first) {
        for (int replica = 0; replica < replicas; replica++) {
            core.receive(replica, new ReplicaNotice.Busy(core.instance(), first, "queued"), nowMicros);
        }
    }

    private <T> List<T> all(Class<T> kind) {
        effects.addAll(core.takeEffects());
        return effects.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    private List<Envelope> sent() {
        EnvelopeCheck check = new EnvelopeCheck(Replies.GENESIS.groupId(), Ed25519.fastest());
        return all(ClientEffect.Send.class).stream()
                .map(send -> check.check(send.envelope()).toOptional().orElseThrow())
                .toList();
    }

    private List<Long> withdrawals() {
        return sent().stream()
                .filter(envelope -> envelope.deadlineMicros() < 0)
                .map(Envelope::firstOperation)
                .toList();
    }

    @Test
    void twoSlowAnswersInARowShedTheCallsThatCannotFinish() {
        call("first");
        nowMicros += SECOND / 100;
        answer(1, DONE);
        call("a", "b", "c", "d", "e", "f", "excess");
        nowMicros += 2 * SECOND;
        answer(2, DONE, DONE, DONE, DONE);
        assertEquals(List.of(), all(ClientEffect.Shed.class));
        assertFalse(core.isOverloaded(nowMicros));

        nowMicros += 2 * SECOND;
        answer(6, DONE, DONE);

        assertEquals(List.of(new ClientEffect.Shed<>("excess")), all(ClientEffect.Shed.class));
        assertEquals(
                List.of(1, 4, 2),
                sent().stream().map(envelope -> envelope.operations().size()).toList());
        assertTrue(core.isOverloaded(nowMicros));
        assertFalse(core.isOverloaded(nowMicros + SECOND));
    }

    @Test
    void readsBeyondTheLimitWaitButAQuestionForTheSchemaDoesNot() {
        for (int i = 0; i < 100; i++) {
            core.read(OPERATION, "reader " + i, TIMEOUT_MICROS, 0);
        }
        core.read(
                new RequestedOperation(NamedRequest.TAG, NamedRequest.payloadOf(new Describe(0))),
                "probe",
                TIMEOUT_MICROS,
                0);

        assertEquals(4 * (4 + 1), all(ClientEffect.SendRead.class).size());
        assertTrue(core.withdraw("reader 99").isPresent());
        core.tick(TIMEOUT_MICROS);
        assertEquals(100, all(ClientEffect.Withdrawn.class).size());
        assertEquals(List.of(), sent());
    }

    @Test
    void closingEndsTheWaitOfEveryCommandAndReadWhetherItWasSentOrHeldBack() {
        List<String> callers = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            call("writer " + i);
            core.read(OPERATION, "reader " + i, TIMEOUT_MICROS, 0);
            callers.addAll(List.of("writer " + i, "reader " + i));
        }
        assertTrue(sent().size() < 20 && all(ClientEffect.SendRead.class).size() < 4 * 20);

        assertEquals(
                callers.stream().sorted().toList(),
                core.withdrawAll().stream()
                        .map(ClientEffect.Withdrawn::caller)
                        .sorted()
                        .toList());
        assertEquals(List.of(), core.withdrawAll());
    }

    @Test
    void aReadThatIsHeldBackEndsAtItsOwnDeadline() {
        for (int i = 0; i < 20; i++) {
            core.read(OPERATION, "reader " + i, TIMEOUT_MICROS, 0);
        }
        long deadlineMicros = SECOND / 100;
        core.read(OPERATION, "hurried", deadlineMicros, 0);

        assertEquals(deadlineMicros, core.nextWakeMicros());
        core.tick(deadlineMicros);
        assertEquals(
                List.of(new ClientEffect.Withdrawn<>("hurried", Optional.empty(), false)),
                all(ClientEffect.Withdrawn.class));
    }

    @Test
    void aNewConfigurationOrdersTheOpenReadsAndBeginsThoseThatWereHeldBack() {
        for (int i = 0; i < 5; i++) {
            core.read(OPERATION, "reader " + i, TIMEOUT_MICROS, 0);
        }
        assertEquals(4 * 4, all(ClientEffect.SendRead.class).size());

        io.configuration = io.configuration.without(3);
        core.tick(0);
        core.flush(0);

        assertEquals(
                List.of(4),
                sent().stream().map(envelope -> envelope.operations().size()).toList());
        assertEquals(4 * 4 + 3, all(ClientEffect.SendRead.class).size());
    }

    @ParameterizedTest
    @CsvSource({"2, 2000, 1", "1, 2000, 0", "4, 1999, 0"})
    void anEnvelopeIsWithdrawnOnceIfItIsStaleAndACorrectReplicaIsBusy(int replicas, int ageMillis, int expected) {
        call("caller");
        nowMicros += ageMillis * 1_000L;

        busy(replicas, 1);
        busy(replicas, 1);

        assertEquals(expected, withdrawals().size());
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 0"})
    void aCommandWhoseCallerHasGivenUpIsWithdrawnUnlessItIsRetried(boolean isRetried, int expected) {
        call("caller");
        OperationId operation = core.withdraw("caller").orElseThrow().sent().orElseThrow();
        if (isRetried) {
            assertEquals("caller", core.retry(operation, TIMEOUT_MICROS, nowMicros));
        }
        nowMicros += 2 * SECOND;

        busy(2, 1);

        assertEquals(expected, withdrawals().size());
    }

    @Test
    void aCommandThatRanBeforeItsWithdrawalGetsItsAnswerAndTheOthersAreSentAsNew() {
        call("ran", "withdrawn");
        nowMicros += 2 * SECOND;
        busy(2, 1);

        answer(1, DONE, TOO_LATE);

        assertEquals(
                List.of("ran", "nobody"),
                all(ClientEffect.Answered.class).get(0).callers());
        assertEquals(
                List.of(1L, 1L, 3L),
                sent().stream().map(Envelope::firstOperation).toList());
    }

    @Test
    void aWithdrawnCommandIsNeverReportedAsNotSentWithoutTheGroupsAnswer() {
        call("caller");
        nowMicros += 2 * SECOND;
        busy(2, 1);

        core.tick(TIMEOUT_MICROS);

        assertTrue(all(ClientEffect.Withdrawn.class).get(0).sent().isPresent());
    }

    @Test
    void aLaterAnswerToTheWholeEnvelopeAlsoAnswersItsRest() {
        call("ran", "put off");
        answer(1, DONE, Reply.refused(CoreStatus.AHEAD));
        core.receive(3, Replies.signed(3, 2, Replies.reply(ALICE.id(), 1, "done", "false")), nowMicros);
        assertEquals(1, all(ClientEffect.Answered.class).size());

        for (int replica = 0; replica < 2; replica++) {
            core.receive(replica, Replies.signed(replica, 2, Replies.reply(ALICE.id(), 1, "done", "later")), nowMicros);
        }

        ClientEffect.Answered<?> rest = all(ClientEffect.Answered.class).get(1);
        assertEquals(List.of("put off"), rest.callers());
        assertEquals(List.of(Reply.done("later")), rest.replies());
    }

    @Test
    void theRestOfAnEnvelopeThatTheGroupExecutesTooSlowlyIsWithdrawn() {
        call("ran", "put off");
        nowMicros += 2 * SECOND;

        answer(1, DONE, Reply.refused(CoreStatus.AHEAD));

        assertEquals(List.of(2L), withdrawals());
    }
}
