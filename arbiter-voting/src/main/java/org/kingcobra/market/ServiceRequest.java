package org.kingcobra.market;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * A service request with its terms and its result. The provider gets exactly the agreed price, or nothing.
 *
 * @param body the order while the request is open, and empty afterwards
 */
public record ServiceRequest(RequestId id, RequestTerms terms, ByteString body, Settlement settlement) {
    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException if the body is too large, or a reply has charged another price than the agreed
     *     one
     */
    public ServiceRequest {
        MarketArguments.orderOrGoods(body);
        // Request and reply must have equal value. Any difference would be corruption or inflation.
        checkArgument(
                settlement.state() != RequestState.REPLIED || settlement.priceCharged() == terms.price(),
                "expected a charge of %s, got %s",
                terms.price(),
                settlement.priceCharged());
    }

    public ClientId buyer() {
        return id.buyer();
    }

    public ClientId provider() {
        return terms.provider();
    }

    public RequestState state() {
        return settlement.state();
    }

    boolean isOpen() {
        return state() == RequestState.OPEN;
    }

    ServiceRequest withDeadline(Instant deadline) {
        RequestTerms moved = new RequestTerms(
                terms.type,
                terms.provider,
                terms.price,
                terms.startMicros,
                terms.timeFrameMicros,
                TimeUnit.MICROSECONDS.convert(Duration.between(Instant.EPOCH, deadline)),
                terms.content,
                terms.number,
                terms.typeTerms,
                terms.warranty);
        return new ServiceRequest(id, moved, body, settlement);
    }

    ServiceRequest ended(Settlement end) {
        return new ServiceRequest(id, terms, ByteString.EMPTY, end);
    }

    /** The state of a request. It ends exactly once, and its end decides who gets the price. */
    public enum RequestState {
        /** Published; the price is held in escrow. */
        OPEN,
        /** The provider's reply was accepted; the provider has the price, or gets it after the dispute window. */
        REPLIED,
        /** Nobody replied in time; the buyer has the price back. */
        EXPIRED,
        /** The provider declined it before the deadline; the buyer has the price back. */
        DECLINED
    }

    /**
     * The terms of a request. The provider agreed to them by its quote, and the buyer by its order.
     *
     * @param price the quote, which is held in escrow
     * @param startMicros the group's running time when this provider got the request
     * @param timeFrameMicros the running time that the provider has for its reply
     * @param deadlineMicros agreed time from which no reply is accepted, and the price is refunded. An outage postpones
     *     it, and looking up an open request gives the current value
     * @param content SHA-256 of the command that published the request
     * @param number a later request has a higher one
     * @param typeTerms the terms of the type when the request was published
     * @param warranty the amount that the provider locks with its reply
     */
    public record RequestTerms(
            TypeId type,
            ClientId provider,
            long price,
            long startMicros,
            long timeFrameMicros,
            long deadlineMicros,
            Digest content,
            long number,
            TypeTerms typeTerms,
            long warranty) {
        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if the price is out of range, or the time frame is not positive
         */
        public RequestTerms {
            MarketArguments.price(price);
            checkArgument(timeFrameMicros > 0, "expected a positive time frame, got %s", timeFrameMicros);
        }
    }

    /**
     * How a request ended, if it has.
     *
     * @param priceCharged the agreed price after a reply, and otherwise 0
     * @param reply the goods, or the provider's reason for declining in UTF-8
     */
    public record Settlement(RequestState state, long priceCharged, long atMicros, ByteString reply) {
        static final Settlement OPEN = new Settlement(RequestState.OPEN, 0, 0, ByteString.EMPTY);

        /**
         * Checks the values.
         *
         * @throws IllegalArgumentException if the charge or the reply is out of range, or does not fit the state
         */
        public Settlement {
            MarketArguments.price(priceCharged);
            MarketArguments.orderOrGoods(reply);
            checkArgument(
                    state == RequestState.REPLIED
                            || (priceCharged == 0 && (reply.isEmpty() || state == RequestState.DECLINED)),
                    "expected nothing charged and no reply of a request that is %s",
                    state);
        }

        static Settlement replied(long priceCharged, long atMicros, ByteString reply) {
            return new Settlement(RequestState.REPLIED, priceCharged, atMicros, reply);
        }

        static Settlement declined(long atMicros, String reason) {
            return new Settlement(RequestState.DECLINED, 0, atMicros, ByteString.copyFromUtf8(reason));
        }

        static Settlement expired(long atMicros) {
            return new Settlement(RequestState.EXPIRED, 0, atMicros, ByteString.EMPTY);
        }
    }
}
