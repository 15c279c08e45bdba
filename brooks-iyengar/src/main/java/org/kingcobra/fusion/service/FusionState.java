package org.kingcobra.fusion.service;

import static org.kingcobra.bft.model.Invariants.check;

import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.DeterminismExemption;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.MapRange;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.fusion.FusionResult;
import org.kingcobra.fusion.FusionWorkspace;

/** The state of the service: configurations, open rounds, kept results and the evidence book. */
final class FusionState {
    record RoundKey(String channel, long round) {}

    /** The rounds of an ended epoch sort before those of a later channel of the same name, and so close first. */
    record OpenKey(String channel, long epoch, long round) {}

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

    /**
     * A round that has taken readings and is not closed.
     *
     * @param readings sorted by the index of their sensor
     * @param changed when the last one arrived
     * @param sender the client that sent it, and is charged if a timer closes the round
     */
    record OpenRound(List<KeptReading> readings, Instant changed, ClientId sender) {}

    /**
     * The progress of a channel.
     *
     * @param nextRound the lowest round that is neither closed nor skipped
     * @param keptRounds how many results of the channel are kept
     * @param undetectedRounds how many of the newest rounds in a row had too few readings for detection, up to a limit
     */
    record Progress(long nextRound, int keptRounds, int undetectedRounds, ChannelSummary summary) {}

    /** The epoch in which a channel was created, its creator's storage account, and its clock. */
    record Timing(long firstEpoch, long account, GraceClock clock) {}

    /** The rules of open rounds whose channel was deleted or reconfigured, and the first round that had not ended then. */
    record EndedEpoch(Channel channel, long account, long firstNotEnded) {
        boolean closes(OpenKey key, OpenRound open) {
            return key.round() < firstNotEnded || Rounds.isComplete(channel, open);
        }
    }

    final Definition service;
    final ChannelAccess access;
    final ServiceMap<String, Channel> channels;
    private final ServiceMap<ClientId, Integer> channelsByOwner;
    final ServiceMap<String, Timing> timings;
    final ServiceMap<Long, EndedEpoch> endedEpochs;
    final ServiceMap<OpenKey, OpenRound> rounds;
    final RoundTimers timers;
    final RoundOutbox outbox;
    final ServiceMap<RoundKey, KeptRound> results;
    final EvidenceStore book;
    final ChannelHealthScanner summaries;
    /** A workspace, which holds no state between two rounds. */
    private final FusionWorkspace scratch = new FusionWorkspace(FusionLimits.SENSORS_PER_CHANNEL_MAX);

    private final ServiceMap<String, Progress> progress;

    FusionState(Definition service) {
        this.service = service;
        progress = service.map("progress", String.class, Progress.class);
        timings = service.map("timings", String.class, Timing.class);
        endedEpochs = service.map("ended-epochs", Long.class, EndedEpoch.class);
        access = new ChannelAccess(this);
        rounds = service.map("open-rounds", OpenKey.class, OpenRound.class);
        timers = new RoundTimers(service);
        outbox = new RoundOutbox(service);
        results = service.map("results", RoundKey.class, KeptRound.class);
        book = new EvidenceStore(service);
        channels = service.map("channels", String.class, Channel.class);
        channelsByOwner = service.map("channels-by-owner", ClientId.class, Integer.class);
        summaries = new ChannelHealthScanner(service, progress);
    }

    /** Refuses the request unless a channel has this full name. */
    Channel channel(String fullName) {
        return channels.get(fullName)
                .orElseThrow(
                        () -> new RefusedException(FusionStatus.UNKNOWN_CHANNEL, FusionReason.NO_SUCH_CHANNEL.with()));
    }

    /** Refuses the request unless its sender knows a channel by this name. */
    Channel channel(String name, Requester requester) {
        return channel(ChannelNames.resolve(name, requester));
    }

    /** Refuses the command unless the channel exists and belongs to the calling service, or else to the client. */
    Channel owned(String name, Invocation call) {
        Channel channel = channel(name, call);
        if (!channel.config().owner().equals(ChannelNames.ownerFor(call))) {
            throw new RefusedException(
                    FusionStatus.NOT_THE_OWNER,
                    channel.config()
                            .service()
                            .map(FusionReason.CHANNEL_OF_SERVICE::with)
                            .orElse(""));
        }
        return channel;
    }

    /** Removes a channel, and all that is kept of it except open and unheard rounds. */
    void remove(Channel channel) {
        channels.remove(channel.name());
        if (channelsByOwner.update(channel.config().owner(), 0, count -> count - 1) == 0) {
            channelsByOwner.remove(channel.config().owner());
        }
        timings.remove(channel.name());
        access.forget(channel);
        results.withPrefix(channel.name()).clear();
        for (int sensor = 0; sensor < channel.sensorCount(); sensor++) {
            book.forget(channel.key(sensor));
        }
        progress.remove(channel.name());
    }

    void add(Channel channel) {
        channels.put(channel.name(), channel);
        channelsByOwner.update(channel.config().owner(), 0, count -> count + 1);
    }

    MapRange<OpenKey, OpenRound> openRounds(Channel channel) {
        return rounds.withPrefix(channel.name(), channel.config().epoch());
    }

