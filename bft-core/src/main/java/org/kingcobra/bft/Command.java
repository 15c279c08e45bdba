package org.kingcobra.bft;

import org.apiguardian.api.API;

/**
 * A request that may change the replicated state. The replicas order it by consensus, and execute it exactly once.
 * Implement this marker interface with an immutable, and therefore thread-safe, record:
 *
 * <pre>{@code
 * public record Deposit(String account, long cents) implements Command<Long> {}
 * }</pre>
 *
 * @param <R> the type of the answer, or {@link Answer.Done} if the command returns no value
 */
@API(status = API.Status.STABLE)
public non-sealed interface Command<R> extends Request<R> {}
