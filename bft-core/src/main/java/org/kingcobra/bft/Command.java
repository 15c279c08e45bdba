package org.kingcobra.bft;

import org.apiguardian.api.API;

/**
 * A request that changes the state. The group orders it and executes it exactly once.
 *
 * @param <R> the type of the answer; {@link Answer.Done} if there is nothing to say
 */
@API(status = API.Status.STABLE)
public non-sealed interface Command<R> extends Request<R> {}
