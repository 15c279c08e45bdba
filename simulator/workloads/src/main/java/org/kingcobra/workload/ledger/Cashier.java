package org.kingcobra.workload.ledger;

import com.google.protobuf.ByteString;
import java.time.Instant;
import org.kingcobra.bft.Answer.Done;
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

/** A service above the ledger. It passes any request on, now or in a timer, and publishes what only services hear. */
final class Cashier {
    static final int TAG = 20;
    static final ClientId ACCOUNT = Money.account(TAG);

    enum Objection {
        UNLUCKY_REFUND
    }

    record PassOn(ByteString request) implements Command<ByteString> {}

    record PassOnAt(Instant time, ByteString request) implements Command<Done> {}

    private record Due(ByteString request) {}

    /** Follows the events of the request that a timer has passed on. */
    record TimerRan(ClientId client, long dueMicros, ByteString request, Reply reply) {}

    record Overheard(ByteString event) {
        static Overheard of(Object event) {
            return new Overheard(NamedRequest.payloadOf(event));
        }
    }

    Cashier(Definition service) {
        service.event(Overheard.class);
        service.event(TimerRan.class);
        service.command(PassOn.class, (order, call) -> {
            Reply reply = call.context().call(order.request());
            if (!reply.isDone()) {
                throw RefusedException.forHandler(reply);
            }
            return reply.result();
        });
        service.action(PassOnAt.class, (order, call) -> call.at(order.time(), new Due(order.request())));
        service.timer(
                Due.class,
                (due, call) -> call.publish(new TimerRan(
                        call.client(),
                        call.nowMicros(),
                        due.request(),
                        call.context().call(due.request()))));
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

    /** No listener may keep money locked beyond its deadline, so this one tries. */
    static boolean accepts(EscrowRefunded refund) {
        return !refund.atDeadline() || refund.value() % 7 != 1;
    }
}
