package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;

/** Rule 12, by ordered commands of four replicas. */
class ClockReadingsTest {
    private static final long CENTURY = 3_155_760_000_000_000L;
    private static final List<Identity> REPLICAS = IntStream.range(0, 4)
            .mapToObj(replicaId -> ServiceHarness.identity("replica " + replicaId))
            .toList();
    private static final Genesis GENESIS = new Genesis(
            ByteString.copyFrom(new byte[Genesis.NONCE_BYTES]),
            REPLICAS.stream().map(Identity::id).toList());

    private final BatchExecutor executor =
            new BatchExecutor(GENESIS, new EnvelopeCheck(GENESIS.groupId(), Ed25519.fastest()), List.of());
    private long trueMicros = CENTURY / 2;

    private void report(int replicaId, long micros) {
        Identity replica = REPLICAS.get(replicaId);
        long number = executor.state().firstFreeOperation(replica.id());
        ByteString envelope = new EnvelopeSigner(GENESIS.groupId(), replica)
                .sign(
                        number,
                        number,
                        List.of(new RequestedOperation(CoreRequests.TAG, CoreCommands.clockReading(micros))));
        executor.apply(new DecidedBatch(executor.state().sequence() + 1, List.of(envelope)));
    }

    private void reportAll() {
        trueMicros++;
        IntStream.range(0, 4).forEach(replicaId -> report(replicaId, trueMicros));
        assertEquals(trueMicros, executor.state().agreedTimeMicros());
    }

    /** Each clock is wrong once and is then corrected. No two are wrong at the same time. */
    @Test
    void oneClockAfterTheOtherIsACenturyAheadAndTheGroupKeepsItsTime() {
        reportAll();
        for (int replicaId = 0; replicaId < 4; replicaId++) {
            report(replicaId, trueMicros + CENTURY);
            assertEquals(trueMicros, executor.state().agreedTimeMicros());
            reportAll();
        }
    }
}
