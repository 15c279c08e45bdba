package org.kingcobra.bft;

/**
 * A request that only reads. It sees every completed command, and usually needs no ordering ({@link Client#submitRead}).
 *
 * @param <R> the type of the answer
 */
public non-sealed interface Query<R> extends Request<R> {}
