package org.kingcobra.fusion.service;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.LeasedMap;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.TimerId;
import org.kingcobra.fusion.FusionScratch;
import org.kingcobra.fusion.service.FusionRequests.ChannelRemoved;

/** The state of the service: configurations, open rounds, kept results and the evidence book. */
final class FusionState {
    record RoundKey(String channel, long round) {}

    /** A sensor by its key, which stays the same when a reconfiguration moves its index. */
    record SensorKey(String channel, ClientId sensor) {}

    /** A sensor, by index in its channel, in an open round. */
    record ReadingKey(RoundKey round, int sensor) {}

    /**
     * The first reading of a sensor for an open round.
     *
     * @param counts whether it keeps the channel's limits; otherwise the round is fused without it
     */
    record KeptReading(long lo, long hi, boolean counts) {}

    /**
     * A round that has taken readings and is not closed.
     *
     * @param reported how many sensors have reported, faulty ones included
     */
    record OpenRound(int reported, Optional<TimerId> deadline) {
        static final OpenRound NEW = new OpenRound(0, Optional.empty());
    }

    /**
     * The progress of a channel.
     *
     * @param nextRound the lowest round that is neither closed nor skipped
     * @param keptRounds how many results of the channel are kept
     */
    record Progress(long nextRound, int keptRounds) {
        static final Progress NEW = new Progress(0, 0);
    }

    final Definition service;
    final LeasedMap<String, Channel> channels;
    final ServiceMap<RoundKey, OpenRound> rounds;
    final ServiceMap<ReadingKey, KeptReading> readings;
    final ServiceMap<RoundKey, KeptRound> results;
    final EvidenceBook book;
    /** A workspace, which holds no state between two rounds. */
    final FusionScratch scratch = new FusionScratch(FusionLimits.SENSORS_PER_CHANNEL_MAX);

    private final ServiceMap<String, Progress> progress;

    FusionState(Definition service) {
        this.service = service;
        progress = service.map("progress", String.class, Progress.class);
        rounds = service.map("open-rounds", RoundKey.class, OpenRound.class);
        readings = service.map("open-readings", ReadingKey.class, KeptReading.class);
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
        rounds.withPrefix(channel.name()).keys().forEach(round -> takeReadings(round, call));
    }

    /** Takes the readings out of an open round, by index of their sensor, and ends the round. */
    NavigableMap<Integer, KeptReading> takeReadings(RoundKey key, Invocation call) {
        NavigableMap<Integer, KeptReading> taken = new TreeMap<>();
        readings.withPrefix(key)
                .keys()
                .forEach(reading ->
                        taken.put(reading.sensor(), readings.remove(reading).orElseThrow()));
        OpenRound round = rounds.remove(key).orElse(OpenRound.NEW);
        check(taken.size() == round.reported(), "%s readings are kept of %s", taken.size(), round);
        round.deadline().ifPresent(call::cancel);
        return taken;
    }

    /** The lowest round of a channel that is neither closed nor skipped. */
    long nextRound(Channel channel) {
        return progress.get(channel.name()).orElseThrow().nextRound();
    }

    /** {@link FusionStatus#ACCEPTED} if the round takes readings and can be closed. */
    FusionStatus statusOf(Channel channel, long round) {
        long next = nextRound(channel);
        if (round < next || results.contains(channel.round(round))) {
            return FusionStatus.ROUND_CLOSED;
        }
        return round - next >= channel.rules().openRoundsMax()
                ? FusionStatus.ROUND_TOO_FAR_AHEAD
                : FusionStatus.ACCEPTED;
    }

    /** Permanently skips the rounds below the channel's first one. */
    void skipToFirstRound(Channel channel) {
        progress.update(
                channel.name(),
                Progress.NEW,
                old -> new Progress(
                        firstOpen(
                                channel,
                                Math.max(old.nextRound(), channel.rules().firstRound())),
                        old.keptRounds()));
    }

    /** Keeps a result, and forgets the oldest beyond the limit. */
    void keepResult(Channel channel, KeptRound closed) {
        results.put(channel.round(closed.round().round()), closed);
        Progress old = progress.get(channel.name()).orElseThrow();
        long next = firstOpen(channel, old.nextRound());
        int kept = old.keptRounds() + 1;
        int keptMax = FusionLimits.keptResultsMax(channel.sensorCount());
        if (kept > keptMax) {
            // A result above the first open round stays, or its round would be open again.
            List<RoundKey> oldest = results.withPrefix(channel.name())
                    .before(channel.round(next))
                    .keys()
                    .limit(kept - keptMax)
                    .toList();
            oldest.forEach(results::remove);
            kept -= oldest.size();
        }
        check(kept <= keptMax + FusionLimits.OPEN_ROUNDS_MAX, "%s results of %s are kept", kept, channel.name());
        progress.put(channel.name(), new Progress(next, kept));
    }

    private long firstOpen(Channel channel, long from) {
        long next = from;
        while (results.contains(channel.round(next))) {
            next++;
        }
        return next;
    }
}
