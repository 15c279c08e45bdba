package org.kingcobra.request;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;

/**
 * How a request ended, if it has.
 *
 * @param priceCharged what the provider was paid: the price agreed after a reply, else 0
 * @param reply the goods, or the provider's reason for declining in UTF-8
 */
public record Settlement(RequestState state, long priceCharged, long atMicros, ByteString reply) {
    static final Settlement OPEN = new Settlement(RequestState.OPEN, 0, 0, ByteString.EMPTY);

    public Settlement {
        MarketArguments.price(priceCharged);
        MarketArguments.body(reply);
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
