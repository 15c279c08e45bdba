package org.kingcobra.fusion.service;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.Leases;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.bft.state.WorkMeter;
import org.kingcobra.fusion.FusionScratch;
import org.kingcobra.fusion.Interval;
import org.kingcobra.fusion.service.Deadlines.DeadlineKey;
import org.kingcobra.fusion.service.Deadlines.RoundDeadline;
import org.kingcobra.fusion.wire.Configuration;
import org.kingcobra.fusion.wire.state.ProgressState;
import org.kingcobra.fusion.wire.state.ReadingKeyState;

/** All that the service remembers: configurations, open rounds, kept results and the evidence book. */
final class FusionState {
    private static final Codec<Channel> CHANNEL = Codec.message(
            Configuration.parser(),
            channel -> ConfigMessages.toMessage(channel.config()),
            message -> new Channel(ConfigMessages.fromMessage(message)));

    final ReplicatedMap<String, Channel> channels;
    final ReplicatedMap<RoundKey, RoundDeadline> rounds;
    final ReplicatedMap<ReadingKey, KeptReading> readings;
    final ReplicatedMap<DeadlineKey, Long> deadlines;
    final EvidenceBook book;

    /** By channel: in how many more rounds no contract is tested, since tau was wrong. */
    final ReplicatedMap<String, Long> doubts;

    final Leases<String> places;
    final WorkMeter work;

    /** A workspace; holds nothing between two rounds. */
    final FusionScratch scratch = new FusionScratch(FusionLimits.SENSORS_PER_CHANNEL_MAX);

    private final ReplicatedMap<String, ChannelProgress> progress;
    private final ReplicatedMap<RoundKey, KeptRound> results;
    private final ReplicatedCell<Long> lastEpoch;

    FusionState(StateSpace state) {
        channels = state.map("channels", Codec.STRING, CHANNEL);
        progress = state.map("progress", Codec.STRING, ChannelProgress.CODEC);
        rounds = state.map("open-rounds", RoundKey.CODEC, RoundDeadline.CODEC);
        readings = state.map("open-readings", ReadingKey.CODEC, KeptReading.CODEC);
        deadlines = state.map("deadlines", DeadlineKey.CODEC, Codec.LONG);
        results = state.map("results", RoundKey.CODEC, KeptRound.CODEC);
        lastEpoch = state.cell("last-epoch", Codec.LONG, 0L);
        places = new Leases<>(state, "places", Codec.STRING, FusionLimits.PLACES);
        book = new EvidenceBook(state);
        doubts = state.map("doubts", Codec.STRING, Codec.LONG);
        work = state.work();
    }

    /** No two configurations of a group have the same epoch, so no two have the same digest, whatever was deleted. */
    long nextEpoch() {
        lastEpoch.set(Math.addExact(lastEpoch.get(), 1));
        return lastEpoch.get();
    }

    /** {@link FusionStatus#ACCEPTED} if there is such a channel and it is the client's. */
    FusionStatus ownership(String channel, ClientId client) {
        return channels.get(channel)
                .map(found ->
                        found.config().owner().equals(client) ? FusionStatus.ACCEPTED : FusionStatus.NOT_THE_OWNER)
                .orElse(FusionStatus.UNKNOWN_CHANNEL);
    }

    /** Removes a channel and all that is kept of it but its place. */
    void removeContents(Channel channel) {
        openRounds(channel).forEach(round -> takeReadings(channel, round));
        for (RoundKey round : List.copyOf(rounds(results, channel))) {
            results.remove(round);
        }
        for (int sensor = 0; sensor < channel.sensorCount(); sensor++) {
            book.forget(channel.key(sensor));
        }
        progress.remove(channel.name());
        doubts.remove(channel.name());
        channels.remove(channel.name());
    }

    /** The lowest round of a channel that is neither closed nor skipped. */
    long nextRound(Channel channel) {
        return progressOf(channel).nextRound();
    }

    /** {@link FusionStatus#ACCEPTED} if the round takes readings and can be closed. */
    FusionStatus statusOf(Channel channel, long round) {
        long next = nextRound(channel);
        if (round < next || results.contains(new RoundKey(channel.name(), round))) {
            return FusionStatus.ROUND_CLOSED;
        }
        return round - next >= channel.openRoundsMax() ? FusionStatus.ROUND_TOO_FAR_AHEAD : FusionStatus.ACCEPTED;
    }

    Optional<KeptRound> result(RoundKey key) {
        return results.get(key);
    }

    /** Makes room for rounds from {@code firstRound} on; those below are skipped for ever. */
    void advanceTo(Channel channel, long firstRound) {
        ChannelProgress now = progress.getOrDefault(channel.name(), new ChannelProgress(0, 0));
        setProgress(channel, Math.max(now.nextRound(), firstRound), now.keptRounds());
    }

