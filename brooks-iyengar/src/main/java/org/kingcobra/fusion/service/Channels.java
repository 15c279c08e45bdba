package org.kingcobra.fusion.service;

import org.kingcobra.bft.service.Invocation;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.DeleteChannel;
import org.kingcobra.fusion.service.FusionRequests.ReconfigureChannel;
import org.kingcobra.fusion.service.FusionState.SensorKey;

/** Creates, reconfigures and deletes channels. A channel belongs to the client that created it. */
final class Channels {
    private final FusionState state;

    Channels(FusionState state) {
        this.state = state;
    }

    FusionConfig create(CreateChannel create, Invocation call) {
        call.require(!state.channels.contains(create.channel()), FusionStatus.CHANNEL_EXISTS);
        Channel channel = nextEpoch(create.channel(), create.rules(), call);
        state.channels.open(
                channel.name(), channel, call, FusionStatus.TOO_MANY_CHANNELS, FusionStatus.NO_PLACE_FOR_A_CHANNEL);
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
        Channel channel = nextEpoch(old.name(), reconfigure.rules(), call);
        state.dropOpenRounds(old, call);
        state.channels.replace(channel.name(), channel);
        state.channels.use(channel.name(), call);
        state.beginEpoch(channel, call.now());
        for (int sensor = 0; sensor < old.sensorCount(); sensor++) {
            SensorKey key = old.key(sensor);
            if (channel.indexOf(key.sensor()).isPresent()) {
                state.book.setRecord(key, state.book.record(key).untested());
            } else {
                state.book.forget(key);
            }
        }
        return channel.config();
    }

    void delete(DeleteChannel delete, Invocation call) {
        state.removeContents(state.owned(delete.channel(), call), call);
        state.channels.remove(delete.channel());
    }

    /** No two configurations of a group have the same epoch, so no two have the same digest, even after a deletion. */
    private Channel nextEpoch(String name, ChannelRules rules, Invocation call) {
        state.service.spend(FusionLimits.ruleSteps(rules.sensors().size()));
        return Channel.of(new FusionConfig(name, call.client(), call.nextId(), rules));
    }
}
