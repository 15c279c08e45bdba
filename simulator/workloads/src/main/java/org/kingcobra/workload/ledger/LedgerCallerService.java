package org.kingcobra.workload.ledger;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.mac.JointTransaction.Committed;
import org.kingcobra.mac.LedgerEvents.DoubleSpendAttempted;
import org.kingcobra.mac.LedgerEvents.EscrowRefunded;
import org.kingcobra.mac.LedgerEvents.EscrowReleased;
import org.kingcobra.mac.Money;

/** A service above the ledger. It passes any request on, and publishes the events that only services get. */
final class LedgerCallerService {
    static final int TAG = 20;
    static final ClientId ACCOUNT = Money.account(TAG);

    enum Objection {
        UNLUCKY_REFUND
    }

    record PassOn(ByteString request) implements Command<ByteString> {}

    record Overheard(ByteString event) {
        static Overheard of(Object event) {
            return new Overheard(NamedRequest.payloadOf(event));
        }
    }

    LedgerCallerService(Definition service) {
        service.event(Overheard.class);
        service.command(PassOn.class, (order, call) -> {
            Reply reply = call.context().call(order.request());
            if (!reply.isDone()) {
                throw RefusedException.forHandler(reply);
            }
            return reply.result();
        });
        service.on(EscrowRefunded.class, (event, call) -> {
            call.require(accepts(event), Objection.UNLUCKY_REFUND);
            call.publish(Overheard.of(event));
        });
        service.on(EscrowReleased.class, (event, call) -> call.publish(Overheard.of(event)));
        service.on(DoubleSpendAttempted.class, (event, call) -> call.publish(Overheard.of(event)));
        service.on(
                Committed.class,
                (event, call) ->
                        call.publish(new Overheard(event.transaction().id().bytes())));
    }

    /** No listener may keep coins locked beyond their deadline, so this one tries. */
    static boolean accepts(EscrowRefunded refund) {
        return refund.value() % 7 != 0;
    }
}
