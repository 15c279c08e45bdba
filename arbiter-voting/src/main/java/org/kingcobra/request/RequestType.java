package org.kingcobra.request;

import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * A kind of service, defined once.
 *
 * @param schema the digest of the schema of its orders and goods; empty if they are free-form bytes
 */
public record RequestType(String name, ClientId definer, Optional<Digest> schema, TypeTerms terms) {
    public RequestType {
        MarketArguments.name("type", name);
    }
}
