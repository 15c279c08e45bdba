package org.kingcobra.bft.internal.execution;

import com.google.common.collect.ImmutableMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.storage.state.WriteChecksum;
import org.kingcobra.bft.model.ClientId;

/**
 * Knows which request the executor is running, so that two kinds of trouble can be reported by name: a handler that does not
 * return, and a replay that differs from the log. Nothing here is replicated state.
 */
final class RequestTracker {
    private static final String LIBRARY = "a request that no service handles";

    private final WriteChecksum writes;
    private final Map<String, Long> checksums = new LinkedHashMap<>();
    private HandlerObserver observer = HandlerObserver.NONE;
    private String request = LIBRARY;

    RequestTracker(WriteChecksum writes) {
        this.writes = writes;
    }

    void observe(HandlerObserver newObserver) {
        observer = newObserver;
    }

    HandlerObserver observer() {
        return observer;
    }

    /** Runs the code of a service outside a command. */
    <T> T observed(Supplier<String> description, Supplier<T> code) {
        observer.entered(description);
        try {
            return code.get();
        } finally {
            observer.left();
        }
    }

    /** Drops the writes since the last batch. A restored replica has not made them. */
    void beginBatch() {
        writes.take();
        checksums.clear();
        request = LIBRARY;
    }

    /** A handler begins. A forwarded request, such as one with a request id, replaces the name of the one that carries it. */
    void begin(String name, Ordered command) {
        request = name;
        observer.entered(() -> name + " (" + describe(command) + ")");
    }

    /** The handler of a query begins, within a batch or between two. */
    void beginQuery(String name, ClientId reader) {
        request = name;
        observer.entered(() -> name + " (a query of " + reader + ")");
    }

    static String describe(Ordered command) {
        return "operation " + command.operation().number() + " of " + command.client() + " in batch "
                + command.sequence();
    }

    /** Adds the answer, the events and the writes of the current request to the checksum of its name. */
    void end(Reply reply, List<CommandContext.Publication> events) {
        writes.add(reply.status()).add(reply.result());
        events.forEach(event -> writes.add(event.topic().hashCode()).add(event.payload()));
        checksums.merge(request, writes.take(), WriteChecksum::extend);
        request = LIBRARY;
        observer.left();
    }

    /** See {@link BatchOutcome#checksums}. */
    ImmutableMap<String, Long> checksums() {
        return ImmutableMap.copyOf(checksums);
    }
}
