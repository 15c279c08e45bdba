package org.kingcobra.bft.testing;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;

/**
 * Simulates the users of a service on which the service under test depends, such as sensors or arbiters. A property-based
 * test generates only the requests of the service under test, so its listeners would otherwise never run. Pass an
 * instance to {@code ServiceSim.with}. The fusion module provides {@code SimulatedSensors}, and the court provides
 * {@code SimulatedArbiters}.
 *
 * <p>An implementation must be immutable, and therefore thread-safe. It must decide from its {@link Turn} alone, or failures cannot be shrunk and
 * replayed.
 */
@API(status = API.Status.STABLE)
public interface SimulatedParticipants {
    /** The state of the simulated group, and a source of randomness. Use it only inside {@link #act}. */
    interface Turn {
        /**
         * Runs a query on the current state, which does not yet reflect the commands of this turn.
         *
         * @param <R> the type of the answer
         * @param query a query that one of the mounted services handles
         * @return the result or the refusal
         */
        <R> Answer<R> ask(Query<R> query);

        /**
         * Returns the current agreed time.
         *
         * @return the time that the services see
         */
        Instant now();

        /**
         * Generates a random integer.
         *
         * @param bound the exclusive upper bound, which must be positive
         * @return a number from 0 to {@code bound - 1}
         */
        int below(int bound);

        /**
         * Sends a command after this turn. In a simulated group, it may arrive late or not at all.
         *
         * @param sender a simulated client, the operator, or the key of one of the {@link #keyNames}. The simulator
         *     cannot sign with any other key, and drops the command
         * @param command a command that one of the mounted services handles
         */
        void send(ClientId sender, Command<?> command);
    }

    /**
     * Returns the services that these participants use.
     *
     * @return the mounts that the test adds to its group, unless it has mounted a service with the same tag itself
     */
    List<Mount> mounts();

    /**
     * Returns the names of the keys that these participants need, beside those of the test's clients.
     *
     * @return names such as {@code arbiter 0}, from which {@link ServiceHarness#identity} derives the keys
     */
    default List<String> keyNames() {
        return List.of();
    }

    /**
     * Takes one turn. The simulator calls this method at random points between the clients' requests.
     *
     * @param turn the group's state, and the means to send commands
     * @return when the participants want to continue, or empty if they do not. The simulator may then give them another
     *     turn with the same random numbers, so that a situation such as a heat wave can last for several turns. In a
     *     simulated group, all turns have the same random numbers
     */
    Optional<Instant> act(Turn turn);

    /**
     * Ends the work that would wait for these participants for ever, such as an open dispute. The simulator calls this
     * method after the clients have finished, before each step to the next timer. By default it does nothing.
     *
     * @param turn the group's state, and the means to send commands. Send none if nothing waits, so that the run can end
     */
    default void finish(Turn turn) {}

    /**
     * Starts these participants in a group that runs in real time, after the set-up of a {@link ConsortiumSetup}. The simulator
     * never calls this method. By default the participants do nothing, and the test or benchmark uses their keys.
     *
     * @param clients the consortium's clients, which include one for each of the {@link #keyNames}
     * @return a handle that stops the participants
     */
    default Client.Subscription start(NamedClients clients) {
        return () -> {};
    }
}
