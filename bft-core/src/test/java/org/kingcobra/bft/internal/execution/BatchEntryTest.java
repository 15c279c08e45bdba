package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.testing.ServiceHarness;

class BatchEntryTest {
    /** Otherwise a client whose two requests share a fingerprint would get a receipt for one with the answer to the other. */
    @Test
    void onlyTheBatchThatExecutesARequestNamesIt() {
        BatchExecutor executor = ServiceHarness.with(Register.MOUNT).unwrap(BatchExecutor.class);
        ByteString envelope = new EnvelopeSigner(ServiceHarness.groupId(), ServiceHarness.identity("alice"))
                .sign(1, 1, List.of(new RequestedOperation(Register.TAG, ByteString.copyFromUtf8("hello"))));
        BatchOutcome.Answer first = executor.apply(DecidedBatch.wrapping(1, List.of(envelope.toByteArray())))
                .leaves()
                .get(0);
        BatchOutcome.Answer again = executor.apply(DecidedBatch.wrapping(2, List.of(envelope.toByteArray())))
                .leaves()
                .get(0);

        assertEquals(first.leaf(), again.leaf());
        assertEquals(List.of(Digest.of(envelope).bytes(), ByteString.EMPTY), List.of(first.request(), again.request()));
    }
}
