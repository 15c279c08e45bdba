package org.kingcobra.bft.internal.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.message.Admission;
import org.kingcobra.bft.internal.message.LeaderHint;
import org.kingcobra.bft.internal.message.Routing;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Identity;

/** A client's choice of the receivers, of the repliers, and of the signatures that it checks (rule 23). */
class ClientRoutingTest {
    private static final Identity ALICE = Identities.wellKnown("alice");
    private static final List<Integer> ALL = List.of(0, 1, 2, 3);
    private static final long ROUND_TRIP_MICROS = 1_000;

    private final FakeClientIo io = new FakeClientIo();
    private final List<ClientEffect<String>> effects = new ArrayList<>();
    private ClientCore<String> core;
    private long nowMicros;

    ClientRoutingTest() {
        core = newCore(false);
        warmUp();
    }

    private ClientCore<String> newCore(boolean verifiesAll) {
        return new ClientCore<>(
                io, new ClientCore.Settings(8, 1, 1 << 20, 1_000_000, 15_000_000, 0, true, verifiesAll), ALICE, 0, 1);
    }

    /** The first envelope goes to all, and all report that replica 0 leads. */
    private void warmUp() {
        Sent first = send();
        assertEquals(OptionalInt.empty(), first.leader());
        ALL.forEach(replica -> hint(replica, 0, 0));
        nowMicros += ROUND_TRIP_MICROS;
        ALL.forEach(replica -> answer(first, replica, "true"));
        take();
        io.verifications = 0;
    }

    private record Sent(long number, OptionalInt leader, List<Integer> named, ByteString envelope) {}

    private Sent send() {
        return send(1);
    }

    private Sent send(int bytes) {
        core.add(new RequestedOperation(1, ByteString.copyFrom(new byte[bytes])), "caller", nowMicros + 15_000_000);
        return flush();
    }

    private Sent sendForReceipt() {
        core.addForReceipt(new RequestedOperation(1, ByteString.EMPTY), "caller", nowMicros + 15_000_000);
        return flush();
    }

    /** Returns the number of receipts that this replica's answer completes. */
    private long attest(Sent sent, int replica) {
        ByteString leaf = Replies.reply(ALICE.id(), sent.number, "true");
        core.receive(replica, Replies.executed(replica, sent.number, sent.envelope, leaf), nowMicros);
        assertEquals(List.of(), asked());
        return effects.stream().filter(ClientEffect.Attested.class::isInstance).count();
    }

    private Sent flush() {
        core.flush(nowMicros);
        take();
        ClientEffect.Send<String> send = (ClientEffect.Send<String>) effects.get(effects.size() - 1);
        List<Integer> named = ALL.stream()
                .filter(replica -> Routing.of(send.envelope())
                        .map(routing -> routing.names(replica))
                        .orElse(true))
                .toList();
        return new Sent(
                send.firstOperation(),
                send.recipients().stream().mapToInt(replica -> replica).findFirst(),
                named,
                send.envelope());
    }

    private void answer(Sent sent, int replica, String result) {
        core.receive(
                replica,
                Replies.signed(replica, sent.number, Replies.reply(ALICE.id(), sent.number, result)),
                nowMicros);
    }

    private void answerUnsigned(Sent sent, int replica) {
        core.receive(
                replica,
                Replies.forged(replica, sent.number, Replies.reply(ALICE.id(), sent.number, "true")),
                nowMicros);
    }

    /** One operation, which the named replicas answer. */
    private Sent call() {
        Sent sent = send();
        nowMicros += ROUND_TRIP_MICROS;
        sent.named.forEach(replica -> answer(sent, replica, "true"));
        return sent;
    }

    private Set<Integer> namedInFourCalls() {
        Set<Integer> named = new TreeSet<>();
        IntStream.range(0, 4).forEach(i -> named.addAll(call().named));
        return named;
    }

    private void hint(int replica, long regency, int leader) {
        core.receive(replica, new ReplicaNotice.Leader(new LeaderHint(0, regency, leader)), nowMicros);
    }

    private void take() {
        effects.clear();
        effects.addAll(core.takeEffects());
    }

    /** The replicas that were asked since the effects were last taken. */
    private List<Integer> asked() {
        take();
        return effects.stream()
                .filter(ClientEffect.Resend.class::isInstance)
                .map(effect -> ((ClientEffect.Resend<String>) effect).replica())
                .toList();
    }

