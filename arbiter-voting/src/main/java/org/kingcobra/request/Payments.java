package org.kingcobra.request;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;
import org.kingcobra.request.ServiceRequest.RequestTerms;

/**
 * Holds the price of an open request in escrow. The escrow has the request's deadline, so the money returns whether
 * ledger or market notices it first. A free request has no escrow. If the type has a dispute window, the escrow
 * outlasts the window and a case.
 */
final class Payments {
    private static final int NAME_BYTES = ClientId.BYTES + Integer.BYTES + Long.BYTES + Long.BYTES;

    private Payments() {}

    /** The escrow of a request, whose name encodes the request's id. */
    static EscrowId escrow(RequestId request) {
        MessageId message = request.message();
        ByteBuffer name = ByteBuffer.allocate(NAME_BYTES)
                .put(request.buyer().key().asReadOnlyByteBuffer())
                .putInt(message.node())
                .putLong(message.bootEpochMillis())
                .putLong(message.counter());
        return new EscrowId(RequestService.TAG, ByteString.copyFrom(name.flip()));
    }

    /** The request of an escrow, or empty if the market did not open the escrow. */
    static Optional<RequestId> request(EscrowId escrow) {
        if (escrow.issuer() != RequestService.TAG) {
            return Optional.empty();
        }
        ByteString buyer = escrow.name().substring(0, ClientId.BYTES);
        ByteBuffer rest = escrow.name().substring(ClientId.BYTES).asReadOnlyByteBuffer();
        MessageId message = new MessageId(rest.getInt(), rest.getLong(), rest.getLong());
        return Optional.of(new RequestId(new ClientId(buyer), message));
    }

    /**
     * Puts the price into escrow, or refuses. Named coins must be worth exactly the price. Without them the ledger makes change,
     * and waits a day longer, so that the market notices the deadline first and can pass the order on.
     */
    static void hold(Invocation call, RequestId id, RequestTerms terms, List<CoinId> coins) {
        long disputeMicros = terms.typeTerms().isDisputable()
                ? terms.typeTerms().disputeWindowMicros() + MarketLimits.CASE_MICROS_MAX
                : 0;
        long endMicros = terms.deadlineMicros() + disputeMicros;
        if (!coins.isEmpty()) {
            Ledger ledger = call.service(Ledger.class);
            long worth = coins.stream().mapToLong(ledger::value).reduce(0, Math::addExact);
            call.require(worth == terms.price(), MarketStatus.PAYMENT_IS_NOT_THE_PRICE, "the coins are worth " + worth);
            LedgerStatus held = ledger.hold(escrow(id), id.buyer(), terms.provider(), coins, endMicros);
            call.require(held.isDone(), MarketStatus.PAYMENT_NOT_HELD, held.name());
        } else if (terms.price() > 0) {
            Duration timeout = Duration.of(endMicros + MarketLimits.DAY_MICROS - call.nowMicros(), ChronoUnit.MICROS);
            call.call(new Money.HoldFor(
                    id.buyer(),
                    new Money.Hold(
                            terms.provider(),
                            terms.price(),
                            timeout,
                            "order " + id.message(),
                            Optional.of(escrow(id).name()))));
        }
    }

    /** Pays the provider. */
    static void release(Invocation call, ServiceRequest request) {
        if (request.terms().price() > 0) {
            LedgerStatus released =
                    call.service(Ledger.class).release(escrow(request.id()), call.ordered(), call.context());
            call.require(released.isDone(), MarketStatus.PAYMENT_NOT_RELEASED, released.name());
        }
    }

    /** Refunds the buyer. */
    static void refund(Invocation call, ServiceRequest request) {
        if (request.terms().price() > 0) {
            LedgerStatus refunded = call.service(Ledger.class).refund(escrow(request.id()));
            check(refunded.isDone(), "the price of %s does not come back: %s", request.id(), refunded);
        }
    }
}
