package org.kingcobra.fusion.service;

import java.time.Instant;
import java.util.List;

/**
 * Alarms have begun in a round. They are statistics, and no proof. The event's subject is the channel. Each
 * {@link ClosedRound} lists the alarms that still last.
 *
 * @param time as in {@link ClosedRound}
 * @param sensors their names
 * @param premise what must hold for the alarms to be sound. {@link org.kingcobra.bft.Statuses#render} turns it into a sentence
 */
public record AlarmRaised(String channel, long round, Instant time, List<String> sensors, String premise) {}
