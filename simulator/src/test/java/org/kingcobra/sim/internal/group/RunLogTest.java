package org.kingcobra.sim.internal.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.kingcobra.sim.check.InvariantId.AGREEMENT;
import static org.kingcobra.sim.check.InvariantId.VALIDITY;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.event.SimEvent.Answered;
import org.kingcobra.sim.internal.kernel.EventQueue;
import org.kingcobra.sim.internal.kernel.Keys.SimKeys;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.random.RandomStream;

/** Runs with different events have different hashes. */
class RunLogTest {
    private static final ClientId CLIENT =
            new SimKeys(RandomStream.named(1, "keys")).identity("alice").id();

    private static Digest hash(Consumer<RunLog> run) {
        RunLog log = new RunLog(new EventQueue());
        run.accept(log);
        return log.traceHash();
    }

    private static void answer(RunLog log, String leaf) {
        log.publish(new Answered(7, 4, new OperationId(CLIENT, 1), List.of(), ByteString.copyFromUtf8(leaf)));
    }

    @Test
    void equalRunsHaveEqualHashes() {
        assertEquals(hash(log -> answer(log, "a")), hash(log -> answer(log, "a")));
    }

    @Test
    void aLeafOfEqualLengthIsAnotherAnswer() {
        assertNotEquals(hash(log -> answer(log, "a")), hash(log -> answer(log, "b")));
    }

    @Test
    void aMessageThatSaysSomethingElseIsAnotherOne() {
        assertNotEquals(
                hash(log -> log.passed(0, 1, new SimMessage.Request(ByteString.copyFromUtf8("a")))),
                hash(log -> log.passed(0, 1, new SimMessage.Request(ByteString.copyFromUtf8("b")))));
    }

    @Test
    void theViolatedInvariantIsHashedAndItsTextIsNot() {
        Digest violated = hash(log -> log.violate(new Violation(AGREEMENT, 1, 0, 0, "one")));
        assertNotEquals(hash(log -> {}), violated);
        assertNotEquals(hash(log -> log.violate(new Violation(VALIDITY, 1, 0, 0, "one"))), violated);
        assertEquals(hash(log -> log.violate(new Violation(AGREEMENT, 1, 0, 0, "another"))), violated);
    }
}
