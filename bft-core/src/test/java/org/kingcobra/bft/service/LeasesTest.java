package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Invariants.BrokenInvariantError;
import org.kingcobra.bft.service.Leases.Admission;
import org.kingcobra.bft.service.Leases.Outcome;

class LeasesTest {
    private static final ClientId ALICE = client(1);
    private static final ClientId BOB = client(2);

    private final StateSpace space = new StateSpace("space", new Journal());
    private final Map<ClientId, Long> stakes = new TreeMap<>();
    private final Leases<String> leases =
            new Leases<>(space, "places", Codec.STRING, new Leases.Bounds(4, 3, 1_000, 100));

    private static ClientId client(long number) {
        return new ClientId(ByteString.copyFrom(new byte[24]).concat(ByteString.copyFrom(Longs.toByteArray(number))));
    }

    private Outcome<String> open(String key, ClientId owner, long now) {
        return leases.open(key, owner, now, client -> stakes.getOrDefault(client, 0L), client -> false);
    }

    private void fillByOtherClients(long now) {
        for (int i = 0; i < 4; i++) {
            assertEquals(
                    Admission.ADMITTED,
                    open("stranger " + i, client(10 + i), now).admission());
        }
    }

    @Test
    void noOwnerExceedsItsQuota() {
        for (int i = 0; i < 3; i++) {
            open("alice " + i, ALICE, 0);
        }

        assertEquals(Admission.QUOTA_EXHAUSTED, open("one more", ALICE, 0).admission());

        leases.close("alice 1");
        assertEquals(Admission.ADMITTED, open("one more", ALICE, 0).admission());
    }

    @Test
    void keysWithoutStakeYieldToAnOwnerWithStake() {
        fillByOtherClients(50);
        stakes.put(ALICE, 5L);

        Outcome<String> outcome = open("alice", ALICE, 50);

        assertEquals(Admission.ADMITTED, outcome.admission());
        assertEquals(Optional.of("stranger 0"), outcome.displaced());
        assertEquals(Optional.of(ALICE), leases.owner("alice"));
        assertEquals(4, leases.size());
    }

    @Test
    void aLeaseInUseDoesNotYieldToAKeyWithoutStake() {
        fillByOtherClients(0);

        assertEquals(Admission.FULL, open("early", ALICE, 99).admission());

        leases.use("stranger 0", 60);
        assertEquals(Optional.of("stranger 1"), open("alice", ALICE, 120).displaced());
    }

    @Test
    void aStakeCountsOnceForAllLeasesOfItsOwner() {
        stakes.put(ALICE, 6L);
        stakes.put(BOB, 3L);
        for (int i = 0; i < 3; i++) {
            open("alice " + i, ALICE, i);
        }
        open("bob", BOB, 10);
        stakes.put(client(9), 2L);

        assertEquals(Admission.FULL, open("as much for each", client(9), 10).admission());

        stakes.put(client(9), 3L);
        assertEquals(
                Optional.of("alice 2"), open("more for each", client(9), 10).displaced());
    }

    @Test
    void unusedLeasesExpireLongestUnusedFirst() {
        fillByOtherClients(1);
        leases.use("stranger 0", 500);

        assertEquals(List.of(), leases.expired(1_000, 10));
        assertEquals(List.of("stranger 1", "stranger 2"), leases.expired(1_001, 2));
        assertEquals(List.of("stranger 1", "stranger 2", "stranger 3"), leases.expired(1_499, 10));
    }

    @Test
    void aBurstOfNewLeasesYieldsBeforeOldOnesInUse() {
        open("bob", BOB, 1);
        leases.use("bob", 500);
        for (int i = 0; i < 3; i++) {
            open("stranger " + i, client(10 + i), 510);
        }
        stakes.put(ALICE, 1L);

        assertEquals(Optional.of("stranger 0"), open("alice", ALICE, 520).displaced());
    }

    /** Use is recorded rarely, so it is unknown whether a lease that was opened an hour ago was used. */
    @Test
    void amongEqualsTheNewestLeaseYields() {
        open("bob", BOB, 1);
        for (int i = 0; i < 3; i++) {
            open("stranger " + i, client(10 + i), 2 + i);
        }
        stakes.put(ALICE, 1L);

        assertEquals(Optional.of("stranger 2"), open("alice", ALICE, 8).displaced());
    }

    @Test
    void aSmallStakeDoesNotDisplaceOlderLeasesInUse() {
        open("bob", BOB, 1);
        open("bob's other", BOB, 2);
        open("stranger 0", client(10), 3);
        open("stranger 1", client(11), 4);
        stakes.put(ALICE, 3L);
        stakes.put(client(9), 3L);

        assertEquals(Optional.of("stranger 1"), open("alice 0", ALICE, 50).displaced());
        assertEquals(Optional.of("stranger 0"), open("alice 1", ALICE, 50).displaced());
        assertEquals(Admission.FULL, open("alice 2", ALICE, 50).admission());
        assertEquals(
                Optional.of("alice 0"), open("more for each", client(9), 50).displaced());
        leases.use("bob", 60);
        assertEquals(Optional.of("bob's other"), open("alice 2", ALICE, 102).displaced(), "nobody used it for long");
    }

    @Test
    void aKeyWithALeaseCannotOpenAnother() {
        open("alice", ALICE, 0);

        assertThrows(BrokenInvariantError.class, () -> open("alice", BOB, 0));
        assertTrue(leases.owner("nobody's").isEmpty());
    }
}
