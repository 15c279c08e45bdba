package org.kingcobra.bft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class ReplyTest {
    private static final int OF_SOME_SERVICE = 9_999;

    private record Own(int code, String name) implements Status {}

    @Test
    void aServiceCannotUseReservedCodes() {
        Status reserved = new Own(Status.FIRST_SERVICE_CODE - 1, "SOLD_OUT");

        assertThrows(IllegalArgumentException.class, () -> Reply.refused(new Own(0, "SOLD_OUT")));
        assertThrows(IllegalArgumentException.class, () -> Reply.refused(reserved, "no seat is left"));
        assertThrows(IllegalArgumentException.class, () -> Reply.ended(reserved, ByteString.EMPTY));
        assertEquals(
                Status.FIRST_SERVICE_CODE,
                Reply.refused(new Own(Status.FIRST_SERVICE_CODE, "SOLD_OUT")).status());
    }

    @Test
    void aStatusIsShownByName() {
        assertEquals("MALFORMED_COMMAND", Reply.malformed("expected a number").statusName());
        assertEquals(
                "MALFORMED_COMMAND, without effect: expected a number",
                Reply.malformed("expected a number").toString());
        assertEquals("DONE, with effect: 7", Reply.done("7").toString());
    }

    @Test
    void orThrowReportsTheStatusAndExplanationOfARefusal() {
        assertSame(Reply.DONE, Reply.DONE.orThrow());
        Reply failed = Reply.refused(CoreStatus.SERVICE_FAILED, "java.lang.NullPointerException");
        RefusedException thrown = assertThrows(RefusedException.class, failed::orThrow);
        assertEquals("SERVICE_FAILED: java.lang.NullPointerException", thrown.getMessage());
        assertEquals(failed, thrown.reply());
    }

    @Test
    void orThrowAlsoThrowsForAnEffectiveReplyThatIsNotDone() {
        Reply ended = new Reply(true, OF_SOME_SERVICE, ByteString.EMPTY);
        assertEquals(
                "the command took effect, but ended with STATUS_9999",
                assertThrows(IllegalStateException.class, ended::orThrow).getMessage());
    }

    @Test
    void anExplanationIsEscapedAndNeverDropped() {
        assertEquals(
                "MALFORMED_COMMAND, without effect: tea\\u{a}\\u{1b}\\u{202e}milk",
                Reply.malformed("tea\n\u001b\u202emilk").toString());
        assertEquals("DONE, with effect: 2 bytes", Reply.done("\b\1").toString());
    }
}
