package org.kingcobra.court;

import java.util.Optional;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.court.CourtSettings.CaseTerms;
import org.kingcobra.market.RequestId;

/**
 * What the market or a service brings to {@link CaseProcedure} to open a case.
 *
 * @param money the whole trail of the disputed money, which the matter does not hold yet
 * @param request the disputed request of the market, whose warranty pays the seller's fees
 * @param commitment the claimant's commitment to its nonce, if it has sent one already
 * @param terms those of the order for a request of the market, and otherwise the current ones
 * @param owner the name of the service that brings the case, whose queue holds its timers
 */
record Claim(
        long number,
        Matter matter,
        Optional<MoneyTrail> money,
        Optional<RequestId> request,
        Optional<Digest> commitment,
        CaseTerms terms,
        String owner,
        boolean allowsSplit) {}
