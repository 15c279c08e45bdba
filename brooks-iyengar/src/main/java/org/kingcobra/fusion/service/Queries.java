package org.kingcobra.fusion.service;

import static org.kingcobra.fusion.service.FusionLimits.ROUNDS_PER_COMMAND_MAX;
import static org.kingcobra.fusion.service.FusionLimits.ROUND_BYTES_PER_REPLY_MAX;

import java.util.Optional;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.fusion.wire.CloseRounds;
import org.kingcobra.fusion.wire.EvidenceReply;
import org.kingcobra.fusion.wire.GetChannel;
import org.kingcobra.fusion.wire.GetEvidence;
import org.kingcobra.fusion.wire.GetRounds;
import org.kingcobra.fusion.wire.Round;
import org.kingcobra.fusion.wire.RoundsReply;

/** Answers about channels, rounds and evidence, and the owner's command to close rounds. */
final class Queries {
    static final String ROUNDS_EXPECTED = "1 to " + ROUNDS_PER_COMMAND_MAX + " rounds";

    private final FusionState state;

    Queries(FusionState state) {
        this.state = state;
    }

    /**
     * Tests UNKNOWN_CHANNEL, NOT_THE_OWNER, and for each round ROUND_CLOSED, ROUND_TOO_FAR_AHEAD; closes those of the rounds that it can, in
     * the order given.
     */
    Reply close(CloseRounds rounds, Ordered command, Context context) {
        if (isIllegal(rounds.getRoundCount())) {
            return Reply.malformed(ROUNDS_EXPECTED);
        }
        FusionStatus owned = state.ownership(rounds.getChannel(), command.client());
        if (owned != FusionStatus.ACCEPTED) {
            return Reply.refused(owned);
        }
        Channel channel = state.channels.get(rounds.getChannel()).orElseThrow();
        state.places.use(channel.name(), command.agreedTimeMicros());
        Rounds closing = new Rounds(state, channel, context);
        RoundsReply.Builder reply = RoundsReply.newBuilder();
        FusionStatus gravest = FusionStatus.ACCEPTED;
        for (long round : rounds.getRoundList()) {
            FusionStatus status = state.statusOf(channel, round);
            if (status == FusionStatus.ACCEPTED) {
                reply.addRounds(RoundMessages.toMessage(closing.close(round).withoutRegions()));
            }
            reply.addStatus(status.code());
            gravest = status.compareTo(gravest) > 0 ? status : gravest;
        }
        closing.end();
        return new Reply(
                reply.getRoundsCount() > 0, gravest.code(), reply.build().toByteString());
    }

    /** Tests UNKNOWN_CHANNEL. */
    Reply channel(GetChannel command) {
        Optional<Channel> channel = state.channels.get(command.getChannel());
        if (channel.isEmpty()) {
            return Reply.refused(FusionStatus.UNKNOWN_CHANNEL);
        }
        state.work.spend(FusionLimits.ruleSteps(channel.get().sensorCount()));
        return Reply.done(ConfigMessages.toMessage(channel.get().config()).toByteString());
    }

    /** Tests UNKNOWN_CHANNEL, and for each round ROUND_STILL_OPEN, ROUND_FORGOTTEN, ROUND_LEFT_OUT. */
    Reply rounds(GetRounds command) {
        if (isIllegal(command.getRoundCount())) {
            return Reply.malformed(ROUNDS_EXPECTED);
        }
        Optional<Channel> channel = state.channels.get(command.getChannel());
        if (channel.isEmpty()) {
            return Reply.refused(FusionStatus.UNKNOWN_CHANNEL);
        }
        RoundsReply.Builder reply = RoundsReply.newBuilder();
        long room = ROUND_BYTES_PER_REPLY_MAX;
        for (long round : command.getRoundList()) {
            state.work.spend(FusionLimits.LOOK_UP_STEPS);
            Optional<Round> found = room > 0
                    ? state.result(new RoundKey(command.getChannel(), round))
                            .map(kept -> message(kept, command.getWithRegions()))
                    : Optional.empty();
            room -= found.map(Round::getSerializedSize).orElse(0);
            if (found.isPresent() && room >= 0) {
                reply.addRounds(found.get()).addStatus(FusionStatus.ACCEPTED.code());
            } else {
                reply.addStatus(absent(channel.get(), round).code());
            }
        }
        return Reply.done(reply.build().toByteString());
    }

    private Round message(KeptRound kept, boolean withRegions) {
        state.work.spend(FusionLimits.roundSteps(kept.sensors()));
        return RoundMessages.toMessage(withRegions ? kept.whole(state.scratch) : kept.round());
    }

    /** Tests UNKNOWN_CHANNEL, UNKNOWN_SENSOR. */
    Reply evidence(GetEvidence command) {
        if (command.getSensor().size() != ClientId.BYTES) {
            return Reply.malformed("a key of " + ClientId.BYTES + " bytes");
        }
        Optional<Channel> channel = state.channels.get(command.getChannel());
        ClientId sensor = new ClientId(command.getSensor());
        if (channel.isEmpty()) {
            return Reply.refused(FusionStatus.UNKNOWN_CHANNEL);
        }
        if (channel.get().indexOf(sensor).isEmpty()) {
            return Reply.refused(FusionStatus.UNKNOWN_SENSOR);
        }
        state.work.spend(FusionLimits.ANSWER_STEPS);
        SensorKey key = new SensorKey(command.getChannel(), sensor);
        EvidenceReply.Builder reply =
                EvidenceReply.newBuilder().setRecord(state.book.record(key).toMessage());
        state.book.evidence(key).forEach(piece -> reply.addEvidence(piece.toMessage()));
        return Reply.done(reply.build().toByteString());
    }

    private FusionStatus absent(Channel channel, long round) {
        if (state.result(new RoundKey(channel.name(), round)).isPresent()) {
            return FusionStatus.ROUND_LEFT_OUT;
        }
        return state.statusOf(channel, round) == FusionStatus.ROUND_CLOSED
                ? FusionStatus.ROUND_FORGOTTEN
                : FusionStatus.ROUND_STILL_OPEN;
    }

    private static boolean isIllegal(int rounds) {
        return rounds < 1 || rounds > ROUNDS_PER_COMMAND_MAX;
    }
}
