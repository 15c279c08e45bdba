package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.Service;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.Services;

/**
 * A service above the ledger, like the market and the court. It receives the ledger's events, and calls it within its
 * own commands.
 */
final class Listener {
    static final int TAG = 9;

    private final List<Object> heard = new ArrayList<>();
    private boolean refuses;

    /** The service does this on an empty command. */
    Consumer<Invocation> next = call -> {};

    /** The command on which the service sends this request for its client. */
    static ByteString calling(Request<?> request) {
        return RequestedOperation.of(request).payload();
    }

    Mount mount() {
        return Services.mount(TAG, "listener", Above::new);
    }

    List<Object> heard() {
        return List.copyOf(heard);
    }

    /** From now on every event is refused, and the command with it. */
    void refuse() {
        refuses = true;
    }

    private final class Above implements Service {
        private final Definition service;

        Above(Definition service) {
            this.service = service;
            for (Class<?> type : List.of(
                    LedgerEvents.DoubleSpendAttempted.class,
                    LedgerEvents.EscrowReleased.class,
                    LedgerEvents.EscrowRefunded.class,
                    JointTransaction.Committed.class)) {
                service.on(type, (event, call) -> {
                    heard.add(event);
                    call.require(!refuses, LedgerStatus.LEDGER_FULL);
                });
            }
        }

        @Override
        public Reply apply(Ordered command, Context context) {
            if (!command.payload().isEmpty()) {
                return context.call(command.payload());
            }
            next.accept(service.invocation(command, context));
            return Reply.DONE;
        }
    }
}
