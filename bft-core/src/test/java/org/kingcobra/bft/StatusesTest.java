package org.kingcobra.bft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class StatusesTest {
    @Test
    void anUnknownCodeIsKept() {
        assertEquals(CoreStatus.TOO_MUCH_WORK, Statuses.of(Reply.refused(CoreStatus.TOO_MUCH_WORK)));
        Status unknown = Statuses.of(new Reply(false, 9_999, ByteString.EMPTY));
        assertEquals(9_999, unknown.code());
        assertEquals("STATUS_9999", unknown.name());
    }
}
