package org.kingcobra.bench.features;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.events.EventPosition;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;
import org.kingcobra.fusion.service.FusionStatus;

/**
 * Carries the requests of a job to the group, and waits for the answers. Many threads call it at once. It hands what it
 * starts to {@link Site#own}. {@link Job} lists a door only for the jobs whose methods it has.
 */
public interface Door {
    /** The client that signs. */
    ClientId caller();

    /** Throws unless the request has succeeded. */
    <R> R call(Request<R> request);

    /** Sends a command, and throws unless its answer is a receipt. */
    default void receipt(Command<?> command) {
        throw new UnsupportedOperationException("this door has no receipts");
    }

    /** Returns when it has read this number of {@link Chores.Tick} events after the position. */
    default void follow(EventPosition after, int count) throws InterruptedException {
        throw new UnsupportedOperationException("this door follows no events");
    }

    /** Connects the sensors of these channels. The result sends one whole round, and waits until the group has it. */
    default Consumer<SubmitValues> sensors(List<String> channels) throws IOException {
        return round -> Site.expect(Set.of(FusionStatus.ACCEPTED), Set.copyOf(call(round)), "the readings' outcomes");
    }
}
