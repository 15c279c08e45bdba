package org.kingcobra.market;

import org.kingcobra.market.MessagingCommands.Right;

/** A queue or a topic. The two kinds have separate names. */
record Destination(boolean isQueue, String name) {
    static Destination queue(String name) {
        return new Destination(/* isQueue= */ true, name);
    }

    static Destination topic(String name) {
        return new Destination(/* isQueue= */ false, name);
    }

    /** The queue or topic of this name to which a right applies. */
    static Destination of(String name, Right right) {
        return new Destination(right == Right.ENQUEUE || right == Right.CLAIM, name);
    }
}
