package org.kingcobra.arbiter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.arbiter.Village.ALICE;
import static org.kingcobra.arbiter.Village.AUTHORITY;
import static org.kingcobra.arbiter.Village.BOB;
import static org.kingcobra.arbiter.Village.LATE_BREAD;
import static org.kingcobra.arbiter.Village.START_MICROS;
import static org.kingcobra.arbiter.Village.WINDOWS;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.kingcobra.arbiter.ArbiterClient.Sentence;
import org.kingcobra.bft.HostStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;

/** A refusal of service has a term, and the authority can lift it. */
class SentenceTest {
    private final Village village = Village.tolerating(1);
    private final ArbiterClient client = new ArbiterClient(new InThreadClient.Wire(village.harness).client(ALICE));

    /** Bob signs two things under one number. */
    private CaseId convict(long number) {
        village.report(ALICE, BOB, LATE_BREAD, SignedTwice.attached(SignedTwice.by(BOB, number)));
        return village.lastVerdict().id();
    }

    private Reply lift(Identity who, CaseId id, String reason) {
        return village.command(who, ArbiterCommands.liftSentence(BOB.id(), id, reason));
    }

    @Test
    void aRefusalEndsWithItsTerm() {
        CaseId id = convict(1);
        long end = START_MICROS + WINDOWS.refusalMicros();
        assertEquals(List.of(new Sentence(id, end)), client.sentences(BOB.id()).join());
        assertTrue(village.lastVerdict().sanctions().contains(Sanction.refusal(BOB.id(), end)));
        village.advance(WINDOWS.refusalMicros() - 1);
        assertTrue(village.isRefused(BOB));
        village.advance(1);
        assertFalse(village.isRefused(BOB));
        assertEquals(List.of(), client.sentences(BOB.id()).join());
    }

    @Test
    void whoIsConvictedTwiceIsServedAgainAfterTheLastTerm() {
        convict(1);
        village.advance(WINDOWS.refusalMicros() / 2);
        convict(2);
        village.advance(WINDOWS.refusalMicros() / 2);
        assertTrue(village.isRefused(BOB));
        village.advance(WINDOWS.refusalMicros() / 2);
        assertFalse(village.isRefused(BOB));
    }

    @Test
    void theAuthorityLiftsASentenceWithAReasonThatTheVerdictShows() {
        CaseId first = convict(1);
        CaseId second = convict(2);
        assertTrue(lift(ALICE, first, "he is my friend").is(ArbiterStatus.NOT_THE_AUTHORITY));
        assertTrue(lift(AUTHORITY, first, " ").is(HostStatus.MALFORMED_COMMAND));
        assertTrue(lift(AUTHORITY, first, "his key was stolen").isDone());
        assertTrue(village.isRefused(BOB), "for the other verdict");
        assertTrue(lift(AUTHORITY, first, "again").is(ArbiterStatus.NO_SENTENCE));
        assertTrue(lift(AUTHORITY, second, "his key was stolen").isDone());
        assertFalse(village.isRefused(BOB));
        Verdict verdict = client.verdict(first).join().orElseThrow();
        assertEquals(Optional.of(new Verdict.Lifted("his key was stolen", START_MICROS)), verdict.lifted());
        assertTrue(VerdictText.of(verdict).contains("lifted by the authority: his key was stolen\n"));
    }

    /** Once taken for a verdict of a version unknown. */
    @Test
    void whoCannotBeAskedSaysWhy() {
        ArbiterClient lost = new ArbiterClient(new InThreadClient.Wire(ServiceHarness.with()).client(ALICE));
        Exception refused = assertThrows(
                CompletionException.class, () -> lost.verdict(new CaseId(1)).join());
        assertTrue(String.valueOf(refused.getCause()).endsWith("expected an answer, got UNKNOWN_SERVICE: "));
    }

    @Test
    void aSentenceOutlivesARestart() {
        convict(1);
        village.harness = village.harness.restoredCopy();
        assertTrue(village.isRefused(BOB));
        village.advance(WINDOWS.refusalMicros());
        assertFalse(village.isRefused(BOB));
    }
}
