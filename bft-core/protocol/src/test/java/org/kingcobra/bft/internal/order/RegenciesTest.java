package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.order.TestReplica.MEMBERSHIP;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.SETTINGS;
import static org.kingcobra.bft.internal.order.TestReplica.afterRejoin;
import static org.kingcobra.bft.internal.order.TestReplica.certificate;
import static org.kingcobra.bft.internal.order.TestReplica.vote;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.StopDataBody;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Invariants.BrokenInvariantError;

/** A replica's regencies, its leader timeout and its roster. */
class RegenciesTest {
    private static final Certificate DECISION = certificate(SignedKind.ACCEPT, 0, 1, ONE);
    private static final Certificate LOCK = certificate(SignedKind.WRITE, 0, 1, ONE);

    private static void isABug(Runnable action) {
        assertThrows(BrokenInvariantError.class, action::run);
    }

    @Test
    void theHighestStopOfEachReplicaCounts() {
        Regencies regencies = new Regencies(MEMBERSHIP, new RegencyHistory());
        assertEquals(0, regencies.askedForBy(1));
        regencies.addStop(TestReplica.stop(1, 3).vote());
        regencies.addStop(TestReplica.stop(1, 2).vote());
        assertEquals(3, regencies.askedForBy(1));
        assertEquals(0, regencies.askedForBy(2));
        regencies.addStop(TestReplica.stop(2, 5).vote());
        assertEquals(5, regencies.askedForBy(1));
        assertEquals(3, regencies.askedForBy(2));
        assertEquals(0, regencies.stopped());
    }

    @Test
    void regenciesOnlyAscend() {
        Regencies regencies = new Regencies(MEMBERSHIP, new RegencyHistory());
        regencies.stop(TestReplica.stop(0, 2).vote());
        isABug(() -> regencies.stop(TestReplica.stop(0, 2).vote()));
        assertFalse(regencies.isActive());
        isABug(() -> regencies.install(0));
        regencies.install(2);
        assertFalse(regencies.isActive());
        assertFalse(regencies.isSynced());
        assertEquals(2, regencies.leader());
        ReproposalChoice choice = ReproposalChoice.of(List.of(TestReplica.emptyStopData()));
        Slot one = new Slot(0, 1, 0);
        isABug(() -> regencies.start(TestReplica.sync(one, List.of()), choice));
        regencies.start(TestReplica.sync(new Slot(0, 2, 0), List.of()), choice);
        assertTrue(regencies.isActive());
        isABug(() -> regencies.start(TestReplica.sync(new Slot(0, 2, 0), List.of()), choice));
        isABug(() -> regencies.install(2));
    }

    @Test
    void aRegencyIsLedForTheFirstTimeOnce() {
        Regencies regencies = new Regencies(MEMBERSHIP, new RegencyHistory());
        assertTrue(regencies.beginToLead());
        assertFalse(regencies.beginToLead());
        regencies.install(4);
        assertTrue(regencies.beginToLead());
    }

    @Test
    void theFirstStopDataOfEachReplicaCountsUntilTheNextRegency() {
        Regencies regencies = new Regencies(MEMBERSHIP, new RegencyHistory());
        regencies.install(1);
        SignedStopData first = TestReplica.stopData(2, 1, TestReplica.emptyStopData());
        regencies.addStopData(first, 3);
        regencies.addStopData(
                TestReplica.stopData(2, 1, new StopDataBody(Optional.empty(), List.of(), List.of(LOCK))), 2);
        assertEquals(3, regencies.executedByOthers());
        assertEquals(List.of(first), regencies.stopData());
        regencies.install(2);
        assertEquals(List.of(), regencies.stopData());
        assertEquals(0, regencies.executedByOthers());
        assertEquals(Optional.empty(), regencies.sync());
    }

    @Test
    void aPromiseOfAnEarlierRunBindsInItsMembership() {
        RegencyHistory past = new RegencyHistory();
        past.add(new LogRecord.Wrote(vote(1, SignedKind.WRITE, 3, 1, ONE), ONE));
        past.add(new LogRecord.Accepted(vote(1, SignedKind.ACCEPT, 2, 1, ONE), LOCK));
        past.add(new LogRecord.Stopped(TestReplica.stop(1, 5).vote()));
        past.add(new LogRecord.Stopped(TestReplica.stop(1, 4).vote()));
        past.add(new LogRecord.Led(new Slot(0, 1, 0)));
        assertEquals(3, past.regency(0));
        assertEquals(0, past.regency(1));
        assertEquals(5, past.stop(0).orElseThrow().slot().regency());
        assertTrue(past.stop(1).isEmpty());
        assertTrue(past.hasLed(0, 1) && past.hasLed(0, 0));
        assertFalse(past.hasLed(0, 2));
        assertFalse(past.hasLed(1, 0));
        past.add(new LogRecord.Decided(DECISION, ONE));
        Regencies regencies = new Regencies(MEMBERSHIP, past);
        assertEquals(3, regencies.installed());
        assertEquals(5, regencies.stopped());
        assertFalse(regencies.isSynced());
        past.add(new LogRecord.Led(new Slot(0, 7, 0)));
        assertEquals(7, past.regency(0), "a leader has entered its regency");
    }

