package org.kingcobra.sim.internal.check;

import java.util.regex.Pattern;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;

/** Finds sentences in the library's replies. A replay compares replies, so no release could reword such a sentence. */
public final class ReplyProseCheck {
    private static final Pattern TWO_WORDS = Pattern.compile("[a-z]{2} [a-z0-9]");

    private ReplyProseCheck() {}

    /** Whether the reply explains its status in words. Type layouts, such as {@code int64 amount}, do not count. */
    public static boolean isIn(Reply reply) {
        return !reply.isDone()
                && !reply.is(CoreStatus.TYPES_DIFFER)
                && TWO_WORDS.matcher(reply.text()).find();
    }
}
