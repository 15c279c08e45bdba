package org.kingcobra.bft.service;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import com.google.common.base.Utf8;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.internal.typed.ReadEvents;
import org.kingcobra.bft.internal.typed.ReadEvents.Event;
import org.kingcobra.bft.internal.typed.ReadEvents.Outcome;
import org.kingcobra.bft.internal.typed.ReadEvents.Page;
import org.kingcobra.bft.internal.typed.ReadEvents.Position;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedMap;

/**
 * The newest events of one typed service, as replicated state. They have consecutive numbers from 1. Each has a hash of the
 * stream up to it, so a position from another history is recognized even if its number exists here.
 */
final class EventLog {
    /** The largest topic and body together. A page with one such event is still a valid result. */
    static final int EVENT_BYTES_MAX = Limits.RESULT_BYTES_MAX - 256;

    /** A page fits into the answer to an unordered read, unless its only event is larger. */
    private static final int PAGE_BYTES = 16_000;

    /** The most that an event's numbers and field headers take in a page or in the state. */
    private static final int HEADER_BYTES = 64;

    /** A page ends after this much work, even if none of the examined events has a wanted topic. */
    private static final int PAGE_STEPS = 1 << 16;

    private static final int EXAMINE_STEPS = 32;
    private static final int HASH_STEPS = 32;

    private record Retention(long events, long bytes) {}

    /** @param offsetBytes the charged bytes of all earlier events, including the dropped ones */
    private record Stored(
            long previousHash, long hash, long offsetBytes, long timeMicros, String topic, ByteString body) {
        int encodedBytes() {
            return HEADER_BYTES + Utf8.encodedLength(topic) + body.size();
        }

        int chargedBytes() {
            return StorageQuota.chargedBytes(encodedBytes());
        }
    }

    private final ServiceState state;
    private final TreeMap<Integer, Retention> retentionByVersion = new TreeMap<>();

    /** By number. The newest event is never dropped, because the next one continues from it. */
    private final ReplicatedMap<Long, Stored> events;

    EventLog(ServiceState state) {
        this.state = state;
        this.events = state.space().map("$events", Codec.LONG, RecordCodec.of(Stored.class));
    }

    void setRetention(int since, long count, long bytes) {
        checkArgument(
                retentionByVersion.putIfAbsent(since, new Retention(count, bytes)) == null,
                "version %s has two retentions: declare the later one after service.since(...)",
                since);
    }

    /** Retains an event, if the version in force has a retention. */
    void append(Ordered cause, String topic, ByteString body) {
        Map.Entry<Integer, Retention> retention = retentionByVersion.floorEntry(state.version());
        if (retention == null) {
            return;
        }
        long bytes = (long) Utf8.encodedLength(topic) + body.size();
        checkState(
                bytes <= EVENT_BYTES_MAX,
                "an event of %s bytes is too large to be retained: publish at most %s",
                bytes,
                EVENT_BYTES_MAX);
        state.space().work().spend(HASH_STEPS + bytes / ServiceState.BYTES_PER_STEP);
        Position last = newest();
        Stored added = new Stored(
                last.hash(), hash(last, cause, topic, body), endBytes(), cause.agreedTimeMicros(), topic, body);
        events.put(last.number() + 1, added);
        dropOldest(retention.getValue(), 2L * added.chargedBytes());
    }

    /**
     * Followers also see the hashes of events that they have not asked for. So a hash omits the contents of an event with a
     * subject, which a follower could otherwise find by guessing. The command's identity still separates two histories.
     */
    private static long hash(Position last, Ordered cause, String topic, ByteString body) {
        Digest.Hasher hasher = Digest.hasher()
                .add(last.hash())
                .add(cause.sequence())
                .add(cause.agreedTimeMicros())
                .add(cause.client().key())
                .add(cause.operation().instance())
                .add(cause.operation().number());
        if (topic.indexOf('/') < 0) {
            hasher.addSized(ByteString.copyFromUtf8(topic)).add(body);
        }
        return hasher.digest().bytes().asReadOnlyByteBuffer().getLong();
    }

    /** The budget matters only after a version has lowered the retention. No single command then pays for the whole excess. */
    private void dropOldest(Retention retention, long budgetBytes) {
        long endBytes = endBytes();
        long droppedBytes = 0;
        while (events.size() > 1 && droppedBytes < budgetBytes) {
            Map.Entry<Long, Stored> oldest = events.view().firstEntry();
            if (events.size() <= retention.events()
                    && endBytes - oldest.getValue().offsetBytes() <= retention.bytes()) {
                return;
            }
            events.remove(oldest.getKey());
            droppedBytes += oldest.getValue().chargedBytes();
        }
    }

    private long endBytes() {
        Map.Entry<Long, Stored> last = events.view().lastEntry();
        return last == null
                ? 0
                : last.getValue().offsetBytes() + last.getValue().chargedBytes();
    }

    private Position newest() {
        return events.isEmpty() ? Position.START : positionOf(events.view().lastEntry());
    }

    private Position beforeOldest() {
        Map.Entry<Long, Stored> first = events.view().firstEntry();
        return first == null
                ? Position.START
                : new Position(first.getKey() - 1, first.getValue().previousHash());
    }

    private static Position positionOf(Map.Entry<Long, Stored> entry) {
        return new Position(entry.getKey(), entry.getValue().hash());
    }

    Page read(ReadEvents query) {
        Position oldest = beforeOldest();
        Position after = switch (query.start()) {
            case POSITION -> query.after();
            case OLDEST -> oldest;
            case NEWEST -> newest();
        };
        if (after.number() < oldest.number()) {
            return new Page(Outcome.BEYOND_RETENTION, List.of(), oldest);
        }
        boolean isOfThisHistory = after.equals(oldest)
                || events.get(after.number()).map(Stored::hash).equals(Optional.of(after.hash()));
        return isOfThisHistory
                ? page(after, new TreeSet<>(query.topics()))
                : new Page(Outcome.OTHER_HISTORY, List.of(), oldest);
    }

    private Page page(Position after, Set<String> topics) {
        List<Event> found = new ArrayList<>();
        Position examined = after;
        long bytes = 0;
        long steps = 0;
        for (Map.Entry<Long, Stored> entry :
                events.view().tailMap(after.number(), false).entrySet()) {
            Stored event = entry.getValue();
            boolean isWanted = topics.contains(event.topic());
            bytes += isWanted ? event.encodedBytes() : 0;
            if (steps >= PAGE_STEPS || (bytes > PAGE_BYTES && !found.isEmpty())) {
                return new Page(Outcome.MORE, found, examined);
            }
            int cost = EXAMINE_STEPS + event.topic().length() / ServiceState.BYTES_PER_STEP;
            state.space().work().spend(cost);
            steps += cost;
            examined = positionOf(entry);
            if (isWanted) {
                found.add(new Event(examined, event.timeMicros(), event.topic(), event.body()));
            }
        }
        return new Page(Outcome.CAUGHT_UP, found, examined);
    }
}
