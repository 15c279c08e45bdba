package org.kingcobra.bft;

import org.apiguardian.api.API;

/**
 * A request that only reads. It sees every completed command, and usually needs no ordering ({@link Client#submitRead}).
 *
 * @param <R> the type of the answer
 */
@API(status = API.Status.STABLE)
public non-sealed interface Query<R> extends Request<R> {}
