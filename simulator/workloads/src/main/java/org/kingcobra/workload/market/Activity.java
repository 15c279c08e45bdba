package org.kingcobra.workload.market;

import java.util.function.Supplier;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Role;

/** One kind of business that a {@link Participant} does. It forgets everything when the participant crashes. */
abstract class Activity {
    private static final int ATTEMPTS_MAX = 64;

    final Role role;
    final Client client;
    final RandomStream random;

    Activity(Role role, Client client, RandomStream random) {
        this.role = role;
        this.client = client;
        this.random = random;
    }

    /** Takes one step. */
    abstract void go();

    /** Sends a command whose answer does not matter. */
    final void send(Command<?> command) {
        role.expect(client.submit(command));
    }

    /** Sends a one-time setup command, and repeats it a few times while it is refused or unanswered. */
    final void once(String what, Supplier<Command<?>> command) {
        int asked = role.setupAttempts().merge(what, 1, Integer::sum);
        if (asked <= ATTEMPTS_MAX && Integer.bitCount(asked) == 1) {
            role.expect(client.submit(command.get())
                    .thenAccept(answer ->
                            role.setupAttempts().merge(what, answer.isDone() ? ATTEMPTS_MAX : 0, Integer::sum)));
        }
    }
}
