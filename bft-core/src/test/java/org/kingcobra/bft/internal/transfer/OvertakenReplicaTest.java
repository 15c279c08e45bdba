package org.kingcobra.bft.internal.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.transfer.TransferMessage.AskManifest;
import org.kingcobra.bft.internal.transfer.TransferMessage.Gone;

/** Who takes a state while others go on: what is gone is not waited for, what is there is not taken again. */
class OvertakenReplicaTest extends TakingReplica {
    @Test
    void whoHasItNoMoreIsNotWaitedFor() {
        allName(NEW);
        givesManifest(0, NEW);
        assertEquals(List.of(), hear(1, new Gone(8)), "another checkpoint");
        assertEquals(List.of(chunk(0, NEW, 0)), hear(1, new Gone(16)));
        assertEquals(List.of(), hear(1, new Gone(16)), "once");
        assertEquals(List.of(chunk(0, NEW, 1)), hear(2, new Gone(16)));
        assertEquals(askEach(0, 1, 2), hear(0, new Gone(16)), "the next state without waiting");
    }

    @Test
    void whoSaysThatItHasGoneAndIsAloneIsNotAskedTwiceInARow() {
        transfer.need(OLD.checkpoint(), nowMicros);
        names(0, NEW);
        assertEquals(List.of(show(NEW), ask(0, new AskManifest(16))), names(1, OLD));
        assertEquals(askEach(0, 1, 2), hear(0, new Gone(16)));
        names(0, NEW);
        assertEquals(List.of(show(OLD), ask(1, new AskManifest(8))), names(1, OLD));
    }

    @Test
    void howLongDonorsNeedIsNotForgottenBecauseAStateIsGone() {
        allName(OLD);
        int atFirst = periodsInVain();
        namedByAll(OLD);
        periodsInVain();
        namedByAll(OLD);
        for (int donor = 0; donor < 3; donor++) {
            hear(donor, new Gone(8));
        }
        namedByAll(NEW);
        int now = periodsInVain();
        assertTrue(now > atFirst, now + " periods after " + atFirst);
    }

    /** Else it would hold up a replica that has become patient until the others have it no more. */
    @Test
    void whatOneDonorIsGivenLongForIsAskedOfTheOthersAfterTheUsualTime() {
        allName(OLD);
        periodsInVain();
        namedByAll(OLD);
        periodsInVain();
        namedByAll(OLD);
        assertEquals(nowMicros + TIMEOUT_MICROS, transfer.nextWakeMicros());
        assertEquals(List.of(ask(1, new AskManifest(8))), later());
        assertEquals(List.of(chunk(1, OLD, 0), chunk(2, OLD, 1)), givesManifest(1, OLD));
        givesChunk(1, OLD, 0);
        givesChunk(0, OLD, 2);
        assertEquals(List.of(), givesChunk(1, OLD, 3), "2 says nothing");
        assertEquals(List.of(chunk(0, OLD, 1)), later());
        assertEquals(List.of(install(OLD)), givesChunk(0, OLD, 1));
    }

    /** Else it could give a chunk now and then, and hold up for hours whom others would help at once. */
    @Test
    void whoIsLeftAloneWithWhatTheOthersHaveNoMoreIsNotForgivenThatItIsLate() {
        transfer.need(NEW.checkpoint(), nowMicros);
        names(0, NEW);
        names(1, NEW);
        givesManifest(0, NEW);
        hear(1, new Gone(16));
        isLeftWhenLateFiveTimes(0, NEW);
    }

    private void namedByAll(Snapshot snapshot) {
        names(0, snapshot);
        names(1, snapshot);
        names(2, snapshot);
    }

    /** Until all are asked for another state. */
    private int periodsInVain() {
        int periods = 1;
        while (periods < 1_000 && !later().containsAll(askEach(0, 1, 2))) {
            periods++;
        }
        return periods;
    }

    @Test
    void whatItsOwnStateHasInCommonIsNotAskedFor() {
        transfer.keep(OLD);
        transfer.need(NEW.checkpoint(), nowMicros);
        names(0, NEW);
        names(1, NEW);
        givesManifest(0, NEW);
        givesChunk(0, NEW, 1);
        assertEquals(List.of(), givesChunk(0, NEW, 0), "not missing");
        List<TransferEffect> effects = new ArrayList<>(givesChunk(1, NEW, 1));
        effects.addAll(givesChunk(0, NEW, 3));
        assertEquals(List.of(install(NEW)), effects);
    }

    @Test
    void whatWasVerifiedIsNotAskedForAgainAfterAnInterruption() {
        allName(OLD);
        givesManifest(0, OLD);
        givesChunk(1, OLD, 0);
        givesChunk(2, OLD, 1);
        givesChunk(0, OLD, 2);
        List<TransferEffect> effects = later();
        while (!effects.containsAll(askEach(0, 1, 2))) {
            effects = later();
        }
        assertTrue(transfer.isUnderWay());
        names(0, NEW);
        names(1, NEW);
        assertEquals(List.of(ask(0, new AskManifest(16))), names(2, NEW));
        assertEquals(List.of(chunk(1, NEW, 1), chunk(2, NEW, 3)), givesManifest(0, NEW), "two chunks are the same");
        givesChunk(1, NEW, 1);
        assertEquals(List.of(install(NEW)), givesChunk(2, NEW, 3));
    }
}
