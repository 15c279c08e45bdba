package org.kingcobra.http.internal;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ImmutableMap;
import com.google.common.net.UrlEscapers;
import com.google.protobuf.ByteString;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.events.EventPage;
import org.kingcobra.bft.events.EventPosition;
import org.kingcobra.bft.events.EventsUnavailableException;
import org.kingcobra.bft.events.PositionLostException;

/** The retained events of one service as the text of server-sent events. Each {@code id} is an {@link EventPosition}. */
final class RetainedEventStream {
    /** Stands for the position before the oldest retained event. */
    static final String OLDEST = "oldest";

    private static final Duration FIRST_PAGE_TIMEOUT = Duration.ofSeconds(15);

    /** The stream notices within this time that its reader has left. */
    private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(1);

    private final EventFollower<ByteString> follower;
    private final Map<String, String> pathsByName;
    private final boolean namesEvents;
    private final Supplier<HttpRoutes> freshRoutes;
    private HttpRoutes routes;
    private boolean namesSubjects;

    /**
     * @param pathsByName the path of each followed type, by the name under which it travels
     * @param namesEvents whether each event has the field {@code event}, with the last part of its path
     * @param freshRoutes asks the group, for an event that a later version of the service has published
     */
    RetainedEventStream(
            EventFollower<ByteString> follower,
            Map<String, String> pathsByName,
            boolean namesEvents,
            HttpRoutes routes,
            Supplier<HttpRoutes> freshRoutes) {
        this.follower = follower;
        this.pathsByName = pathsByName;
        this.namesEvents = namesEvents;
        this.routes = routes;
        this.freshRoutes = freshRoutes;
    }

    /** Gives each event the field {@code subject}. It is percent-encoded, because a subject can hold a line break. */
    void nameSubjects() {
        namesSubjects = true;
    }

    /**
     * The text of the first page. It is read before the response begins, so a lost position gets a status of its own.
     *
     * @param after a position or {@link #OLDEST}; empty for the events from now on
     * @throws IllegalArgumentException if {@code after} is neither
     * @throws org.kingcobra.bft.RefusedException as {@link EventFollower#next()} does
     */
    String begin(Optional<String> after) throws HttpProblem, InterruptedException {
        if (after.isEmpty()) {
            follower.seekToNewest();
        } else if (after.get().equals(OLDEST)) {
            follower.seekToOldest();
        } else if (after.get().contains("-")) {
            follower.seek(EventPosition.parse(after.get()));
        } else {
            throw new IllegalArgumentException("expected the id of a retained event, or '" + OLDEST + "'");
        }
        return firstPage();
    }

    private String firstPage() throws HttpProblem, InterruptedException {
        return poll(FIRST_PAGE_TIMEOUT)
                .orElseThrow(() -> new NotSentException("the group does not answer: try again, or check its status"));
    }

    /** The text of the next page, which is empty if none has come within a second. */
    String next() throws HttpProblem, InterruptedException {
        return poll(PAGE_TIMEOUT).orElse("");
    }

    private Optional<String> poll(Duration timeout) throws HttpProblem, InterruptedException {
        try {
            return follower.poll(timeout).map(this::text);
        } catch (EventsUnavailableException e) {
            return Optional.empty(); // The stream outlasts an outage, which the follower logs.
        } catch (PositionLostException e) {
            throw new HttpProblem(
                    HttpResponseStatus.GONE,
                    e.reason().name(),
                    String.valueOf(e.getMessage()),
                    ImmutableMap.of(OLDEST, e.oldest().toString()));
        }
    }

    /** The event {@code position} moves the reader's position past the events that it has not asked for. */
    private String text(EventPage<ByteString> page) {
        StringBuilder text = new StringBuilder();
        List<EventPage.Event<ByteString>> events = page.events();
        for (EventPage.Event<ByteString> event : events) {
            String path = requireNonNull(pathsByName.get(event.name()));
            text.append(namesEvents ? "event: " + path.substring(path.lastIndexOf('/') + 1) + "\n" : "")
                    .append(
                            namesSubjects
                                    ? "subject: "
                                            + UrlEscapers.urlPathSegmentEscaper()
                                                    .escape(event.subject()) + "\n"
                                    : "")
                    .append("id: " + event.position() + "\ndata: " + json(path, event.value()) + "\n\n");
        }
        if (events.isEmpty() || !events.getLast().position().equals(page.position())) {
            text.append(ServerSentEvents.position(page.position().toString()));
        }
        return text.toString();
    }

    private String json(String path, ByteString event) {
        return routes.decode(path, event).orElseGet(() -> {
            routes = freshRoutes.get();
            return routes.decode(path, event).orElseGet(() -> JsonDecoder.undecoded(event));
        });
    }
}
