package org.kingcobra.sim.service;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;

/**
 * A read-only view of all services in a simulation test, between two commands. The checks of {@link ServiceSim} use it
 * to inspect the state, and must not modify anything.
 *
 * <p>A view is not thread-safe. Use it only inside the check that receives it.
 */
@API(status = API.Status.STABLE)
public interface ServiceView {
    /**
     * Returns a service, so that a check can inspect its state directly.
     *
     * @param <T> the type of the service
     * @param type the class that implements the service
     * @return the instance, which the check must not modify
     * @throws IllegalStateException if no such service is mounted
     */
    <T> T service(Class<T> type);

    /**
     * Runs a query on behalf of {@link ClientId#AUTHORITY}, which belongs to no party.
     *
     * @param <R> the type of the answer
     * @param query a query that one of the mounted services handles
     * @return the service's answer in the state of this view
     * @throws org.kingcobra.bft.RefusedException if the service refuses the query
     */
    default <R> R ask(Query<R> query) {
        return askAs(ClientId.AUTHORITY, query).orThrow();
    }

    /**
     * Runs a query on behalf of a specific client, for example to check access control.
     *
     * @param <R> the type of the answer
     * @param reader the client that the service sees as the sender
     * @param query a query that one of the mounted services handles
     * @return the result or the refusal that this client would receive
     */
    <R> Answer<R> askAs(ClientId reader, Query<R> query);

    /**
     * Returns the events that services have published up to the state of this view. A check can compare the reaction of
     * a listener with these, for example with the verdicts of the court.
     *
     * @param <E> the type of the events
     * @param type the class of an event; for a sealed interface, one of its records
     * @return the events of all subjects, oldest first, as a client that may read them all would receive them
     * @throws IllegalArgumentException if no mounted service declares such an event, or different events have its name
     */
    <E> List<E> events(Class<E> type);

    /**
     * Asks the guard of an event whether a client may receive it, so that a check can verify access control.
     *
     * @param reader the subscriber
     * @param type the class of an event, as for {@link #events}
     * @param subject the event's subject (routing key), or the empty string if it has none
     * @return whether a replica in the state of this view would send such an event to that client
     * @throws IllegalArgumentException if no mounted service declares such an event, or different events have its name
     */
    boolean mayReceive(ClientId reader, Class<?> type, String subject);

    /**
     * Returns the organization (party) to which a client belongs.
     *
     * @param client the public key of a simulated client or of the operator
     * @return the party's name, or empty in a group without parties
     */
    Optional<String> partyOf(ClientId client);

    /**
     * Returns the clients of the current run. A Byzantine client may also send commands with keys that are not listed.
     *
     * @return their public keys, excluding the {@linkplain ServiceSim#operator operator} that sends the setup
     */
    List<ClientId> clients();

    /**
     * Returns the current agreed time, which is the time that services see.
     *
     * @return the agreed time, which starts at {@link Instant#EPOCH}
     */
    default Instant now() {
        return Instant.EPOCH.plus(nowMicros(), ChronoUnit.MICROS);
    }

    /**
     * Returns for how long the group has run since a moment. Use it to check a period in which somebody must act, because
     * nobody can act during an outage.
     *
     * @param start an agreed time, such as one from an event or from the service's state
     * @return the agreed time from {@code start} to {@link #now}, without outages; negative for a future start
     */
    Duration runningTimeSince(Instant start);

    /**
     * Returns the time that the services see.
     *
     * @return the agreed time in microseconds, which starts at 0 in each run
     */
    @API(status = API.Status.INTERNAL)
    long nowMicros();
}
