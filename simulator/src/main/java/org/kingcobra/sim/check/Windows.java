package org.kingcobra.sim.check;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.kingcobra.bft.HostStatus;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.execution.Envelope;
import org.kingcobra.bft.model.ClientId;

/**
 * The rules of operation numbers (docs/PROTOCOL.md, rule 16), written a second time and as plainly as they read: one
 * entry an operation, nothing ever forgotten. Who has a place is known, since that decides which numbers have expired.
 */
final class Windows {
    /**
     * An operation that took its number, for ever.
     *
     * @param place among all operations
     */
    record Taken(RequestedOperation operation, Reply reply, long sequence, long place) {}

    private static final class Window {
        private long floor = 1;
        private long highest;
    }

    private final int places;
    private final Predicate<ClientId> keepsPlace;
    /** Silent for longest first. */
    private final LinkedHashMap<ClientId, Window> clients = new LinkedHashMap<>();

    private final Map<ClientId, Window> replicas = new HashMap<>(); // never iterated
    private final Map<OperationId, Taken> taken = new HashMap<>(); // never iterated
    private long highestForgotten;
    private long takenCount;

    /** @param places for clients beside the replicas */
    Windows(int places, Predicate<ClientId> keepsPlace) {
        this.keepsPlace = keepsPlace;
        this.places = places;
    }

    void open(Envelope envelope, boolean isReplica) {
        Window window = isReplica
                ? replicas.computeIfAbsent(envelope.client(), unused -> new Window())
                : place(envelope.client());
        window.floor = Math.max(window.floor, envelope.floor());
    }

    /** The client's place, or that of the client which was silent for longest; no number that this one may have used counts again. */
    private Window place(ClientId client) {
        Window window = clients.remove(client);
        if (window == null) {
            window = new Window();
            window.floor = highestForgotten + 1;
            if (clients.size() == places) {
                Window silent = requireNonNull(clients.remove(clients.keySet().stream()
                        .filter(keepsPlace.negate())
                        .findFirst()
                        .orElseThrow()));
                highestForgotten = Math.max(highestForgotten, Math.max(silent.highest, silent.floor - 1));
            }
        }
        clients.put(client, window);
        return window;
    }

    private Window of(ClientId client) {
        return requireNonNull(replicas.getOrDefault(client, clients.get(client)));
    }

    /** What the number alone decides; empty if the operation is to be executed. */
    Optional<Reply> answer(Envelope envelope, int index) {
        long number = envelope.firstOperation() + index;
        if (number < of(envelope.client()).floor) {
            return Optional.of(Reply.refused(HostStatus.EXPIRED));
        }
        return taken(envelope.client(), number)
                .map(earlier -> earlier.operation().equals(envelope.operations().get(index))
                        ? earlier.reply()
                        : Reply.refused(HostStatus.CONFLICT));
    }

    /** Whether no operation of the client with a higher number was executed. */
    boolean isLatest(Envelope envelope, int index) {
        return envelope.firstOperation() + index > of(envelope.client()).highest;
    }

    void take(Envelope envelope, int index, Reply reply, long sequence) {
        Window window = of(envelope.client());
        long number = envelope.firstOperation() + index;
        window.highest = Math.max(window.highest, number);
        taken.put(
                new OperationId(envelope.client(), number),
                new Taken(envelope.operations().get(index), reply, sequence, takenCount++));
    }

    Optional<Taken> taken(ClientId client, long number) {
        return Optional.ofNullable(taken.get(new OperationId(client, number)));
    }
}
