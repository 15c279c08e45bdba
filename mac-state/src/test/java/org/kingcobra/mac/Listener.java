package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Context.DomainEvent;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.Service;

/**
 * A service above the ledger, like the market and the court. It receives the ledger's events, and calls it within its
 * own commands.
 */
final class Listener {
    static final int TAG = 9;

    /** The service's call to the ledger in its next command. */
    @FunctionalInterface
    interface Call {
        Object on(Ledger ledger, Ordered cause, Context context);
    }

    private final List<DomainEvent> heard = new ArrayList<>();
    private boolean refuses;
    Call next = (ledger, cause, context) -> "";

    /** The command on which the service sends this request for its client. */
    static ByteString calling(Request<?> request) {
        return RequestedOperation.of(request).payload();
    }

    Mount mount() {
        return new Mount(TAG, "listener", space -> new Above());
    }

    List<DomainEvent> heard() {
        return List.copyOf(heard);
    }

    /** From now on every event is refused, and the command with it. */
    void refuse() {
        refuses = true;
    }

    private final class Above implements Service {
        @Override
        public Reply apply(Ordered command, Context context) {
            if (!command.payload().isEmpty()) {
                return context.call(command.payload());
            }
            String answer =
                    next.on(context.service(Ledger.class), command, context).toString();
            return answer.equals("refuse") ? Reply.refused(LedgerStatus.ESCROW_UNKNOWN) : Reply.done(answer);
        }

        @Override
        public Reply on(DomainEvent event, Ordered cause, Context context) {
            heard.add(event);
            return refuses ? Reply.refused(LedgerStatus.LEDGER_FULL) : Reply.DONE;
        }
    }
}
