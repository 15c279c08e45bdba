package org.kingcobra.fusion.service;

import static org.kingcobra.bft.model.Invariants.check;

import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.LeasedMap;
import org.kingcobra.bft.service.MapRange;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.TimerId;
import org.kingcobra.fusion.FusionScratch;
import org.kingcobra.fusion.service.FusionRequests.ChannelRemoved;

/** The state of the service: configurations, open rounds, kept results and the evidence book. */
final class FusionState {
    record RoundKey(String channel, long round) {}

    /** A sensor by its key, which stays the same when a reconfiguration moves its index. */
    record SensorKey(String channel, ClientId sensor) {}

    /**
     * The first reading of a sensor for an open round.
     *
     * @param counts whether it keeps the channel's limits; otherwise the round is fused without it
     * @param measuredMillis when a bridged value was measured; empty for a reading that cannot be held
     */
    record KeptReading(int sensor, long lo, long hi, boolean counts, Optional<Long> measuredMillis) {
        Optional<SensorRecord.Measurement> measurement() {
            return measuredMillis.map(millis -> new SensorRecord.Measurement(Instant.ofEpochMilli(millis), lo));
        }
    }

    /** A round that has taken readings and is not closed. They are sorted by the index of their sensor. */
    record OpenRound(List<KeptReading> readings) {}

    /**
     * The progress of a channel.
     *
     * @param nextRound the lowest round that is neither closed nor skipped
     * @param keptRounds how many results of the channel are kept
     */
    record Progress(long nextRound, int keptRounds, ChannelSummary summary) {}

    final Definition service;
    final LeasedMap<String, Channel> channels;
    final ServiceMap<RoundKey, OpenRound> rounds;

    /** The one timer of each channel that has a period and an open round. */
    final ServiceMap<String, TimerId> deadlines;

    final ServiceMap<RoundKey, KeptRound> results;
    final EvidenceBook book;
    /** A workspace, which holds no state between two rounds. */
    final FusionScratch scratch = new FusionScratch(FusionLimits.SENSORS_PER_CHANNEL_MAX);

    private final ServiceMap<String, Progress> progress;

    FusionState(Definition service) {
        this.service = service;
        progress = service.map("progress", String.class, Progress.class);
        rounds = service.map("open-rounds", RoundKey.class, OpenRound.class);
        deadlines = service.map("deadlines", String.class, TimerId.class);
        results = service.map("results", RoundKey.class, KeptRound.class);
        book = new EvidenceBook(service);
        channels = service.leasedMap(
                "channels", String.class, Channel.class, FusionLimits.CHANNEL_LEASES, (removed, call) -> {
                    removeContents(removed.value(), call);
                    call.publish(ChannelRemoved.subject(removed.owner()), new ChannelRemoved(removed.key()));
                });
    }

    /** Refuses the request unless the channel exists. */
    Channel channel(String name) {
        return channels.require(name, FusionStatus.UNKNOWN_CHANNEL);
    }

    /** Refuses the command unless the channel exists and is the client's. */
    Channel owned(String name, Invocation call) {
        Channel channel = channel(name);
        call.require(channel.config().owner().equals(call.client()), FusionStatus.NOT_THE_OWNER);
        return channel;
    }

    /** Removes all that is kept of a channel beside its entry in {@link #channels}. */
    void removeContents(Channel channel, Invocation call) {
        dropOpenRounds(channel, call);
        results.withPrefix(channel.name()).clear();
        for (int sensor = 0; sensor < channel.sensorCount(); sensor++) {
            book.forget(channel.key(sensor));
        }
        progress.remove(channel.name());
    }

    void dropOpenRounds(Channel channel, Invocation call) {
        rounds.withPrefix(channel.name()).clear();
        deadlines.remove(channel.name()).ifPresent(call::cancel);
    }

    /** A copy of the readings of an open round, by the index of their sensor. */
    NavigableMap<Integer, KeptReading> readings(RoundKey key) {
        NavigableMap<Integer, KeptReading> bySensor = new TreeMap<>();
        rounds.get(key).ifPresent(open -> open.readings().forEach(reading -> bySensor.put(reading.sensor(), reading)));
        return bySensor;
    }

    List<ChannelSummary> summaries() {
        return progress.values().map(Progress::summary).toList();
    }

    /** The lowest round of a channel that is neither closed nor skipped. */
    long nextRound(Channel channel) {
        return progress.get(channel.name()).orElseThrow().nextRound();
    }

    /** Whether the round was closed or skipped. */
    boolean isClosed(Channel channel, long round) {
        return round < nextRound(channel) || results.contains(channel.round(round));
    }

    /** Notes new rules, and permanently skips the rounds below their first one. */
    void beginEpoch(Channel channel, Instant now) {
        Optional<Progress> old = progress.get(channel.name());
        ChannelRules rules = channel.rules();
        ChannelSummary summary = new ChannelSummary(
                channel.name(),
                channel.config().owner(),
                rules.closeRule(),
                channel.sensorCount(),
                rules.tau(),
                now,
                old.flatMap(before -> before.summary().lastFused()),
                0);
        long next = firstOpen(channel, Math.max(old.map(Progress::nextRound).orElse(0L), rules.firstRound()));
        int kept = forgetOldest(channel, next, old.map(Progress::keptRounds).orElse(0));
        progress.put(channel.name(), new Progress(next, kept, summary));
    }

    /** Keeps a result, and forgets the oldest beyond the limit. */
    void keepResult(Channel channel, KeptRound closed) {
        results.put(channel.round(closed.round().round()), closed);
        Progress old = progress.get(channel.name()).orElseThrow();
        long next = channel.rules().closeRule().hasPeriod()
                ? closed.round().round() + 1
                : firstOpen(channel, old.nextRound());
        int kept = forgetOldest(channel, next, old.keptRounds() + 1);
        progress.put(channel.name(), new Progress(next, kept, old.summary().after(closed.round())));
    }

    /** Returns how many results remain. One above the first open round stays, or its round would be open again. */
    private int forgetOldest(Channel channel, long next, int kept) {
        int keptMax = channel.rules().keptResultsMax();
        if (kept <= keptMax) {
            return kept;
        }
        MapRange<RoundKey, KeptRound> closed =
                results.withPrefix(channel.name()).before(channel.round(next));
        List<RoundKey> oldest = closed.keys().limit(kept - keptMax).toList();
        if (!oldest.isEmpty()) {
            closed.upTo(oldest.get(oldest.size() - 1)).clear();
        }
        int left = kept - oldest.size();
        check(left <= keptMax + FusionLimits.OPEN_ROUNDS_MAX, "%s results of %s are kept", left, channel.name());
        return left;
    }

    private long firstOpen(Channel channel, long from) {
        long next = from;
        while (results.contains(channel.round(next))) {
            next++;
        }
        return next;
    }
}
