package org.kingcobra.sim.internal.workload;

import java.util.List;
import org.kingcobra.bft.Mount;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.event.Violations;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.SimpleSession;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.workload.Workload;

/** The base of the workloads that have one service, and no state beside that of their model. */
abstract class SingleServiceWorkload implements Workload {
    private final String name;
    private final int weight;

    SingleServiceWorkload(String name, int weight) {
        this.name = name;
        this.weight = weight;
    }

    abstract Mount mount();

    abstract Actor actor(int client, Size size, RandomStream random);

    /** A new model, in the first state of the service. */
    abstract Model model();

    List<Check> invariants(Violations findings, Model.Order order) {
        return List.of();
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final int lots() {
        return weight;
    }

    @Override
    public final Session begin(Setting setting) {
        return new SimpleSession(
                List.of(mount()),
                (client, random) -> actor(client, setting.size(), random),
                model(),
                this::invariants,
                setting.clockMicros());
    }
}
