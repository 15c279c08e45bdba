package org.kingcobra.fusion.service;

import java.math.BigDecimal;
import org.apiguardian.api.API;

/**
 * The value of a round, in the physical unit of its channel.
 *
 * <p>While at most tau sensors are faulty, the true value lies from {@code lower} to {@code upper}. Base a sanction on the
 * bounds: if {@code lower} exceeds a limit, so does the true value. The estimate can exceed it by error alone.
 *
 * @param estimate the point estimate of the channel's estimator
 * @param lower the least value that the truth can have
 * @param upper the greatest value that the truth can have
 */
@API(status = API.Status.STABLE)
public record FusedValue(BigDecimal estimate, BigDecimal lower, BigDecimal upper) {}
