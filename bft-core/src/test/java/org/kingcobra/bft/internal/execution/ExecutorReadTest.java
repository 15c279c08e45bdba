package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.contract.Stateless;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.testing.ServiceHarness;

class ExecutorReadTest {
    private static final Identity ALICE = ServiceHarness.identity("alice");
    private static final int TAG = 3;

    private final ServiceHarness harness = ServiceHarness.with(Mounts.of(TAG, "shelf", Shelf::new), Register.MOUNT);

    private Reply read(String query) {
        return harness.unwrap(BatchExecutor.class).state().read(TAG, ByteString.copyFromUtf8(query));
    }

    @Test
    void aReadReturnsTheStateAndChangesNothing() {
        harness.execute(ALICE, TAG, ByteString.copyFromUtf8("book"));
        var before = harness.stateRoots();
        assertEquals("1", read("count").text());
        assertEquals("2", read("put another").text()); // The read sees its own change until it ends.
        assertEquals("1", read("count").text());
        assertEquals(before, harness.stateRoots());
    }

    @Test
    void aReadThatFailsIsRefusedAndChangesNothing() {
        var before = harness.stateRoots();
        assertTrue(read("fail").is(CoreStatus.SERVICE_FAILED));
        assertEquals(before, harness.stateRoots());
    }

    @Test
    void aServiceRefusesReadsByDefault() {
        assertTrue(harness.unwrap(BatchExecutor.class)
                .state()
                .read(Register.TAG, ByteString.EMPTY)
                .is(CoreStatus.NOT_READABLE));
    }

    @Test
    void aReadOfAnUnknownServiceIsRefused() {
        assertTrue(harness.unwrap(BatchExecutor.class)
                .state()
                .read(99, ByteString.EMPTY)
                .is(CoreStatus.UNKNOWN_SERVICE));
    }

    @Test
    void anAnswerThatIsTooLargeIsRefused() {
        assertTrue(read("large").is(CoreStatus.RESULT_TOO_LARGE));
    }

    @Test
    void aStateMachineMayBeRead() {
        ServiceHarness alone = ServiceHarness.with(Mount.of(Constant::new));
        assertEquals(
                "42",
                alone.unwrap(BatchExecutor.class)
                        .state()
                        .read(Mount.STATE_MACHINE_TAG, ByteString.EMPTY)
                        .text());
    }

    /** Keeps texts; a read of it may misbehave. */
    private static final class Shelf implements Service {
        private final ReplicatedMap<String, String> texts;

        Shelf(StateSpace space) {
            texts = space.map("texts", Codec.STRING, Codec.STRING);
        }

        @Override
        public Reply apply(Ordered command, Context context) {
            texts.put(command.payload().toStringUtf8(), "");
            return Reply.DONE;
        }

        @Override
        public Reply read(ByteString query) {
            switch (query.toStringUtf8()) {
                case "put another" -> texts.put("another", "");
                case "large" -> {
                    return Reply.done(ByteString.copyFrom(new byte[Limits.RESULT_BYTES_MAX + 1]));
                }
                case "fail" -> {
                    texts.put("failed", "");
                    throw new IllegalStateException("a service with a bug");
                }
                default -> {}
            }
            return Reply.done("" + texts.size());
        }
    }

    private static final class Constant implements Stateless {
        @Override
        public Reply apply(Ordered command) {
            return Reply.DONE;
        }

        @Override
        public Reply read(ByteString query) {
            return Reply.done("42");
        }
    }
}
