package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/** In virtual time, a sender whose connection reads nothing while it is in debt. */
class SenderBudgetsTest {
    private static final List<ClientId> PEERS = Stream.of("1", "2", "3")
            .map(name -> Identities.wellKnown(name).id())
            .toList();
    private static final ClientId PEER = PEERS.get(0);
    private static final ClientId PARTY = ClientId.keyless(Digest.ZERO);
    private static final long SECOND_MICROS = 1_000_000;

    private final SenderBudgets budgets = new SenderBudgets();
    private long nowMicros = 1;

    /** The frames that are read in ten seconds. */
    private int flood(Runnable frame) {
        int frames = 0;
        for (long end = nowMicros + 10 * SECOND_MICROS; nowMicros < end; frames++) {
            frame.run();
            nowMicros += Math.max(1, budgets.pauseMicros(PEER, nowMicros));
        }
        return frames;
    }

    private static ClientId client(int number) {
        return new ClientId(Digest.hasher().add(number).digest().bytes());
    }

    private long pauseOf(int client) {
        return budgets.pauseMicros(PARTY, client(client), nowMicros);
    }

    /** Each frame costs 0.4 million steps, so the party's rate pays for 15 in a second. */
    @ParameterizedTest
    @CsvSource({"1", "20"})
    void theJunkOfSomeClientsPausesOnlyThemAndTheirPartyKeepsItsRate(int hostile) {
        int frames = 0;
        for (; nowMicros < 100 * SECOND_MICROS; nowMicros += 10_000) {
            for (int client = 1; client <= hostile; client++) {
                for (; pauseOf(client) == 0; frames++) {
                    budgets.chargeClient(PARTY, client(client), 1 << 20, 1, nowMicros);
                }
            }
            assertEquals(0, pauseOf(0));
        }
        assertEquals(1_600, frames, 40);

        budgets.chargeClient(PARTY, client(0), 300, 1, nowMicros);
        assertTrue(pauseOf(0) < 1_000L * (hostile + 1), "a retransmission pays only for itself");
    }

    @Test
    void newKeysWithoutEndGetTheirPartyOnlyAnOverdraft() {
        int frames = 0;
        for (; nowMicros < 100 * SECOND_MICROS; nowMicros += 10_000) {
            if (pauseOf(frames) == 0) {
                budgets.chargeClient(PARTY, client(frames++), 1 << 20, 1, nowMicros);
            }
        }
        assertEquals(1_930, frames, 10);
    }

    @ParameterizedTest
    @CsvSource({"16777216, 0, 2", "4194304, 0, 6", "120, 1, 1500", "2, 0, 47000"})
    void aFloodIsReadAtAFixedRateAfterItsBurst(int bytes, int signatures, int perSecondMax) {
        Runnable frame = () -> budgets.charge(PEER, bytes, signatures, nowMicros);
        flood(frame);
        int frames = flood(frame);
        assertTrue(frames > 5 * perSecondMax && frames <= 10 * perSecondMax, () -> frames + " frames");
        assertEquals(0, budgets.pauseMicros(PEERS.get(1), nowMicros));
    }

    @Test
    void forwardsOfManySmallOperationsAreReadFarMoreSlowly() {
        Runnable frame = () -> {
            budgets.charge(PEER, 16 << 10, 0, nowMicros);
            budgets.chargeForward(PEER, 16 << 10, nowMicros);
        };
        flood(frame);
        assertTrue(flood(frame) <= 700);
    }

    @Test
    void aMalformedFramePausesItsSenderForASecond() {
        assertEquals(10, flood(() -> budgets.malformed(PEER, nowMicros)));
        assertEquals(0, budgets.pauseMicros(PEER, nowMicros));
    }

    /** No time passes, so only the refunds pay. */
    @ParameterizedTest
    @ValueSource(ints = {0, 200, 16 << 10, 4 << 20})
    void aPeerThatVotesForEachBatchAndSendsItsDecisionIsNeverPaused(int batchBytes) {
        for (int batch = 0; batch < 10_000; batch++) {
            budgets.charge(PEER, 120, 2, nowMicros);
            budgets.charge(PEER, 120, 2, nowMicros);
            budgets.charge(PEER, batchBytes + 400, 3, nowMicros);
            assertEquals(0, budgets.pauseMicros(PEER, nowMicros));
            budgets.executed(PEERS, batchBytes, nowMicros);
        }
    }

    @Test
    void refundsDoNotShortenThePauseForAMalformedFrame() {
        budgets.malformed(PEER, nowMicros);
        budgets.executed(PEERS, 64 << 20, nowMicros);
        assertEquals(SECOND_MICROS, budgets.pauseMicros(PEER, nowMicros));
        assertEquals(0, budgets.pauseMicros(PEER, nowMicros + SECOND_MICROS));
    }

    @Test
    void eachExecutedBatchMakesOneForwardFree() {
        assertFalse(budgets.takeForward(PEER, nowMicros));
        budgets.executed(PEERS, 0, nowMicros);
        assertTrue(budgets.takeForward(PEER, nowMicros));
        assertFalse(budgets.takeForward(PEER, nowMicros));
    }

    @Test
    void theSyncOfALargeGroupPausesNoLeader() {
        budgets.charge(PEER, 16 << 20, 40_000, nowMicros);
        assertEquals(0, budgets.pauseMicros(PEER, nowMicros));
    }

    @Test
    void onlyTheFirstAnswerToARequestForDataIsFree() {
        TransferMessage answer = new TransferMessage.FoundChunk(8, 1, ByteString.EMPTY);
        budgets.sent(PEER, new TransferMessage.AskChunk(8, 1), nowMicros);

        assertFalse(budgets.takeAwaited(PEERS.get(1), answer, nowMicros));
        assertFalse(budgets.takeAwaited(PEER, new TransferMessage.FoundChunk(8, 2, ByteString.EMPTY), nowMicros));
        assertTrue(budgets.takeAwaited(PEER, answer, nowMicros));
        assertFalse(budgets.takeAwaited(PEER, answer, nowMicros));
    }

    @Test
    void aSuspendedKeyWaitsATenthOfASecondForEachFrameAndASecondForEachTenKilobytes() {
        SenderBudgets own = new SenderBudgets();
        ClientId key = ClientId.AUTHORITY;
        own.chargeSuspended(key, 1 << 20, 0);
        long before = own.pauseMicros(key, 0);
        own.chargeSuspended(key, 10_000, 0);
        assertEquals(before + 1_100_000, own.pauseMicros(key, 0));
    }
}
