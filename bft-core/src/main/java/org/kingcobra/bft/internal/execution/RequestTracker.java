package org.kingcobra.bft.internal.execution;

import com.google.common.collect.ImmutableMap;
import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.breaker.OpenBreakers;
import org.kingcobra.bft.internal.execution.machine.MachineFailure;
import org.kingcobra.bft.internal.storage.state.WriteChecksum;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.status.Breaker;

/**
 * Knows which request the executor is running, so that two kinds of trouble can be reported by name: a handler that does not
 * return, and a replay that differs from the log. Every handler begins here, so this is also where an open circuit breaker refuses it.
 * Nothing here is replicated state.
 */
final class RequestTracker {
    private static final String LIBRARY = "a request that no service handles";

    private final WriteChecksum writes;
    private final OpenBreakers breakers;
    private final Predicate<String> isDatabase;
    private final Map<String, Long> checksums = new LinkedHashMap<>();
    private HandlerObserver observer = HandlerObserver.NONE;
    private String request = LIBRARY;

    /** The batch that runs; 0 between two batches. */
    private long batch;

    private Supplier<List<Breaker>> declinedQueries = List::of;
    private Consumer<Breaker> onQueryOverflow = query -> {};

    private final CRC32C crc = new CRC32C();

    /** The checksum of the request or timer that runs. The listeners of its events share it. */
    private Optional<Long> cause = Optional.empty();

    /** The breaker that would keep the running code from running. */
    private Optional<Breaker> running = Optional.empty();

    /** The first run that has ended its batch, with an overflow or a failure of a database. */
    private Optional<Breaker> aborted = Optional.empty();

    /** @param isDatabase whether the service of a name is a database machine */
    RequestTracker(WriteChecksum writes, OpenBreakers breakers, Predicate<String> isDatabase) {
        this.isDatabase = isDatabase;
        this.writes = writes;
        this.breakers = breakers;
    }

    void decline(Supplier<List<Breaker>> queries, Consumer<Breaker> onOverflow) {
        declinedQueries = queries;
        onQueryOverflow = onOverflow;
    }

    void observe(HandlerObserver newObserver) {
        observer = newObserver;
    }

    HandlerObserver observer() {
        return observer;
    }

    /** Runs the code of a service outside a command. */
    <T> T observed(Supplier<String> description, Supplier<T> code) {
        enter(Optional.empty(), description);
        try {
            return code.get();
        } finally {
            leave();
        }
    }

    private void enter(Optional<Breaker> run, Supplier<String> description) {
        running = run;
        observer.entered(run, description);
    }

    /** No code of a service runs any more. */
    void leave() {
        running = Optional.empty();
        cause = Optional.empty();
        observer.left();
    }

    /** The running code has failed in a way that other replicas may not share. Little of the stack may be left. */
    void failedLocally(Error error) {
        if (error instanceof OutOfMemoryError) {
            observer.exhaustedHeap();
        } else if ((error instanceof StackOverflowError || isFailedRequest(error)) && aborted.isEmpty()) {
            aborted = running;
        }
    }

    /** The error with which a batch ends after an overflow. It names the handler, if a breaker can cover the code that has failed. */
    StackOverflowError blame(StackOverflowError error) {
        leave();
        return aborted.isPresent() ? new HandlerOverflowError(aborted.get(), error) : error;
    }

    /** As for an overflow, for the failure of a database. */
    MachineFailure blame(MachineFailure failure) {
        return aborted.map(failure::votingFor).orElse(failure);
    }

    private static boolean isFailedRequest(Throwable thrown) {
        return thrown instanceof MachineFailure failure && failure.call() == MachineFailure.Call.REQUEST;
    }

    /**
     * Declines the running query or guard if it has overflowed the stack outside a batch, or if its database has failed there. It has
     * changed nothing, so the state is intact. All queries of a database share one handler, so its later ones still run.
     */
    boolean declinesAfter(Throwable thrown) {
        if (batch == 0 && isFailedRequest(thrown)) {
            return true;
        }
        Optional<Breaker> query = running.filter(run -> batch == 0 && ServiceFailure.isStackOverflow(thrown));
        query.ifPresent(run -> {
            leave();
            onQueryOverflow.accept(run);
        });
        return query.isPresent();
    }

    /** Drops the writes since the last batch. A restored replica has not made them. */
    void beginBatch(long sequence) {
        batch = sequence;
        writes.take();
        checksums.clear();
        request = LIBRARY;
    }

    void endBatch() {
        batch = 0;
    }

    /** A handler begins. A forwarded request, such as one with a request id, replaces the name of the one that carries it. */
    void begin(String service, String name, Ordered command) {
        request = name;
        setCause(Optional.of(command.payload()));
        admit(service, name, Optional.of(command.client()), () -> name + " (" + describe(command) + ")");
    }

    /** A service learns that time has advanced. Each of its timers is {@linkplain #admit admitted} by itself. */
    void beginDueWork(String service, Ordered reading) {
        String name = "the timers, expiries and migrations of the service " + service;
        request = name;
        enter(Optional.empty(), () -> name + " (" + describe(reading) + ")");
    }

    /** The handler of a query begins, within a batch or between two. */
    void beginQuery(String service, String name, ClientId reader, ByteString query) {
        request = name;
        setCause(batch == 0 ? Optional.empty() : Optional.of(query));
        admit(service, name, Optional.of(reader), () -> name + " (a query of " + reader + ")");
    }

    /** Sets the bytes that tell the next runs from others of the same client. A client can only confuse its own requests. */
    void setCause(Optional<ByteString> bytes) {
        cause = bytes.map(content -> {
            crc.reset();
            crc.update(content.asReadOnlyByteBuffer());
            return crc.getValue();
        });
    }

    /**
     * A handler is about to run. The executor's own handlers have no breaker, because one of them lifts the others.
     *
     * @throws RefusedException if a circuit breaker is open for it, or if this replica declines it outside a batch
     */
    void admit(String service, String handler, Optional<ClientId> client, Supplier<String> description) {
        Breaker run = new Breaker(batch, service, handler, client, client.isPresent() ? cause : Optional.empty());
        Optional<Breaker> open = breakers.covering(run);
        if (open.isPresent()) {
            throw new RefusedException(
                    CoreStatus.CIRCUIT_BREAKER_OPEN,
                    CoreReason.BREAKER_OPEN.with(handler, service, open.get().batch()));
        } else if (batch == 0 && isDeclined(run)) {
            throw new RefusedException(CoreStatus.CIRCUIT_BREAKER_OPEN, CoreReason.QUERY_DECLINED.with());
        }
        Breaker next = batch == 0 ? run : breakers.escalated(run, isDatabase);
        enter(service.equals(CoreState.NAME) ? Optional.empty() : Optional.of(next), description);
    }

    /** A query or a guard is declined for all clients, or each new key could restart the replica. Followers of events then poll. */
    private boolean isDeclined(Breaker run) {
        for (Breaker hung : declinedQueries.get()) {
            if (hung.forAllClients().equals(run.forAllClients())) {
                return true;
            }
        }
        return false;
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
        leave();
    }

    /** See {@link BatchOutcome#checksums}. */
    ImmutableMap<String, Long> checksums() {
        return ImmutableMap.copyOf(checksums);
    }
}
