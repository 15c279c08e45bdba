package org.kingcobra.request;

import static com.google.common.base.Preconditions.checkArgument;

import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * What buyer and provider agreed to: the provider by their registered quote, the buyer by their request.
 *
 * @param price the quote, and what is held in escrow
 * @param deadlineMicros the moment of agreed time from which on no reply is accepted, and the price goes back
 * @param content SHA-256 of the command that published the request
 * @param number a later request has a higher one
 * @param typeTerms those of the type when the request was published
 */
public record RequestTerms(
        TypeId type,
        ClientId provider,
        long price,
        long publishedAtMicros,
        long deadlineMicros,
        Digest content,
        long number,
        TypeTerms typeTerms) {
    public RequestTerms {
        MarketArguments.price(price);
        checkArgument(
                deadlineMicros > publishedAtMicros,
                "expected a deadline after %s, got %s",
                publishedAtMicros,
                deadlineMicros);
    }
}