    private boolean isAnswered() {
        return effects.stream().anyMatch(ClientEffect.Answered.class::isInstance);
    }

    private static List<Integer> allBut(List<Integer> some) {
        return ALL.stream().filter(replica -> !some.contains(replica)).toList();
    }

    @Test
    void twoEqualAnswersAreBelievedWithoutASignatureCheck() {
        Sent sent = call();

        assertEquals(OptionalInt.of(0), sent.leader);
        assertEquals(2, sent.named.size());
        assertEquals(List.of(), asked());
        assertTrue(isAnswered());
        assertEquals(0, io.verifications);
        assertFalse(core.listensTo(0, sent.number, nowMicros), "no further answer is awaited");
        assertEquals(allBut(sent.named), call().named);
    }

    @Test
    void aLinkIsTrustedOnlyAfterItsKeyHasSignedAnAnswer() {
        core = newCore(false);
        Sent first = send();
        answer(first, 0, "true");
        answer(first, 1, "true");
        Sent second = send();

        answer(second, 0, "true");
        answerUnsigned(second, 3);

        take();
        assertFalse(isAnswered());
    }

    @Test
    void anUnsignedAnswerDoesNotCountOnceItsLinkIsTrustedLater() {
        core = newCore(false);
        Sent first = send();
        Sent second = send();
        answerUnsigned(second, 3);
        answer(first, 0, "true");
        answer(first, 3, "true");
        take();
        answer(second, 0, "true");
        take();
        assertFalse(isAnswered());
    }

    /** The group judges the reply by its own record of the batch. */
    @Test
    void aFalseAnswerIsAccusedAlthoughTheOthersNoLongerSignItsBatch() {
        Sent sent = send();
        answer(sent, sent.named.get(0), "true");
        answer(sent, sent.named.get(1), "false");
        int other = asked().get(0);
        core.receive(
                other,
                Replies.signed(other, sent.number + 1, Replies.reply(ALICE.id(), sent.number, "true")),
                nowMicros);
        take();
        assertTrue(isAnswered());
        assertTrue(effects.stream()
                .anyMatch(effect -> effect instanceof ClientEffect.Send<String> send
                        && send.operations().get(0).service() == CoreRequests.TAG));
    }

    @Test
    void junkFromAReplicaThatIsPassedOverCostsNothing() {
        Sent first = send();
        int faulty = first.named.get(0);
        answer(first, faulty, "false");
        allBut(List.of(faulty)).forEach(replica -> answer(first, replica, "true"));
        Sent next = send();
        answerUnsigned(next, faulty);
        core.receive(
                faulty, Replies.forged(faulty, next.number, Replies.reply(ALICE.id(), next.number, "junk")), nowMicros);
        io.verifications = 0;
        next.named.forEach(replica -> answer(next, replica, "true"));
        assertEquals(List.of(), asked());
        assertEquals(0, io.verifications);
    }

    @Test
    void theOptionAsksAllReplicasAndVerifiesEveryAnswer() {
        core = newCore(true);
        warmUp();
        Sent sent = send();

        answer(sent, sent.named.get(0), "true");
        answerUnsigned(sent, sent.named.get(1));

        take();
        assertEquals(OptionalInt.empty(), sent.leader);
        assertEquals(ALL, sent.named);
        assertFalse(isAnswered());
    }

    @Test
    void differingAnswersAreVerifiedAndTheOthersAreAskedAtOnce() {
        Sent sent = send();
        int faulty = sent.named.get(0);
        answer(sent, faulty, "false");
        answer(sent, sent.named.get(1), "true");
        List<Integer> others = asked();
        assertEquals(allBut(sent.named), others);

        answer(sent, others.get(0), "true");

        take();
        assertTrue(isAnswered());
        assertEquals(3, io.verifications);
        assertEquals(
                faulty, ((ClientEffect.Blame<String>) effects.get(0)).fault().replica());
    }

    @Test
    void aRandomAuditShowsOnlyAfterTheNamedReplicasHaveAnswered() {
        io.drawsAudit = true;

        Sent sent = call();

        assertEquals(2, sent.named.size());
        List<Integer> others = asked();
        assertEquals(allBut(sent.named), others);
        others.forEach(replica -> answer(sent, replica, "true"));
        assertEquals(4, io.verifications);
    }

