package org.kingcobra.bft.internal.request;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.kingcobra.bft.model.ClientId;

/**
 * The query for one page of a service's retained events. A topic is the name of an event's type, with its subject.
 * A topic from {@link #allSubjectsOf} stands for all topics of one type that the client may read.
 * The answer to an ordered read is replicated state, so these records never change.
 *
 * @param after counts only with {@link Start#POSITION}
 * @param hashes of the client's type of each topic, as {@code RecordCodec.hashes()} has them; may be shorter than the topics
 */
public record ReadEvents(Start start, Position after, List<String> topics, List<ByteString> hashes) {
    /** The most topics in one query. */
    public static final int TOPICS_MAX = 256;

    private static final Pattern ID = Pattern.compile("(?<!\\p{XDigit})\\p{XDigit}{64}(?!\\p{XDigit})");

    /** The beginning of a page. */
    public enum Start {
        POSITION,
        OLDEST,
        NEWEST
    }

    /** The number of an event, and a hash of the stream up to that event. Both are 0 before the first event. */
    public record Position(long number, long hash) {
        public static final Position START = new Position(0, 0);
    }

    /** One event, with the agreed time of the command that published it. */
    public record Event(Position position, long timeMicros, String topic, ByteString body) {}

    /** The end of a page, or the reason why there is none. */
    public enum Outcome {
        CAUGHT_UP,
        MORE,
        BEYOND_RETENTION,
        OTHER_HISTORY
    }

    /**
     * The answer. A page with {@link Outcome#MORE} does not depend on later events, so replicas agree on it under load.
     * The exception is a page that has used up its work in the index, which takes many topics.
     *
     * @param position the last event that was examined. Without a page, it is the position before the oldest retained event
     * @param recovered with {@link Outcome#OTHER_HISTORY}: the last event that the latest recovery kept, if the query's
     *     position is known to follow from it
     * @param isRestricted whether a guard may hide events of the reader's own party. It does not depend on the events, so it reveals
     *     nothing about them
     */
    public record Page(
            Outcome outcome,
            List<Event> events,
            Position position,
            Optional<Position> recovered,
            boolean isRestricted) {
        public Page(Outcome outcome, List<Event> events, Position position) {
            this(outcome, events, position, Optional.empty());
        }

        public Page(Outcome outcome, List<Event> events, Position position, Optional<Position> recovered) {
            this(outcome, events, position, recovered, /* isRestricted= */ false);
        }

        public Page withRestriction(boolean restricts) {
            return new Page(outcome, events, position, recovered, restricts);
        }
    }

    public ReadEvents {
        checkArgument(
                !topics.isEmpty() && topics.size() <= TOPICS_MAX,
                "expected 1 to %s types of events, got %s",
                TOPICS_MAX,
                topics.size());
        checkArgument(hashes.size() <= topics.size(), "expected no more hashes than topics");
        topics = List.copyOf(topics);
        hashes = List.copyOf(hashes);
    }

    /** A query whose types the service does not check. */
    public ReadEvents(Start start, Position after, List<String> topics) {
        this(start, after, topics, List.of());
    }

    /** The topic that stands for all subjects of a type. No event has it, because an empty subject gets no slash. */
    public static String allSubjectsOf(String name) {
        return name + "/";
    }

    /** In a topic, this name stands for all events that implement a sealed interface. No class has such a name. */
    public static String casesOf(String sealedInterface) {
        return sealedInterface + ".*";
    }

    /** The sealed interface in a name from {@link #casesOf}. */
    public static Optional<String> interfaceIn(String name) {
        return name.endsWith(".*") ? Optional.of(name.substring(0, name.length() - 2)) : Optional.empty();
    }

    public static boolean isForAllSubjects(String topic) {
        return topic.equals(allSubjectsOf(nameOf(topic)));
    }

    /** The name of the event's type in a topic. */
    public static String nameOf(String topic) {
        int slash = topic.indexOf('/');
        return slash < 0 ? topic : topic.substring(0, slash);
    }

    /** The subject in a topic; empty if it has none. */
    public static String subjectOf(String topic) {
        int slash = topic.indexOf('/');
        return slash < 0 ? "" : topic.substring(slash + 1);
    }

    /** The clients that a topic's subject names: each run of exactly 64 hexadecimal digits. */
    public static List<ClientId> idsIn(String topic) {
        return ID.matcher(subjectOf(topic))
                .results()
                .map(id -> new ClientId(ByteString.fromHex(id.group())))
                .toList();
    }

    /** A topic's subject without its type. It matches no event and no guard, so the group checks only the ids in it. */
    public static String withoutType(String topic) {
        return "/" + subjectOf(topic);
    }

    /** In place of a service's name, this stands for the one service that publishes a type. No service has such a name. */
    public static String publisherOf(String event) {
        return "the publisher of " + event;
    }

    /** The name under which the query travels to a service. No class has such a name. */
    public static String nameFor(String service) {
        return "kingcobra.ReadEvents/" + service;
    }
}
