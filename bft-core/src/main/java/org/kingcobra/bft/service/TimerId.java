package org.kingcobra.bft.service;

import org.apiguardian.api.API;
import org.kingcobra.bft.schema.Namespace;

/**
 * Names a timer, for {@link Invocation#cancel}. A service may store it.
 *
 * @param dueMicros the agreed time for which it was first set, in microseconds since the epoch. A delay can end up to 5 s later
 * @param number counted by the service; timers that are due together fire in this order
 */
@Namespace("kingcobra")
@API(status = API.Status.STABLE)
public record TimerId(long dueMicros, long number) {}
