package org.kingcobra.sim.internal.session;

import java.util.List;
import java.util.function.BiFunction;
import org.kingcobra.bft.Mount;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.event.Model.Order;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.random.RandomStream;

/**
 * The session of a workload that has one release, and whose clocks show virtual time.
 *
 * @param actors creates each client's {@link #actor}
 * @param checks creates the workload's {@link #invariants}
 * @param clockPeriodMicros see {@link Session#clockPeriodMicros}
 */
public record SimpleSession(
        List<Mount> mounts,
        BiFunction<Integer, RandomStream, Actor> actors,
        Model model,
        BiFunction<Violations, Order, List<Check>> checks,
        long clockPeriodMicros)
        implements Session {
    /** A session with manual clocks. */
    public SimpleSession(
            List<Mount> mounts,
            BiFunction<Integer, RandomStream, Actor> actors,
            Model model,
            BiFunction<Violations, Order, List<Check>> checks) {
        this(mounts, actors, model, checks, 0);
    }

    @Override
    public Actor actor(int client, RandomStream random) {
        return actors.apply(client, random);
    }

    @Override
    public void close() {
        model.close();
    }

    @Override
    public List<Check> invariants(Violations findings, Order order) {
        return checks.apply(findings, order);
    }
}
