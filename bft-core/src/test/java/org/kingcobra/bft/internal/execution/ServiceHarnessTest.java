package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;

class ServiceHarnessTest {
    private static final int TAG = Mount.FIRST_TAG;
    private static final Identity ALICE = ServiceHarness.identity("alice");

    private final ServiceHarness harness = ServiceHarness.with(Mounts.of(TAG, "broken", space -> new Broken()));

    private static final class Broken implements Service {
        @Override
        public Reply apply(Ordered command, Context context) {
            throw new ArithmeticException("in a command");
        }

        @Override
        public Reply read(ByteString query) {
            throw new ArithmeticException("in a read");
        }

        @Override
        public void onTime(Ordered cause, Context context) {
            throw new ArithmeticException("as time passes");
        }
    }

    @Test
    void aServicesExceptionReachesTheTestFromEveryCall() {
        assertThrows(ArithmeticException.class, () -> harness.execute(ALICE, TAG, ByteString.EMPTY));
        assertThrows(ArithmeticException.class, () -> harness.read(TAG, ByteString.EMPTY));
        assertThrows(
                ArithmeticException.class,
                () -> harness.execute(ALICE, CoreRequests.TAG, CoreRequests.read(TAG, ByteString.EMPTY)));
        assertThrows(ArithmeticException.class, () -> harness.advanceTo(1));
    }

    @Test
    void anExpectedFailureBecomesAReplyAlsoInARestoredCopy() {
        ServiceHarness copy = harness.expectingFailures().restoredCopy();
        assertTrue(copy.execute(ALICE, TAG, ByteString.EMPTY).is(CoreStatus.SERVICE_FAILED));
        assertEquals(1, copy.failures().size());
    }
}
