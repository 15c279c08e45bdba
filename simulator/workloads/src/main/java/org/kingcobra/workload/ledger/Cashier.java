package org.kingcobra.workload.ledger;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.mac.JointTransaction.Committed;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerEvents.DoubleSpendAttempted;
import org.kingcobra.mac.LedgerEvents.EscrowReleased;
import org.kingcobra.mac.LedgerQueries.EscrowPage;
import org.kingcobra.mac.LedgerQueries.EscrowState;
import org.kingcobra.mac.LedgerQueries.EscrowsOf;
import org.kingcobra.mac.Money;

/** A service above the ledger. It passes any request on, now or in a timer, and publishes what only services hear. */
final class Cashier {
    static final int TAG = 20;
    static final ClientId ACCOUNT = Money.account(TAG);

    record PassOn(ByteString request) implements Command<ByteString> {}

    record PassOnAt(Instant time, ByteString request) implements Command<Done> {}

    private record Due(ByteString request) {}

    /**
     * Follows the events of the request that a timer has passed on.
     *
     * @param escrows those before the request. They show how far the ledger's own queue of due work has come
     */
    record TimerRan(ClientId client, long dueMicros, List<EscrowState> escrows, ByteString request, Reply reply) {}

    record Overheard(ByteString event) {
        static Overheard of(Object event) {
            return new Overheard(NamedRequest.payloadOf(event));
        }
    }

    Cashier(Definition service) {
        service.event(Overheard.class);
        service.event(TimerRan.class);
        service.command(PassOn.class, (order, call) -> {
            Reply reply = Services.unwrap(call, Context.class).call(order.request());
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
                        escrows(call::call),
                        due.request(),
                        Services.unwrap(call, Context.class).call(due.request()))));
        service.on(EscrowReleased.class, (event, call) -> call.publish(Overheard.of(event)));
        service.on(DoubleSpendAttempted.class, (event, call) -> call.publish(Overheard.of(event)));
        service.on(
                Committed.class,
                (event, call) ->
                        call.publish(new Overheard(event.transaction().id().bytes())));
    }

    /** All open escrows, ascending by id. */
    static List<EscrowState> escrows(Function<EscrowsOf, EscrowPage> ledger) {
        List<EscrowState> all = new ArrayList<>();
        for (int tag : List.of(Ledger.TAG, TAG)) {
            long after = 0;
            while (all.addAll(ledger.apply(new EscrowsOf(tag, after)).escrows())) {
                after = all.get(all.size() - 1).id().number();
            }
        }
        return all;
    }
}
