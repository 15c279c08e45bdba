package org.kingcobra.market;

import java.util.Optional;
import org.kingcobra.market.MessagingCommands.Right;

/** A queue or a topic. The two kinds have separate names. One that a service has <em>declared</em> has a colon, which no client can create. */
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

    static String declaredName(String service, String ownName) {
        return service + ":" + ownName;
    }

    static boolean isDeclared(String name) {
        return name.contains(":");
    }

    /** The service that has declared it. */
    Optional<String> declarer() {
        return isDeclared(name) ? Optional.of(name.substring(0, name.indexOf(':'))) : Optional.empty();
    }

    /** The name by which that service knows it. */
    String ownName() {
        return name.substring(name.indexOf(':') + 1);
    }
}