    @Test
    void aReceiptTakesOneRequestToTheLeaderAndTheAnswersOfAQuorum() {
        Sent sent = sendForReceipt();

        assertEquals(OptionalInt.of(0), sent.leader);
        assertEquals(ALL, sent.named);
        assertEquals(
                List.of(0L, 0L, 1L, 0L),
                ALL.stream().map(replica -> attest(sent, replica)).toList());
    }

    @Test
    void aSilentLeaderCostsAReceiptOneShortWait() {
        Sent sent = sendForReceipt();
        nowMicros += ReplicaChoice.WAIT_MIN_MICROS;

        core.tick(nowMicros);

        assertEquals(ALL, asked());
        assertEquals(List.of(0L, 0L, 1L), List.of(attest(sent, 1), attest(sent, 2), attest(sent, 3)));
    }

    @Test
    void anAnswerAfterTheReceiptIsStillAudited() {
        Sent sent = sendForReceipt();
        List.of(0, 1, 2).forEach(replica -> attest(sent, replica));

        answerUnsigned(sent, 3);

        take();
        assertTrue(effects.stream().anyMatch(ClientEffect.Unasked.class::isInstance));
    }

    @Test
    void anEnvelopeAfterFourSecondsWithoutAnAuditIsAnsweredByAllAndVerified() {
        nowMicros += ClientCore.AUDIT_MICROS;

        assertEquals(ALL, call().named);
        assertEquals(4, io.verifications);
        assertEquals(2, call().named.size());
    }

    @Test
    void aReplicaThatSignsBadlyIsPassedOverAndGetsAnotherChance() {
        io.drawsAudit = true;
        Sent sent = send();
        io.drawsAudit = false;
        int faulty = sent.named.get(0);
        answerUnsigned(sent, faulty);
        allBut(List.of(faulty)).forEach(replica -> answer(sent, replica, "true"));

        assertEquals(allBut(List.of(faulty)), List.copyOf(namedInFourCalls()));
        nowMicros += ReplicaChoice.PASS_OVER_MICROS;
        call(); // This one is audited.
        assertEquals(ALL, List.copyOf(namedInFourCalls()));
    }

    @Test
    void aSilentReplicaCostsOneShortWait() {
        Sent sent = send();
        int silent = sent.named.get(0);
        answer(sent, sent.named.get(1), "true");
        assertEquals(nowMicros + ReplicaChoice.WAIT_MIN_MICROS, core.nextShortWakeMicros());
        nowMicros += ReplicaChoice.WAIT_MIN_MICROS;

        core.tick(nowMicros);

        assertEquals(allBut(sent.named.subList(1, 2)), asked());
        answer(sent, allBut(sent.named).get(0), "true");
        assertFalse(namedInFourCalls().contains(silent));
    }

    @Test
    void aReplicaThatAlwaysAnswersJustInTimeIsPassedOver() {
        int named = 0;
        for (int i = 0; i < 20; i++) {
            Sent sent = send();
            nowMicros += ROUND_TRIP_MICROS;
            sent.named.stream().filter(replica -> replica != 3).forEach(replica -> answer(sent, replica, "true"));
            if (sent.named.contains(3)) {
                named++;
                nowMicros += ReplicaChoice.WAIT_MIN_MICROS - ROUND_TRIP_MICROS - 1;
                answer(sent, 3, "true");
            }
        }

        assertEquals(3, named);
    }

