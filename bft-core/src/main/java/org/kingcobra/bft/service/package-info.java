/**
 * The API for writing a replicated service whose requests, answers and state are Java records (a <i>typed service</i>).
 *
 * <p>Start with {@link Definition}. A service is a class whose constructor receives a definition, and uses it to
 * declare state and request handlers. The library provides serialization, snapshots, and the rollback of refused
 * commands.
 *
 * <ul>
 *   <li>{@link ServiceMap} and {@link ServiceCell} store the replicated state, and {@link ServiceIndex} adds a
 *       secondary index to a map.
 *   <li>{@link Invocation} gives a handler the caller's identity, the agreed time, timers and events.
 *   <li>{@link Services} turns the class into a {@link org.kingcobra.bft.Mount} that replicas can run. Clients call it
 *       with {@link org.kingcobra.bft.Client#call}.
 * </ul>
 *
 * <p>Every replica executes every command, so handlers must be deterministic. They must not use the system clock,
 * random numbers, threads or I/O, and must keep all state in the declared maps and cells. A replica runs one handler at
 * a time, so handlers require no locks. See {@code docs/how-to/write-a-service.md}.
 */
@NullMarked
package org.kingcobra.bft.service;

import org.jspecify.annotations.NullMarked;
