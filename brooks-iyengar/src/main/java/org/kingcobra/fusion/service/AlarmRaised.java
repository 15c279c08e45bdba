package org.kingcobra.fusion.service;

import java.time.Instant;
import java.util.List;
import org.apiguardian.api.API;

/**
 * The event that names sensors that have newly disagreed with the others in about four rounds in close succession.
 *
 * <p>An alarm is statistical evidence, not proof. The sensor's readings still count, unless the channel's owner sends
 * {@link FusionRequests.ExcludeSensor}. Each later {@link ClosedRound} lists the alarms that are still active.
 *
 * <p>The event's subject is the channel's full name. A service's listener hears only the alarms of its own channels.
 *
 * @param channel as in {@link ClosedRound}
 * @param round the round that raised the alarm
 * @param time as in {@link ClosedRound}
 * @param sensors the names of the affected sensors
 * @param premise what must hold for the alarms to be sound. {@link org.kingcobra.bft.Statuses#render} turns it into a
 *     sentence
 */
@API(status = API.Status.STABLE)
public record AlarmRaised(String channel, long round, Instant time, List<String> sensors, String premise) {}
