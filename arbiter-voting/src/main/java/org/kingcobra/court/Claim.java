package org.kingcobra.court;

import java.time.Duration;
import java.util.Optional;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.request.RequestId;

/**
 * What the market or a service brings to {@link Procedure} to open a case.
 *
 * @param request the disputed request of the market, whose warranty pays the seller's fees
 * @param commitment the claimant's commitment to its nonce, if it has sent one already
 * @param responseTime the least time for each step; the court's own time applies if it is longer
 */
record Claim(
        long number, Matter matter, Optional<RequestId> request, Optional<Digest> commitment, Duration responseTime) {}
