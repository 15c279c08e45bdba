package org.kingcobra.bft;

import org.apiguardian.api.API;

/**
 * A request that reads the replicated state without changing it. Queries are linearizable: they reflect every command
 * that completed before the call. They normally skip consensus (see {@link Client#read(com.google.protobuf.ByteString)}). Implement this marker
 * interface with an immutable, and therefore thread-safe, record:
 *
 * <pre>{@code
 * public record BalanceOf(String account) implements Query<Long> {}
 * }</pre>
 *
 * @param <R> the type of the answer
 */
@API(status = API.Status.STABLE)
public non-sealed interface Query<R> extends Request<R> {}
