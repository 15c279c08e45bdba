package org.kingcobra.court;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.market.TypeId;

/**
 * The question that an arbiter must decide in a case, together with all the evidence. The texts and bytes come from
 * clients, so treat them as untrusted input.
 *
 * @param offense {@link #POOR_GOODS}, {@link #DENIAL}, or the offense of a service's {@link Disputes}
 * @param claimant the key that has opened the case
 * @param accused the key against which the charge was brought
 * @param subject the name of the request type, or the service's question
 * @param type the request type, if the dispute is about a trade on the market
 * @param request the body of the request, or the service's evidence
 * @param reply the goods, if the claim is that they are poor
 * @param money the disputed price, escrow or payment, with as much of its trail as the reader may see. It is empty if the
 *     case is about no money. It comes from the ledger, so only its reference is a client's text
 */
@API(status = API.Status.STABLE)
public record Matter(
        String offense,
        ClientId claimant,
        ClientId accused,
        String subject,
        Optional<TypeId> type,
        ByteString request,
        Optional<ByteString> reply,
        @API(status = API.Status.EXPERIMENTAL) Optional<MoneyTrail> money) {
    /** The claim that a reply was not worth its price. */
    public static final String POOR_GOODS = "poor goods";

    /** The claim that a seller let a proper request expire while it served others. */
    public static final String DENIAL = "denial";

    /**
     * Creates a matter with all its components.
     *
     * @param offense the kind of claim
     * @param claimant the key that has opened the case
     * @param accused the key against which the charge was brought
     * @param subject the name of the request type, or the service's question
     * @param type the request type of a trade
     * @param request the body of the request, or the service's evidence
     * @param reply the goods, if the claim is that they are poor
     * @param money the disputed money, if there is any
     */
    @API(status = API.Status.EXPERIMENTAL)
    public Matter {}

    /**
     * The evidence of a service, or the body of a request, as UTF-8 text. Malformed bytes become U+FFFD.
     *
     * @return the text of {@link #request}
     */
    public String evidenceText() {
        return request.toStringUtf8();
    }

    Matter withMoney(Optional<MoneyTrail> shown) {
        return new Matter(offense, claimant, accused, subject, type, request, reply, shown);
    }

    Matter withEvidence(ByteString order, Optional<ByteString> goods) {
        return new Matter(offense, claimant, accused, subject, type, order, goods, money);
    }

    List<ClientId> sides() {
        return List.of(claimant, accused);
    }
}
