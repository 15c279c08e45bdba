package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

class PendingPoolTest {
    private static final int ROOM = 8;
    private static final OrderSettings SETTINGS = OrderSettings.DEFAULT
            .withWindow(1, 1)
            .withBatchesUpTo(64, 1 << 20)
            .withPendingEnvelopesMax(ROOM)
            .withTimersMicros(1_000_000, 500_000, 5_000_000);
    private static final ClientId FLOODING = client(1);
    private static final ClientId MODEST = client(2);

    private final PendingPool pool = new PendingPool(SETTINGS, 0, 4);

    @Test
    void aClientThatFillsThePoolMakesRoomForAnother() {
        fillFrom(FLOODING);
        add(pool, direct(MODEST), envelope("modest"), 9);
        assertEquals(ROOM, pool.size());
        assertEquals(
                List.of("0", "1", "2", "3", "4", "5", "6", "modest"),
                pool.take(new Scene.Trust()).envelopes().stream()
                        .map(ByteString::toStringUtf8)
                        .toList());
    }

    @Test
    void clientsTakeTurnsHoweverMuchOneOfThemWants() {
        OrderSettings pairs = OrderSettings.DEFAULT
                .withWindow(1, 1)
                .withBatchesUpTo(2, 1 << 20)
                .withTimersMicros(1_000_000, 500_000, 5_000_000);
        PendingPool fair = new PendingPool(pairs, 0, 4);
        for (int i = 0; i < 5; i++) {
            add(fair, direct(FLOODING), envelope(Integer.toString(i)), i);
        }
        assertEquals(
                List.of(envelope("0"), envelope("1")),
                fair.take(new Scene.Trust()).envelopes());
        add(fair, direct(MODEST), envelope("modest"), 5);
        add(fair, direct(MODEST), envelope("and once more"), 6);
        assertEquals(
                List.of(envelope("modest"), envelope("and once more")),
                fair.take(new Scene.Trust()).envelopes());
        assertEquals(
                List.of(envelope("2"), envelope("3")),
                fair.take(new Scene.Trust()).envelopes());
        assertEquals(List.of(envelope("4")), fair.take(new Scene.Trust()).envelopes());
    }

    /** Keys cost nothing. */
    @Test
    void anEndlessRowOfNewClientsKeepsNobodyWaitingForItsSecondTurnForEver() {
        OrderSettings pairs = OrderSettings.DEFAULT
                .withWindow(1, 1)
                .withBatchesUpTo(2, 1 << 20)
                .withTimersMicros(1_000_000, 500_000, 5_000_000);
        PendingPool fair = new PendingPool(pairs, 0, 4);
        for (int i = 0; i < 5; i++) {
            add(fair, direct(MODEST), envelope("modest " + i), i);
        }
        int batches = 0;
        for (int key = 3; fair.count(direct(MODEST)) > 0; key += 2) {
            add(fair, direct(client(key)), envelope("of " + key), 5);
            add(fair, direct(client(key + 1)), envelope("of " + (key + 1)), 5);
            fair.remove(Batch.of(fair.take(new Scene.Trust()).envelopes()), List.of(), new Scene.Trust());
            batches++;
        }
        assertTrue(batches <= 10, "after " + batches);
    }

    @Test
    void whoHasAsMuchAsTheOthersMakesNoRoomForMoreOfItsOwn() {
        fillFrom(FLOODING);
        for (int i = 0; i < 2 * ROOM; i++) {
            add(pool, direct(MODEST), envelope("modest " + i), 9);
        }
        long modest = pool.take(new Scene.Trust()).envelopes().stream()
                .filter(envelope -> envelope.toStringUtf8().startsWith("modest"))
                .count();
        assertEquals(ROOM / 2, modest);
    }

    @Test
    void whatIsOrderedLeavesItsClientsShare() {
        fillFrom(FLOODING);
        pool.remove(Batch.of(List.of(envelope("0"), envelope("1"))), List.of(), new Scene.Trust());
        add(pool, direct(FLOODING), envelope("again"), 9);
        add(pool, direct(FLOODING), envelope("and again"), 9);
        add(pool, direct(FLOODING), envelope("too much"), 9);
        assertEquals(ROOM, pool.size());
    }

