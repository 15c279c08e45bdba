package org.kingcobra.fusion.service;

import java.time.Instant;
import java.util.List;

/**
 * The event that reports sensors that have newly failed the statistical test of {@link ContractScore} in a round.
 *
 * <p>An alarm is statistical evidence, not proof. The event's subject is the channel. Each later {@link ClosedRound}
 * lists the alarms that are still active.
 *
 * @param time as in {@link ClosedRound}
 * @param sensors the names of the affected sensors
 * @param premise what must hold for the alarms to be sound. {@link org.kingcobra.bft.Statuses#render} turns it into a
 *     sentence
 */
public record AlarmRaised(String channel, long round, Instant time, List<String> sensors, String premise) {}
