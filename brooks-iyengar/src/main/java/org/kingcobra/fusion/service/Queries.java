package org.kingcobra.fusion.service;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Requester;
import org.kingcobra.fusion.service.FusionRequests.ChannelSensors;
import org.kingcobra.fusion.service.FusionRequests.GetChannel;
import org.kingcobra.fusion.service.FusionRequests.GetEvidence;
import org.kingcobra.fusion.service.FusionRequests.GetLatest;
import org.kingcobra.fusion.service.FusionRequests.GetRound;
import org.kingcobra.fusion.service.FusionRequests.GetRounds;
import org.kingcobra.fusion.service.FusionRequests.GetSensors;
import org.kingcobra.fusion.service.FusionRequests.ListChannels;
import org.kingcobra.fusion.service.FusionRequests.RoundAnswer;
import org.kingcobra.fusion.service.FusionRequests.SensorFile;
import org.kingcobra.fusion.service.FusionState.SensorKey;

/** Answers the queries about channels, rounds and evidence. */
final class Queries {
    private final FusionState state;

    Queries(FusionState state) {
        this.state = state;
    }

    FusionConfig channel(GetChannel query, Requester reader) {
        return state.access.readable(query.channel(), reader).config();
    }

    ClosedRound round(GetRound query, Requester reader) {
        Channel channel = state.access.readable(query.channel(), reader);
        state.service.spend(FusionLimits.roundSteps(channel.sensorCount()));
        return kept(channel, query.round())
                .orElseThrow(() -> new RefusedException(absent(channel, query.round())))
                .whole(state.scratch())
                .named(query.channel());
    }

    List<RoundAnswer> rounds(GetRounds query, Requester reader) {
        Channel channel = state.access.readable(query.channel(), reader);
        return query.rounds().stream()
                .map(round -> kept(channel, round)
                        .map(kept -> new RoundAnswer(
                                FusionStatus.ACCEPTED, Optional.of(kept.round().named(query.channel()))))
                        .orElseGet(() -> new RoundAnswer(absent(channel, round), Optional.empty())))
                .toList();
    }

    List<ClosedRound> latest(GetLatest query, Requester reader) {
        Channel channel = state.access.readable(query.channel(), reader);
        List<ClosedRound> latest = state.results
                .withPrefix(channel.name())
                .before(channel.round(query.before().orElse(Long.MAX_VALUE)))
                .reversed()
                .values()
                .limit(query.count())
                .map(kept -> kept.round().named(query.channel()))
                .toList();
        state.service.spend((long) latest.size() * FusionLimits.ANSWER_STEPS);
        return latest;
    }

    SensorFile evidence(GetEvidence query, Requester reader) {
        Channel channel = state.access.readable(query.channel(), reader);
        SensorKey key = channel.key(channel.requireSensor(query.sensor()));
        state.service.spend(FusionLimits.ANSWER_STEPS);
        return new SensorFile(state.book.record(key), state.book.evidence(key));
    }

    List<String> channels(ListChannels query) {
        state.service.spend(FusionLimits.ANSWER_STEPS);
        return state.channels
                .after(query.after().orElse(""))
                .keys()
                .limit(FusionRequests.LISTED_CHANNELS)
                .toList();
    }

    ChannelSensors sensors(GetSensors query, Requester reader) {
        Channel channel = state.access.readable(query.channel(), reader);
        state.service.spend(FusionLimits.ruleSteps(channel.sensorCount())
                + (long) channel.sensorCount() * FusionLimits.LOOK_UP_STEPS);
        return new ChannelSensors(
                channel.config(),
                state.nextRound(channel),
                state.book.records(channel),
                channel.excluded(),
                state.progress(channel).summary());
    }

    private Optional<KeptRound> kept(Channel channel, long round) {
        Optional<KeptRound> kept = state.results.get(channel.round(round));
        state.service.spend(FusionLimits.LOOK_UP_STEPS + (kept.isPresent() ? (long) FusionLimits.ANSWER_STEPS : 0L));
        return kept;
    }

    private FusionStatus absent(Channel channel, long round) {
        return state.isClosed(channel, round) ? FusionStatus.ROUND_FORGOTTEN : FusionStatus.ROUND_STILL_OPEN;
    }
}