    Timing timing(Channel channel) {
        return timings.get(channel.name()).orElseThrow();
    }

    /** A copy of the readings of an open round, by the index of their sensor. */
    NavigableMap<Integer, KeptReading> readings(OpenKey key) {
        NavigableMap<Integer, KeptReading> bySensor = new TreeMap<>();
        rounds.get(key).ifPresent(open -> open.readings().forEach(reading -> bySensor.put(reading.sensor(), reading)));
        return bySensor;
    }

    Progress progress(Channel channel) {
        return progress.get(channel.name()).orElseThrow();
    }

    /** The lowest round of a channel that is neither closed nor skipped. */
    long nextRound(Channel channel) {
        return progress(channel).nextRound();
    }

    /** Whether the round was closed or skipped. */
    boolean isClosed(Channel channel, long round) {
        return round < nextRound(channel) || results.contains(channel.round(round));
    }

    /** Notes new rules, and permanently skips the rounds below their first one and below the given one. */
    void beginEpoch(Channel channel, long from, Invocation call) {
        Optional<Progress> old = progress.get(channel.name());
        long next = firstOpen(
                channel,
                Math.max(
                        old.map(Progress::nextRound).orElse(0L),
                        Math.max(from, channel.rules().firstRound())));
        int kept = forgetOldest(channel, next, old.map(Progress::keptRounds).orElse(0), call);
        Optional<Instant> lastFused = old.flatMap(before -> before.summary().lastFused());
        List<SensorRecord> records = old.isEmpty() ? List.of() : book.records(channel);
        progress.put(channel.name(), new Progress(next, kept, 0, summary(channel, call.now(), lastFused, records, 0)));
    }

    /** Keeps a result, and forgets the oldest beyond the limit. The records are those after the round. */
    void keepResult(Channel channel, KeptRound closed, List<SensorRecord> records, Invocation call) {
        ClosedRound round = closed.round();
        results.put(channel.round(round.round()), closed);
        Progress old = progress(channel);
        long next = channel.rules().closeRule().hasPeriod()
                ? Math.max(old.nextRound(), round.round() + 1)
                : firstOpen(channel, old.nextRound());
        int kept = forgetOldest(channel, next, old.keptRounds() + 1, call);
        int undetected =
                round.watch().isDetectionOff() ? Math.min(old.undetectedRounds() + 1, SensorRecord.SILENT_ROUNDS) : 0;
        Optional<Instant> lastFused = round.result() instanceof FusionResult.Fused
                ? Optional.of(round.time())
                : old.summary().lastFused();
        ChannelSummary summary = summary(channel, old.summary().configured(), lastFused, records, undetected);
        progress.put(channel.name(), new Progress(next, kept, undetected, summary));
    }

    /** Updates the summary after the sensors' records or exclusions have changed between two rounds. */
    void summarize(Channel channel) {
        summarize(channel, progress(channel).summary().lastFused());
    }

    private void summarize(Channel channel, Optional<Instant> lastFused) {
        Progress old = progress(channel);
        ChannelSummary summary =
                summary(channel, old.summary().configured(), lastFused, book.records(channel), old.undetectedRounds());
        progress.put(channel.name(), new Progress(old.nextRound(), old.keptRounds(), old.undetectedRounds(), summary));
    }

    /** A round with a value waits for the grace of empty rounds. The sensors work again, so the channel is not stale. */
    void noteValue(Channel channel, Instant time) {
        if (!progress(channel).summary().lastFused().equals(Optional.of(time))) {
            summarize(channel, Optional.of(time));
        }
    }

    private static ChannelSummary summary(
            Channel channel,
            Instant configured,
            Optional<Instant> lastFused,
            List<SensorRecord> records,
            int undetected) {
        return new ChannelSummary(
                channel.name(),
                channel.config().owner(),
                channel.rules().closeRule(),
                channel.sensorCount(),
                channel.tau(),
                configured,
                lastFused,
                ChannelSummary.Faults.of(records),
                undetected == SensorRecord.SILENT_ROUNDS || channel.isDetectionOff(channel.includedCount()));
    }

    /** Returns how many results remain. One above the first open round stays, or its round would be open again. */
    private int forgetOldest(Channel channel, long next, int kept, Invocation call) {
        ClientId owner = channel.config().owner();
        int keptMax = FusionLimits.keptResultsMax(channel.sensorCount(), channelsByOwner.getOrDefault(owner, 1));
        if (kept > FusionLimits.KEPT_RESULTS_MIN
                && call.advanced().withoutQuota(owner, call.advanced()::exceedsSoftQuota)) {
            // Old results must not fill the owner's quota, which would stop its channels for good.
            keptMax = Math.min(keptMax, Math.max(FusionLimits.KEPT_RESULTS_MIN, kept - 2));
        }
        if (kept <= keptMax) {
            return kept;
        }
        MapRange<RoundKey, KeptRound> closed =
                results.withPrefix(channel.name()).before(channel.round(next));
        List<RoundKey> oldest = closed.keys().limit(kept - keptMax).toList();
        if (!oldest.isEmpty()) {
            closed.upTo(oldest.getLast()).clear();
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

    @DeterminismExemption("each fusion overwrites what it reads")
    FusionWorkspace scratch() {
        return scratch;
    }
}
