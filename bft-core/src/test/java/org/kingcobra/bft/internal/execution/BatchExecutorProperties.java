package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.testing.ServiceHarness;

/** Equal batches give equal states, replies and digests, on any replica and after any restart. */
class BatchExecutorProperties {
    private static final List<Identity> REPLICAS = List.of("replica 0", "replica 1", "replica 2", "replica 3").stream()
            .map(ServiceHarness::identity)
            .toList();
    private static final List<Identity> CLIENTS =
            List.of(ServiceHarness.identity("alice"), ServiceHarness.identity("bob"), REPLICAS.get(0), REPLICAS.get(3));
    private static final Genesis GENESIS = new Genesis(
            ByteString.copyFrom(new byte[Genesis.NONCE_BYTES]),
            REPLICAS.stream().map(Identity::id).toList());
    private static final EnvelopeCheck CHECK = new EnvelopeCheck(GENESIS.groupId(), Ed25519.fastest());

    /** One envelope of a batch. */
    record Request(int client, int number, int floor, int kind, int value) {
        byte[] envelope() {
            if (kind == 9) {
                return new byte[] {(byte) value};
            }
            Identity signer = CLIENTS.get(client);
            ByteString payload = kind < 3
                    ? CoreCommands.clockReading(value * 1_000L)
                    : ByteString.copyFromUtf8("abrx".charAt(value % 4) + " " + value);
            RequestedOperation operation = new RequestedOperation(kind < 3 ? CoreRequests.TAG : Register.TAG, payload);
            return new EnvelopeSigner(GENESIS.groupId(), signer)
                    .sign(number, Math.min(floor, number), List.of(operation, operation))
                    .toByteArray();
        }
    }

    @Property(tries = 60)
    void twoExecutorsAndARestoredOneNeverDiverge(@ForAll("batches") List<List<Request>> batches)
            throws MalformedStateException {
        BatchExecutor one = newExecutor();
        BatchExecutor two = newExecutor();
        BatchExecutor restored = newExecutor();
        for (List<Request> requests : batches) {
            DecidedBatch batch = DecidedBatch.wrapping(
                    one.state().sequence() + 1,
                    requests.stream().map(Request::envelope).toList());
            restored.restore(one.snapshot());
            assertEquals(one.state().stateRoots(), restored.state().stateRoots());
            BatchOutcome first = one.apply(batch);
            assertEquals(reported(first), reported(two.apply(batch)));
            assertEquals(reported(first), reported(restored.apply(batch)));
            assertEquals(one.state().stateRoots(), restored.state().stateRoots());
        }
        // The second executor never computed its roots on the way.
        assertEquals(one.state().stateRoots(), two.state().stateRoots());
        assertEquals(one.snapshot(), two.snapshot());
        assertEquals(one.state().agreedTimeMicros(), two.state().agreedTimeMicros());
    }

    private static List<Object> reported(BatchOutcome execution) {
        List<Object> reported = new ArrayList<>(execution.leaves());
        reported.add(execution.sequence());
        reported.add(execution.chainHead());
        reported.add(execution.tree().root());
        return reported;
    }

    private static BatchExecutor newExecutor() {
        return new BatchExecutor(GENESIS, CHECK, List.of(Register.MOUNT));
    }

    @Provide
    Arbitrary<List<List<Request>>> batches() {
        return Combinators.combine(
                        Arbitraries.integers().between(0, CLIENTS.size() - 1),
                        Arbitraries.integers().between(1, 12),
                        Arbitraries.integers().between(1, 6),
                        Arbitraries.integers().between(0, 9),
                        Arbitraries.integers().between(0, 100))
                .as(Request::new)
                .list()
                .ofMaxSize(5)
                .list()
                .ofMaxSize(8);
    }
}
