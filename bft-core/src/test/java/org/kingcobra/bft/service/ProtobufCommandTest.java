package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.BoolValue;
import com.google.protobuf.Int64Value;
import com.google.protobuf.StringValue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.testing.ServiceHarness;

/** A generated Protocol Buffers message can be a command. */
class ProtobufCommandTest {
    private final Client client =
            ServiceHarness.with(Services.mount(Adder::new)).client("alice");

    record Sum(long value) {}

    enum Refusal {
        NEGATIVE
    }

    static final class Adder {
        Adder(Definition service) {
            ServiceCell<Long> sum = service.cell("sum", Long.class, 0L);
            service.command(Int64Value.class, Sum.class, (amount, call) -> {
                sum.set(sum.get() + amount.getValue());
                call.require(sum.get() >= 0, Refusal.NEGATIVE);
                return new Sum(sum.get());
            });
            service.command(StringValue.class, StringValue.class, (text, call) -> text);
        }
    }

    @Test
    void theAnswerIsARecordOrAMessage() {
        assertEquals(new Sum(2), client.call(Int64Value.of(2), Sum.class));
        assertEquals(new Sum(5), client.call(Int64Value.of(3), Sum.class));
        assertEquals(StringValue.of("echo"), client.call(StringValue.of("echo"), StringValue.class));
    }

    @Test
    void aRefusedCommandChangesNothing() {
        assertRefused(Refusal.NEGATIVE, () -> client.call(Int64Value.of(-1), Sum.class));
        assertRefused(CoreStatus.TYPES_DIFFER, () -> client.call(Int64Value.of(7), String.class));
        assertRefused(CoreStatus.UNKNOWN_REQUEST, () -> client.call(BoolValue.of(true), Sum.class));
        assertEquals(new Sum(0), client.call(Int64Value.of(0), Sum.class));
    }

    private static void assertRefused(Enum<?> reason, Executable call) {
        RefusedException refused = assertThrows(RefusedException.class, call);
        assertTrue(refused.is(reason), refused::getMessage);
    }
}