    @Test
    void whatWaitsOnHasTheNextTurnAndHasWaitedAllTheTime() {
        fillFrom(FLOODING);
        List<ByteString> proposed = pool.take(new Scene.Trust()).envelopes();
        add(pool, direct(MODEST), envelope("modest"), 9);
        List<Digest> waitingOn =
                List.of(Digest.of(envelope("2")), Digest.of(envelope("3")), Digest.of(envelope("nobody's")));
        pool.remove(Batch.of(proposed), waitingOn, new Scene.Trust());
        assertEquals(OptionalLong.of(2), pool.awaited.oldestMicros());
        assertEquals(
                List.of("2", "3", "modest"),
                pool.take(new Scene.Trust()).envelopes().stream()
                        .map(ByteString::toStringUtf8)
                        .toList());
    }

    @Test
    void largeEnvelopesTakeThePlacesOfMany() {
        OrderSettings wide = OrderSettings.DEFAULT
                .withWindow(1, 1)
                .withBatchesUpTo(64, 1 << 20)
                .withTimersMicros(1_000_000, 500_000, 5_000_000);
        PendingPool roomy = new PendingPool(wide, 0, 4);
        for (int i = 0; i < 100; i++) {
            ByteString large = envelope(Integer.toString(i)).concat(ByteString.copyFrom(new byte[4 << 20]));
            add(roomy, direct(FLOODING), large, i);
        }
        assertEquals(63, roomy.size(), "each is a little larger than a 64th of the room");
        add(roomy, direct(MODEST), envelope("modest"), 100);
        assertEquals(64, roomy.size());
        for (int i = 0; i < 2_000; i++) {
            add(roomy, direct(MODEST), envelope("modest " + i), 100);
        }
        assertEquals(2_001, roomy.count(direct(MODEST)));
        assertEquals(62, roomy.count(direct(FLOODING)), "whoever has most has given up its newest");
    }

    /** Else a liar could have a correct leader blamed for what that was never told of. */
    @Test
    void nobodyIsLateWithWhatAnotherReplicaHasForwardedUnlessItsClientBringsItAsWell() {
        PendingPool.Origin forwarded = new PendingPool.Origin(MODEST, 3);
        add(pool, forwarded, envelope("forwarded"), 1);
        assertEquals(OptionalLong.empty(), pool.awaited.oldestMicros());
        assertEquals(List.of(), pool.awaited.takeLate(since -> true));
        add(pool, direct(MODEST), envelope("forwarded"), 5);
        add(pool, direct(MODEST), envelope("forwarded"), 7);
        assertEquals(OptionalLong.of(5), pool.awaited.oldestMicros());
        assertEquals(1, pool.count(direct(MODEST)));
        assertEquals(0, pool.count(forwarded));
        assertEquals(List.of(envelope("forwarded")), pool.awaited.takeLate(since -> true));
        assertEquals(
                List.of(envelope("forwarded")), pool.take(new Scene.Trust()).envelopes());
        pool.remove(Scene.batch("forwarded"), List.of(), new Scene.Trust());
        assertEquals(OptionalLong.empty(), pool.awaited.oldestMicros());
    }

    private static void add(PendingPool pool, PendingPool.Origin origin, ByteString envelope, long nowMicros) {
        pool.add(origin, envelope, Digest.of(envelope), nowMicros);
    }

    private void fillFrom(ClientId client) {
        for (int i = 0; i < ROOM; i++) {
            add(pool, direct(client), envelope(Integer.toString(i)), i);
        }
    }

    private static PendingPool.Origin direct(ClientId client) {
        return new PendingPool.Origin(client, 0);
    }

    private static ByteString envelope(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static ClientId client(int number) {
        return new ClientId(Digest.hasher().add(number).digest().bytes());
    }
}
