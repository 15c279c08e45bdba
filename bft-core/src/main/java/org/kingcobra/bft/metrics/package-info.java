/**
 * Exports metrics and traces of replicas and clients through Micrometer.
 *
 * <ul>
 *   <li>{@link ReplicaMeters} registers a replica's health and counters. Start here to monitor a group.
 *   <li>{@link ClientObservations} reports each client call as an observation, from which Micrometer creates timers and
 *       spans.
 *   <li>{@link FaultMeters} counts the faults that a client has detected in replicas.
 * </ul>
 *
 * <p>Micrometer is an optional dependency that your application must supply, and no other package of this module
 * requires it. {@code docs/reference/metrics.md} lists the meters.
 */
@NullMarked
package org.kingcobra.bft.metrics;

import org.jspecify.annotations.NullMarked;
