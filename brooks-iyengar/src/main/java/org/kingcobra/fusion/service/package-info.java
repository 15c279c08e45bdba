/**
 * Sensor fusion as a replicated service, so that all consumers see the same fused value even if sensors or replicas are
 * faulty.
 *
 * <p>A <i>channel</i> is a set of sensors that measure the same quantity, configured by {@link ChannelRules}. Sensors
 * submit one signed {@link Reading} per <i>round</i>. The service fuses them into a {@link ClosedRound}, and keeps
 * evidence against sensors that misbehave.
 *
 * <p>Replicas mount {@link FusionService}. Clients start with {@link FusionRequests}, which lists the commands and
 * queries, and use {@link FusionClient} to sign readings for individual receivers. The service is deterministic: it
 * uses no local clock, threads, randomness or files.
 */
@NullMarked
@Namespace("fusion")
package org.kingcobra.fusion.service;

import org.jspecify.annotations.NullMarked;
import org.kingcobra.bft.schema.Namespace;
