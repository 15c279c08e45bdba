package org.kingcobra.court.client;

import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bft.Client;

/** Runs arbiters in the background of a harness, with a retry timer that only the test advances. */
public final class ManualRetries {
    private final List<Runnable> pending = new ArrayList<>();

    public Client.Subscription start(Arbiter arbiter) {
        return arbiter.start(pending::add);
    }

    /** Runs the pending retries, and returns whether there were any. */
    public boolean fire() {
        List<Runnable> due = List.copyOf(pending);
        pending.clear();
        due.forEach(Runnable::run);
        return !due.isEmpty();
    }
}
