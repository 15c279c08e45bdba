package org.kingcobra.fusion.service;

import java.util.function.Consumer;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.MapRange;
import org.kingcobra.bft.service.TimerId;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.DeleteChannel;
import org.kingcobra.fusion.service.FusionRequests.ReconfigureChannel;
import org.kingcobra.fusion.service.FusionRequests.SetHalfWidth;
import org.kingcobra.fusion.service.FusionState.EndedEpoch;
import org.kingcobra.fusion.service.FusionState.OpenKey;
import org.kingcobra.fusion.service.FusionState.OpenRound;
import org.kingcobra.fusion.service.FusionState.SensorKey;
import org.kingcobra.fusion.service.FusionState.Timing;

/** Creates, changes and deletes channels. A channel belongs to the service or the client that created it. */
final class Channels {
    private final FusionState state;

    Channels(FusionState state) {
        this.state = state;
    }

    FusionConfig create(CreateChannel create, Invocation call) {
        String name = ChannelNames.resolve(create.channel(), call);
        call.require(
                !state.channels.contains(name) && !state.timers.isUsedByAnother(name, call),
                FusionStatus.CHANNEL_EXISTS);
        Channel channel = nextEpoch(name, create.rules(), call);
        state.add(channel);
        GraceClock clock = GraceClock.start(create.rules().closeRule(), call);
        state.timings.put(name, new Timing(channel.config().epoch(), state.timers.accountOf(call), clock));
        state.beginEpoch(channel, 0, call);
        return channel.config();
    }

    /**
     * The readings of open rounds were signed under the old rules. Unless a round is complete or its period has ended,
     * they are dropped, which
     * is held against nobody. The tests of all sensors start anew, because evidence under one tau need not be
     * evidence under another.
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
        long from = endEpoch(old, call);
        store(channel, call);
        restartTests(old, channel);
        state.beginEpoch(channel, from, call);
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

    /** A listener that deletes its channel can hear further rounds, so a service may repeat a deletion. */
    void delete(DeleteChannel delete, Invocation call) {
        String name = ChannelNames.resolve(delete.channel(), call);
        if (call.callerName().isPresent()
                && call.callerName().equals(ChannelNames.serviceOf(name))
                && !state.channels.contains(name)) {
            return;
        }
        Channel channel = state.owned(delete.channel(), call);
        var unusedRound = call.withoutQuota(() -> endEpoch(channel, call));
        state.remove(channel);
    }

    /** Leaves the open rounds to the channel's timer. Returns the round after the last one whose period has ended, or 0. */
    private long endEpoch(Channel old, Invocation call) {
        CloseRule rule = old.rules().closeRule();
        MapRange<OpenKey, OpenRound> open = state.openRounds(old);
        if (!rule.hasPeriod() || open.isEmpty()) {
            open.clear();
            return 0;
        }
        long account = state.timing(old).account();
        EndedEpoch ended = new EndedEpoch(old, account, rule.roundAt(GraceClock.present(call)));
        state.endedEpochs.put(old.config().epoch(), ended);
        state.timers.set(old.name(), account, call.now(), call);
        return open.reversed()
                .entries()
                .filter(entry -> ended.closes(entry.getKey(), entry.getValue()))
                .findFirst()
                .map(last -> last.getKey().round() + 1)
                .orElse(0L);
    }

    /** Deletes a channel that is charged to a former party, unless a service owns it and so relies on it. */
    void free(Channel channel, Consumer<TimerId> cancel) {
        if (channel.config().service().isEmpty()) {
            MapRange<OpenKey, OpenRound> open = state.openRounds(channel);
            open.keys().limit(FusionLimits.openRoundsMax(channel.sensorCount())).forEach(state.rounds::remove);
            if (!open.isEmpty()) { // The channel's timer drops the rest.
                long account = state.timing(channel).account();
                state.endedEpochs.put(channel.config().epoch(), new EndedEpoch(channel, account, 0));
            } else if (state.rounds.withPrefix(channel.name()).isEmpty()) {
                state.timers.clear(channel.name(), cancel);
            }
            state.remove(channel);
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
