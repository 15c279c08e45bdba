package org.kingcobra.fusion.service;

import java.util.function.Consumer;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.TimerId;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.DeleteChannel;
import org.kingcobra.fusion.service.FusionRequests.ReconfigureChannel;
import org.kingcobra.fusion.service.FusionRequests.SetHalfWidth;
import org.kingcobra.fusion.service.FusionState.SensorKey;

/** Creates, changes and deletes channels. A channel belongs to the service or the client that created it. */
final class Channels {
    private final FusionState state;

    Channels(FusionState state) {
        this.state = state;
    }

    FusionConfig create(CreateChannel create, Invocation call) {
        String name = ChannelNames.resolve(create.channel(), call);
        call.require(!state.channels.contains(name), FusionStatus.CHANNEL_EXISTS);
        Channel channel = nextEpoch(name, create.rules(), call);
        state.channels.put(name, channel);
        state.beginEpoch(channel, call.now());
        return channel.config();
    }

    /**
     * The readings of open rounds were signed under the old rules. They are dropped, which is held against nobody. The tests
     * of all sensors start anew, because evidence under one tau need not be evidence under another.
     */
    FusionConfig reconfigure(ReconfigureChannel reconfigure, Invocation call) {
        Channel old = state.owned(reconfigure.channel(), call);
        call.require(
                old.rules()
                        .closeRule()
                        .period()
                        .equals(reconfigure.rules().closeRule().period()),
                FusionStatus.PERIOD_IS_FIXED,
                FusionReason.PERIOD_FIXED.with());
        Channel channel = nextEpoch(old.name(), reconfigure.rules(), call).withExclusionsOf(old);
        state.dropOpenRounds(old, call::cancel);
        store(channel, call);
        restartTests(old, channel);
        state.beginEpoch(channel, call.now());
        return channel.config();
    }

    /** The sensors and the unit stay, so the epoch and the open rounds do too. The old scores may stem from the old width. */
    FusionConfig setHalfWidth(SetHalfWidth set, Invocation call) {
        Channel old = state.owned(set.channel(), call);
        call.require(old.rules().takesValues(), FusionStatus.TAKES_NO_VALUES);
        ChannelRules.refusalOf(set.halfWidth(), old.rules().unit()).ifPresent(explanation -> {
            throw new RefusedException(FusionStatus.HALF_WIDTH_OUT_OF_RANGE, explanation);
        });
        state.service.spend(FusionLimits.ruleSteps(old.sensorCount()));
        FusionConfig config = new FusionConfig(
                old.name(),
                old.config().owner(),
                old.config().epoch(),
                old.rules().with(set.halfWidth()));
        if (!config.equals(old.config())) {
            Channel channel = Channel.of(config).withExclusionsOf(old);
            store(channel, call);
            restartTests(old, channel);
            state.summarize(channel);
        }
        return config;
    }

    /** An excluded sensor's alarm ends, and it starts without a score when it is included again. */
    void setExcluded(String name, String sensor, boolean isExcluded, Invocation call) {
        Channel old = state.owned(name, call);
        int index = old.indexOf(sensor).orElseThrow(() -> new RefusedException(FusionStatus.UNKNOWN_SENSOR));
        if (old.isExcluded(index) != isExcluded) {
            state.service.spend(FusionLimits.ruleSteps(old.sensorCount()));
            Channel channel = old.withExcluded(index, isExcluded);
            store(channel, call);
            SensorKey key = channel.key(index);
            state.book.setRecord(key, state.book.record(key).untested());
            state.summarize(channel);
        }
    }

    void delete(DeleteChannel delete, Invocation call) {
        state.remove(state.owned(delete.channel(), call), call::cancel);
    }

    /** Deletes a channel that is charged to a former party, unless a service owns it and so relies on it. */
    void free(Channel channel, Consumer<TimerId> cancel) {
        if (channel.config().service().isEmpty()) {
            state.remove(channel, cancel);
        }
    }

    private void store(Channel channel, Invocation call) {
        call.require(channel.includedCount() > 0, FusionStatus.NO_SENSOR_LEFT, FusionReason.ALL_EXCLUDED.with());
        state.channels.put(channel.name(), channel);
    }

    private void restartTests(Channel old, Channel channel) {
        for (int sensor = 0; sensor < old.sensorCount(); sensor++) {
            SensorKey key = old.key(sensor);
            if (channel.indexOf(key.sensor()).isPresent()) {
                state.book.setRecord(key, state.book.record(key).untested());
            } else {
                state.book.forget(key);
            }
        }
    }

    /** No two epochs of a group have the same number, so no two have the same digest, even after a deletion. */
    private Channel nextEpoch(String name, ChannelRules rules, Invocation call) {
        state.service.spend(FusionLimits.ruleSteps(rules.sensors().size()));
        return Channel.of(new FusionConfig(name, ChannelNames.ownerFor(call), call.nextId(), rules));
    }
}