    @Test
    void aLeaderThatDropsRequestsGetsFewerAndFewerAlone() {
        List<Integer> tries = new ArrayList<>();
        for (int i = 0; i < 25; i++) {
            Sent sent = send();
            if (sent.leader.isPresent()) {
                tries.add(i);
                nowMicros = core.nextShortWakeMicros();
                core.tick(nowMicros);
            }
            nowMicros += ROUND_TRIP_MICROS;
            answer(sent, 1, "true");
            answer(sent, 2, "true");
        }

        assertEquals(List.of(0, 1, 5, 21), tries);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFormerLeaderIsPassedOverOnlyIfItHasMissedAnEnvelope(boolean hasMissed) {
        Sent sent = send();
        if (hasMissed) {
            nowMicros = core.nextShortWakeMicros();
            core.tick(nowMicros);
        }
        for (int replica : List.of(1, 2)) {
            hint(replica, 1, 1);
            answer(sent, replica, "true");
        }

        assertEquals(hasMissed ? Set.of(1, 2, 3) : Set.copyOf(ALL), namedInFourCalls());
    }

    @Test
    void aClosedLinkToTheLeaderSendsToAllAtOnce() {
        send();
        io.unlinked.add(0);

        core.unlinked(0);

        assertEquals(ALL, asked());
        assertEquals(OptionalInt.empty(), send().leader);
    }

    @Test
    void aReplicaWithAClosedLinkLeavesTheChoiceAtOnce() {
        Sent sent = send();
        int dead = sent.named.get(1);
        io.unlinked.add(dead);

        core.unlinked(dead);

        assertEquals(ALL, asked());
        assertFalse(namedInFourCalls().contains(dead));
    }

    @Test
    void theOutgoingLeadersHintSendsToAllAndTwoHintsNameItsSuccessor() {
        send();

        hint(0, 1, 1);

        assertEquals(ALL, asked());
        assertEquals(OptionalInt.empty(), send().leader);
        hint(2, 1, 1);
        assertEquals(OptionalInt.of(1), send().leader);
    }

    @Test
    void aFaultyReplicaAndALaggingOneCannotBringAnEarlierLeaderBack() {
        hint(1, 1, 1);
        hint(2, 1, 1);

        hint(0, 0, 0);
        hint(3, 0, 0);
        hint(0, Long.MAX_VALUE, 0);

        assertEquals(OptionalInt.of(1), send().leader);
    }

    @Test
    void theLeadersBusySendsToAll() {
        Sent sent = send();

        core.receive(0, new ReplicaNotice.Busy(core.instance(), sent.number, "full"), nowMicros);

        assertEquals(ALL, asked());
    }

    @ParameterizedTest
    @CsvSource({
        "2030-01-01T00:00:00Z, true, true",
        "2030-01-01T00:00:00Z, false, false",
        "1970-01-01T00:10:00Z, true, false",
        "no time, true, false"
    })
    void anOperationThatHasMissedItsDeadlineIsSignedAgainWhileItsCallerWaits(
            String agreedTime, boolean waits, boolean isSignedAgain) {
        Sent sent = send();
        if (!waits) {
            assertTrue(core.withdraw("caller").isPresent());
        }
        ByteString leaf =
                Replies.reply(ALICE.id(), sent.number, Reply.refused(CoreStatus.DEADLINE_EXCEEDED, agreedTime));

        sent.named.forEach(replica -> core.receive(replica, Replies.signed(replica, sent.number, leaf), nowMicros));

        take();
        assertEquals(isSignedAgain ? 2 : 1, effects.size());
        assertEquals(
                !isSignedAgain,
                ((ClientEffect.Answered<String>) effects.get(0)).callers().contains("caller"));
        if (isSignedAgain) {
            Envelope again = new EnvelopeCheck(Replies.GENESIS.groupId(), Ed25519.fastest())
                    .check(((ClientEffect.Send<String>) effects.get(1)).envelope())
                    .toOptional()
                    .orElseThrow();
            assertEquals(1_000 * Instant.parse("2030-01-01T00:10:00Z").toEpochMilli(), again.deadlineMicros());
        }
    }

    @Test
    void aLargeEnvelopeGoesToAll() {
        Sent sent = send(Routing.OPERATION_BYTES_MAX);

        assertEquals(OptionalInt.empty(), sent.leader);
        assertEquals(ALL, sent.named);
    }

    @Test
    void aClientSparesAReplicaThatIsCatchingUpButNeverMoreThanF() {
        int large = 2 * Routing.OPERATION_BYTES_MAX;
        core.receive(3, new ReplicaNotice.Busy(core.instance(), 1, Admission.CATCHING_UP), nowMicros);
        send(large);
        assertEquals(List.of(0, 1, 2), lastRecipients());
        core.receive(2, new ReplicaNotice.Busy(core.instance(), 1, Admission.CATCHING_UP), nowMicros + 1);
        send(large);
        assertEquals(List.of(), lastRecipients());
        nowMicros += ReplicaChoice.SPARED_MICROS;
        send(large);
        assertEquals(List.of(0, 1, 3), lastRecipients());
    }

    private List<Integer> lastRecipients() {
        return ((ClientEffect.Send<String>) effects.get(effects.size() - 1)).recipients();
    }
}