    @Test
    void timeoutDoublesUpToALimit() {
        LeaderTimeout timeout = new LeaderTimeout(SETTINGS, () -> 0);
        timeout.reset(50);
        assertEquals(1_050, timeout.startByMicros());
        assertEquals(1_070, timeout.suspectAtMicros(70));
        assertEquals(1_050, timeout.suspectAtMicros(20));

        timeout.recover(OptionalLong.empty(), 60);
        assertEquals(1_050, timeout.startByMicros());
        for (int i = 0; i < 20; i++) {
            timeout.backOff(0);
        }
        assertEquals(50 + 64_000, timeout.startByMicros());
    }

    @Test
    void theStatusPeriodIsShorterWhileWorkIsUnfinished() {
        TestReplica follower = TestReplica.of(1);
        follower.tickAt(207);
        assertEquals(207 + 200, follower.replica.nextWakeMicros());
        follower.decides(2, TestReplica.ONE);
        assertEquals(207 + 100, follower.replica.nextWakeMicros());
    }

    @Test
    void timeoutHalvesIfHalfSufficesAndNoOldRequestIsPending() {
        LeaderTimeout timeout = new LeaderTimeout(SETTINGS, () -> 0);
        timeout.reset(50);
        timeout.backOff(0);
        timeout.backOff(0);
        timeout.recover(OptionalLong.of(50), 60);
        assertEquals(4_050, timeout.startByMicros(), "the requests that this leader found pending stay pending");
        timeout.recover(OptionalLong.of(51), 2_051);
        assertEquals(4_050, timeout.startByMicros(), "half is too little");
        timeout.recover(OptionalLong.of(51), 2_050);
        assertEquals(2_050 + 2_000, timeout.startByMicros(), "and it begins anew");
        timeout.recover(OptionalLong.of(51), 2_051);
        assertEquals(2_050 + 2_000, timeout.startByMicros(), "the requests that were pending then stay pending");
        timeout.recover(OptionalLong.empty(), 2_052);
        assertEquals(2_052 + 1_000, timeout.startByMicros());
    }

    /**
     * Otherwise a leader, or a client that sends to one replica alone, could keep the timeout long for ever. Each
     * silent leader would then cost that long.
     */
    @Test
    void aNeededTimeoutIsStillHalvedNowAndThen() {
        LeaderTimeout timeout = new LeaderTimeout(SETTINGS, () -> 0);
        timeout.reset(50);
        timeout.backOff(50);
        timeout.recover(OptionalLong.of(14_000), 50 + 15_999);
        assertEquals(2_050, timeout.startByMicros());
        timeout.recover(OptionalLong.of(14_000), 50 + 16_000);
        assertEquals(16_050 + 1_000, timeout.startByMicros());
    }

    @Test
    void aRosterHoldsOneIncarnationOfEachReplica() {
        Roster genesis = Roster.genesis(4);
        assertTrue(genesis.holds(2, Digest.ZERO));
        Roster next = afterRejoin(genesis, 2, ONE.digest(), 9);
        assertEquals(1, next.membership());
        assertEquals(9, next.firstSequence());
        assertFalse(next.holds(2, Digest.ZERO));
        assertTrue(next.holds(2, ONE.digest()));
        assertTrue(next.holds(1, Digest.ZERO));
        assertEquals(
                List.of(0, 1, 2, 3, 0),
                Stream.iterate(0L, regency -> regency + 1)
                        .limit(5)
                        .map(MEMBERSHIP::leader)
                        .toList());
        assertEquals(0, MEMBERSHIP.numbered(1).leader(0));
        assertSame(MEMBERSHIP, MEMBERSHIP.numbered(0));
    }

    @Test
    void theSignatureOfAStopDataCoversItsBytesAndRegency() {
        SignedStopData data = TestReplica.stopData(2, 3, TestReplica.emptyStopData());
        assertTrue(data.isSigned(MEMBERSHIP, new Slot(0, 3, 0)));
        assertFalse(data.isSigned(MEMBERSHIP, new Slot(0, 4, 0)));
        assertFalse(new SignedStopData(data.vote(), ByteString.copyFromUtf8("other"))
                .isSigned(MEMBERSHIP, new Slot(0, 3, 0)));
        Vote stop = vote(2, SignedKind.STOP, new Slot(0, 3, 0), data.vote().digest());
        assertFalse(new SignedStopData(stop, data.body()).isSigned(MEMBERSHIP, new Slot(0, 3, 0)));
        Vote outsider = new Vote(
                data.vote().kind(),
                data.vote().slot(),
                data.vote().digest(),
                1,
                data.vote().signature());
        assertFalse(new SignedStopData(outsider, data.body()).isSigned(MEMBERSHIP, new Slot(0, 3, 0)));
    }
}
