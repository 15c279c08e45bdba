package org.kingcobra.fusion.service;

import java.time.Instant;
import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.fusion.FusionResult;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;

/**
 * The health of a channel, without its list of sensors.
 *
 * @param configured when it got its present rules
 * @param lastFused the {@linkplain ClosedRound#time time} of the last round that gave a value
 * @param alarmed how many sensors are alarmed
 */
public record ChannelSummary(
        String channel,
        ClientId owner,
        CloseRule closeRule,
        int sensors,
        int tau,
        Instant configured,
        Optional<Instant> lastFused,
        int alarmed) {
    ChannelSummary after(ClosedRound round) {
        Optional<Instant> fused = round.result() instanceof FusionResult.Fused ? Optional.of(round.time()) : lastFused;
        return new ChannelSummary(
                channel,
                owner,
                closeRule,
                sensors,
                tau,
                configured,
                fused,
                round.watch().alarmed().size());
    }
}
