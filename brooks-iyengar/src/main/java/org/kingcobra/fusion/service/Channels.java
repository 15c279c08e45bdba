package org.kingcobra.fusion.service;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Leases;
import org.kingcobra.fusion.wire.CreateChannel;
import org.kingcobra.fusion.wire.DeleteChannel;
import org.kingcobra.fusion.wire.Reconfigure;

/** Creates, reconfigures and deletes channels. A channel belongs to the client that signed its creation. */
final class Channels {
    static final String EXPECTED = "a known estimator, and keys of " + ClientId.BYTES + " bytes for all sensors";

    private final FusionState state;

    Channels(FusionState state) {
        this.state = state;
    }

    /** Tests CHANNEL_EXISTS, the name and the rules in the order of {@link FusionStatus}, then whether there is a place. */
    Reply create(CreateChannel create, Ordered command, Context context) {
        state.work.spend(FusionLimits.ruleSteps(create.getRules().getSensorsCount()));
        Optional<ChannelRules> rules = rules(create.getRules());
        if (rules.isEmpty()) {
            return Reply.malformed(EXPECTED);
        }
        String name = create.getChannel();
        if (state.channels.contains(name)) {
            return Reply.refused(FusionStatus.CHANNEL_EXISTS);
        }
        FusionStatus legal = LegalNames.isLegal(name) ? rules.get().check() : FusionStatus.NAME_IS_ILLEGAL;
        if (legal != FusionStatus.ACCEPTED) {
            return Reply.refused(legal);
        }
        Leases.Outcome<String> place =
                state.places.open(name, command.client(), command.agreedTimeMicros(), context::stake);
        return switch (place.admission()) {
            case QUOTA_EXHAUSTED -> Reply.refused(FusionStatus.TOO_MANY_CHANNELS);
            case FULL -> Reply.refused(FusionStatus.NO_PLACE_FOR_A_CHANNEL);
            case ADMITTED -> {
                place.displaced().flatMap(state.channels::get).ifPresent(displaced -> {
                    state.removeContents(displaced);
                    publishRemoval(displaced, context);
                });
                yield put(new FusionConfig(name, command.client(), state.nextEpoch(), rules.get()));
            }
        };
    }

    /**
     * Tests UNKNOWN_CHANNEL, NOT_THE_OWNER, then the rules. What open rounds hold was signed under the old rules and is dropped, which is
     * held against nobody. The tests of all sensors start anew: what speaks against a sensor under one tau need not under another.
     */
    Reply reconfigure(Reconfigure reconfigure, Ordered command) {
        state.work.spend(FusionLimits.ruleSteps(reconfigure.getRules().getSensorsCount()));
        Optional<ChannelRules> rules = rules(reconfigure.getRules());
        if (rules.isEmpty()) {
            return Reply.malformed(EXPECTED);
        }
        FusionStatus owned = state.ownership(reconfigure.getChannel(), command.client());
        FusionStatus status = owned == FusionStatus.ACCEPTED ? rules.get().check() : owned;
        if (status != FusionStatus.ACCEPTED) {
            return Reply.refused(status);
        }
        Channel old = state.channels.get(reconfigure.getChannel()).orElseThrow();
        state.openRounds(old).forEach(round -> state.takeReadings(old, round));
        state.places.use(old.name(), command.agreedTimeMicros());
        Reply reply = put(new FusionConfig(old.name(), old.config().owner(), state.nextEpoch(), rules.get()));
        startTestsAnew(old);
        return reply;
    }

    /** Tests UNKNOWN_CHANNEL, NOT_THE_OWNER. */
    Reply delete(DeleteChannel delete, Ordered command) {
        FusionStatus status = state.ownership(delete.getChannel(), command.client());
        if (status != FusionStatus.ACCEPTED) {
            return Reply.refused(status);
        }
        remove(state.channels.get(delete.getChannel()).orElseThrow());
        return Reply.DONE;
    }

    /** Removes a channel that nobody has used for long; others wait for the next advance of agreed time. */
    void removeLapsed(long nowMicros, Context context) {
        state.places.lapsed(nowMicros, 1).stream()
                .map(state.channels::get)
                .flatMap(Optional::stream)
                .forEach(lapsed -> {
                    remove(lapsed);
                    publishRemoval(lapsed, context);
                });
    }

    private static void publishRemoval(Channel channel, Context context) {
        context.publish(FusionService.removals(channel.config().owner()), ByteString.copyFromUtf8(channel.name()));
    }

    private void remove(Channel channel) {
        state.removeContents(channel);
        state.places.close(channel.name());
    }

    private Reply put(FusionConfig config) {
        Channel channel = new Channel(config);
        state.channels.put(config.channel(), channel);
        state.advanceTo(channel, config.rules().firstRound());
        return Reply.done(ConfigMessages.toMessage(config).toByteString());
    }

    private void startTestsAnew(Channel old) {
        state.doubts.remove(old.name());
        Channel now = state.channels.get(old.name()).orElseThrow();
        for (int sensor = 0; sensor < old.sensorCount(); sensor++) {
            SensorKey key = old.key(sensor);
            if (now.indexOf(key.sensor()).isPresent()) {
                state.book.setRecord(key, state.book.record(key).untested());
            } else {
                state.book.forget(key);
            }
        }
    }

    private static Optional<ChannelRules> rules(org.kingcobra.fusion.wire.ChannelRules message) {
        try {
            return Optional.of(ConfigMessages.fromMessage(message));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
