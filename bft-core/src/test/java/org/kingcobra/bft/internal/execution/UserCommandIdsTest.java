package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.testing.ServiceHarness.identity;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.execution.typed.StorageQuota;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;

class UserCommandIdsTest {
    private static final int IDS_MAX = 4;
    private static final int LIFETIME_MICROS = 8;
    private static final ClientId ADA = identity("ada").id();
    private static final ClientId BEN = identity("ben").id();

    private final StateSpace space = new StateSpace(CoreState.NAME, new Journal(256 * IDS_MAX));
    private final StorageQuota quota = new StorageQuota(space, "", () -> StorageQuota.UNDECLARED_BYTES);
    private final Map<ClientId, ClientId> clientsByKey = new HashMap<>();
    private final UserCommandIds ids = new UserCommandIds(space, key -> clientsByKey.getOrDefault(key, key), quota);

    private static Envelope command(ClientId key, long id, long deadlineMicros) {
        return new Envelope(
                ByteString.EMPTY, Digest.ZERO, new ClientInstance(key, id), 1, 1, deadlineMicros, List.of());
    }

    @Test
    void aCommandIsSpentOnlyIfItHasRunOrEnoughLaterOnesOfItsUserHave() {
        Comparator<Envelope> order = Comparator.comparingLong(Envelope::deadlineMicros)
                .thenComparingLong(command -> command.sender().id());
        Random random = new Random(1);
        List<Envelope> ran = new ArrayList<>();
        long nowMicros = 0;
        for (int i = 0; i < 3_000; i++) {
            nowMicros += random.nextInt(4) == 0 ? random.nextInt(LIFETIME_MICROS) : 0;
            if (random.nextInt(4) == 0) {
                ids.expire(nowMicros);
            }
            Envelope next = command(
                    random.nextBoolean() ? ADA : BEN,
                    random.nextInt(4) - 2,
                    nowMicros + random.nextInt(LIFETIME_MICROS));
            long later = ran.stream()
                    .filter(other -> other.client().equals(next.client()) && order.compare(other, next) > 0)
                    .count();
            assertEquals(ran.contains(next) || later >= IDS_MAX, ids.isSpent(next));
            if (!ids.isSpent(next)) {
                ids.add(next, nowMicros);
                ran.add(next);
            }
        }
        ids.expire(nowMicros + LIFETIME_MICROS);
        assertEquals(List.of(0L, 0L), List.of(quota.heldBy(ADA), quota.heldBy(BEN)));
    }

    @Test
    void aCommandStaysSpentWhenItsKeyBecomesThatOfAnotherClient() {
        Envelope command = command(BEN, 1, LIFETIME_MICROS);
        ids.add(command, 0);
        assertTrue(quota.heldBy(BEN) > 0);
        clientsByKey.put(BEN, ADA);
        assertTrue(ids.isSpent(command));
    }
}
