package org.kingcobra.court;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.request.TypeId;

/**
 * The question that an arbiter must decide in a case, together with all the evidence. The texts and bytes come from
 * clients, so treat them as untrusted input.
 *
 * @param offence {@link #POOR_GOODS}, {@link #DENIAL}, or the name of a service's {@link Offence}
 * @param subject the name of the request type, or the service's question
 * @param type the request type of a dispute
 * @param request the body of the request, or the service's evidence
 * @param reply the goods, if the claim is that they are poor
 */
public record Matter(
        String offence,
        ClientId claimant,
        ClientId accused,
        String subject,
        Optional<TypeId> type,
        ByteString request,
        Optional<ByteString> reply) {
    /** The claim that a reply was not worth its price. */
    public static final String POOR_GOODS = "poor goods";

    /** The claim that a seller let a proper request expire while it served others. */
    public static final String DENIAL = "denial";
}
