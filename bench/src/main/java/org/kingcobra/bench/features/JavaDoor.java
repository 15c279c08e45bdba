package org.kingcobra.bench.features;

import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.events.EventFollower;
import org.kingcobra.bft.events.EventPosition;
import org.kingcobra.bft.model.ClientId;

/** The Java client, which all threads share. */
final class JavaDoor implements Door {
    private final Client client;

    JavaDoor(Site site) {
        client = site.caller();
    }

    @Override
    public ClientId caller() {
        return client.id();
    }

    @Override
    public <R> R call(Request<R> request) {
        return client.call(request);
    }

    @Override
    public void receipt(Command<?> command) {
        var _ = client.receipt(command).answer().orThrow();
    }

    @Override
    public void follow(EventPosition after, int count) throws InterruptedException {
        try (EventFollower<Chores.Tick> follower = EventFollower.of(client, Chores.NAME, Chores.Tick.class)) {
            follower.seek(after);
            int read = 0;
            while (read < count) {
                read += follower.next().events().size();
            }
        }
    }
}
