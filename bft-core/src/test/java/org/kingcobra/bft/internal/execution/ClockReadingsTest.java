package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.engine.DecidedBatch;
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

    private final BatchExecutor host =
            new BatchExecutor(GENESIS, new EnvelopeCheck(GENESIS.groupId(), Ed25519.fastest()), List.of());
    private long trueMicros = CENTURY / 2;

    private void tell(int replicaId, long micros) {
        Identity replica = REPLICAS.get(replicaId);
        long number = host.firstFreeOperation(replica.id());
        ByteString envelope = new EnvelopeSigner(GENESIS.groupId(), replica)
                .sign(
                        number,
                        number,
                        List.of(new RequestedOperation(CoreCommands.TAG, CoreCommands.clockReading(micros))));
        host.apply(new DecidedBatch(host.sequence() + 1, List.of(envelope)));
    }

    private void tellAll() {
        trueMicros++;
        IntStream.range(0, 4).forEach(replicaId -> tell(replicaId, trueMicros));
        assertEquals(trueMicros, host.agreedTimeMicros());
    }

    /** Each shows a wrong time once, never two of them at a time, and is put right. */
    @Test
    void oneClockAfterTheOtherIsACenturyAheadAndTheGroupKeepsItsTime() {
        tellAll();
        for (int replicaId = 0; replicaId < 4; replicaId++) {
            tell(replicaId, trueMicros + CENTURY);
            assertEquals(trueMicros, host.agreedTimeMicros());
            tellAll();
        }
    }
}
