/**
 * The core API for running and calling a Byzantine fault tolerant (BFT) replicated service.
 *
 * <p>A <i>group</i> of replicas uses consensus to execute the same commands in the same order. A group of 3f+1 replicas
 * keeps answering correctly even if f of them crash or behave maliciously.
 *
 * <ol>
 *   <li>Write a service with {@link org.kingcobra.bft.service}, using records that implement {@link Command} and
 *       {@link Query}. Alternatively, implement {@link StateMachine} with your own serialization.
 *   <li>Start the replicas with {@link Replicas}. It returns a {@link ReplicaGroup} for a whole group in one JVM, or a
 *       {@link ReplicaServer} for one replica of a distributed group.
 *   <li>Call the service through a {@link Client}. {@link Clients} connects to a distributed group.
 * </ol>
 *
 * <p>Services must be deterministic, because every replica must compute the same result. Clients, groups and servers
 * are thread-safe, and options are immutable.
 *
 * <p>Types annotated with {@code @API(status = STABLE)} form the stable API, and other types may change in a minor
 * release. No public signature refers to an {@code internal} package.
 */
@NullMarked
package org.kingcobra.bft;

import org.jspecify.annotations.NullMarked;