    /** Keeps a result, and forgets the oldest beyond the limit. */
    void keepResult(Channel channel, KeptRound closed) {
        RoundKey key = closed.round().key();
        check(result(key).isEmpty(), "%s is closed a second time", key);
        results.put(key, closed);
        int kept = progressOf(channel).keptRounds() + 1;
        setProgress(channel, nextRound(channel), kept);
        int keptMax = FusionLimits.keptResultsMax(channel.sensorCount());
        RoundKey oldest = oldestResult(channel);
        // never a round above the first open one, which would be open again
        while (kept > keptMax && oldest.round() < nextRound(channel)) {
            results.remove(oldest);
            kept--;
            setProgress(channel, nextRound(channel), kept);
            oldest = oldestResult(channel);
        }
        check(kept <= keptMax + FusionLimits.OPEN_ROUNDS_MAX, "%s results of %s are kept", kept, channel.name());
    }

    private RoundKey oldestResult(Channel channel) {
        RoundKey oldest = results.view().ceilingKey(new RoundKey(channel.name(), 0));
        check(oldest != null && oldest.channel().equals(channel.name()), "%s has no result", channel.name());
        return oldest;
    }

    private void setProgress(Channel channel, long atLeast, int kept) {
        long next = atLeast;
        while (results.contains(new RoundKey(channel.name(), next))) {
            next++;
        }
        progress.put(channel.name(), new ChannelProgress(next, kept));
    }

    private ChannelProgress progressOf(Channel channel) {
        Optional<ChannelProgress> found = progress.get(channel.name());
        check(found.isPresent(), "%s has no progress", channel.name());
        return found.get();
    }

    /** Takes the readings out of an open round, by index of their sensor, and ends the round. */
    NavigableMap<Integer, KeptReading> takeReadings(Channel channel, RoundKey key) {
        NavigableMap<Integer, KeptReading> taken = new TreeMap<>();
        for (Map.Entry<ReadingKey, KeptReading> entry : readings.view()
                .subMap(new ReadingKey(key, 0), new ReadingKey(key, channel.sensorCount()))
                .entrySet()) {
            taken.put(entry.getKey().sensor(), entry.getValue());
        }
        Optional<RoundDeadline> round = rounds.get(key);
        check(
                taken.size() == round.orElse(RoundDeadline.NEW).reported(),
                "%s readings are kept of %s",
                taken.size(),
                round.orElse(RoundDeadline.NEW));
        taken.keySet().forEach(sensor -> readings.remove(new ReadingKey(key, sensor)));
        round.ifPresent(open -> deadlines.remove(new DeadlineKey(open.dueMicros(), key)));
        rounds.remove(key);
        return taken;
    }

    /** The reading of a sensor that counts or counted in a round, as long as the round or its result is kept. */
    Optional<Interval> counted(Channel channel, long round, int sensor) {
        RoundKey key = new RoundKey(channel.name(), round);
        Optional<KeptRound> closed = result(key)
                .filter(kept -> kept.round().epoch() == channel.config().epoch());
        return closed.isPresent()
                ? closed.get().reading(sensor)
                : readings.get(new ReadingKey(key, sensor))
                        .filter(KeptReading::counts)
                        .map(reading -> new Interval(reading.lo(), reading.hi()));
    }

    /** The open rounds of a channel that have taken readings. */
    List<RoundKey> openRounds(Channel channel) {
        return List.copyOf(rounds(rounds, channel));
    }

    private static <V> Set<RoundKey> rounds(ReplicatedMap<RoundKey, V> map, Channel channel) {
        return map.view()
                .subMap(new RoundKey(channel.name(), 0), true, new RoundKey(channel.name(), Long.MAX_VALUE), true)
                .keySet();
    }

    /**
     * How far a channel has come.
     *
     * @param nextRound the lowest round that is neither closed nor skipped
     * @param keptRounds how many results of the channel are kept
     */
    record ChannelProgress(long nextRound, int keptRounds) {
        static final Codec<ChannelProgress> CODEC = Codec.message(
                ProgressState.parser(),
                progress -> ProgressState.newBuilder()
                        .setNextRound(progress.nextRound)
                        .setKeptRounds(progress.keptRounds)
                        .build(),
                message -> new ChannelProgress(message.getNextRound(), message.getKeptRounds()));
    }

    /** A sensor, by index in its channel, in an open round. */
    record ReadingKey(RoundKey round, int sensor) implements Comparable<ReadingKey> {
        static final Codec<ReadingKey> CODEC = Codec.message(
                ReadingKeyState.parser(),
                key -> ReadingKeyState.newBuilder()
                        .setChannel(key.round.channel())
                        .setRound(key.round.round())
                        .setSensor(key.sensor)
                        .build(),
                message -> new ReadingKey(new RoundKey(message.getChannel(), message.getRound()), message.getSensor()));

        @Override
        public int compareTo(ReadingKey other) {
            int byRound = round.compareTo(other.round);
            return byRound != 0 ? byRound : Integer.compare(sensor, other.sensor);
        }
    }
}
