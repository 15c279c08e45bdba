package org.kingcobra.court.client;

import org.apiguardian.api.API;
import org.kingcobra.court.Matter;
import org.kingcobra.court.Panel.Vote;

/**
 * An arbiter's judgment. It runs outside the replicas, so it may be slow, ask a person, or use anything else. An
 * {@link Arbiter} calls it for one matter at a time. If it throws, the arbiter asks again while the case waits for it.
 * {@code RequestSchema.judge} makes one from a function of the order and the goods.
 *
 * <p>A claim that depends on a hop which {@link Matter#money} does not show is unproven, so reject it.
 *
 * <p>A judge need not be thread-safe, unless several arbiters share it.
 */
@FunctionalInterface
@API(status = API.Status.STABLE)
public interface Judge {
    /**
     * Upholds the claim against the accused, rejects it, or abstains from a matter that this judge does not know.
     *
     * @param matter the claim and its evidence, which are untrusted input
     * @return the vote, which stays sealed until the panel has voted
     */
    Vote judge(Matter matter);
}
