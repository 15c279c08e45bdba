package org.kingcobra.sim;

import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.sim.Scenario.Deployment;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultPlan;
import org.kingcobra.sim.fault.TimeSpan;
import org.kingcobra.sim.kernel.SimNetwork.LinkPolicy;

/** A run is calm while its links are timely and no replica is faulty. Clients may do anything meanwhile. */
final class Calm {
    /** That of production. */
    private static final long LEADER_TIMEOUT_MICROS = 1_000_000;

    private static final int ENVELOPES_PER_TIMEOUT = 16;

    private Calm() {}

    /** The scenario without the faults of replicas and links, with the timeouts of production, and with eager clients. */
    static Scenario of(Scenario drawn) {
        List<Fault> faults = new ArrayList<>(drawn.plan().faults());
        faults.removeIf(fault -> !(fault instanceof Fault.ClientFault));
        faults.add(0, new Fault.Links(TimeSpan.ever(), LinkPolicy.CALM));
        long timeout = LEADER_TIMEOUT_MICROS;
        OrderSettings settings = drawn.settings().withTimersMicros(timeout, timeout / 2, 5 * timeout);
        ClientLoad load = drawn.load();
        Deployment deployment = drawn.deployment();
        return new Scenario(
                drawn.replicas(),
                drawn.seed(),
                drawn.workload(),
                settings,
                new ClientLoad(
                        load.clients(),
                        load.operationsPerClient(),
                        load.operationsPerEnvelope(),
                        timeout / ENVELOPES_PER_TIMEOUT,
                        load.instances()),
                drawn.healAtMicros(),
                false,
                new FaultPlan(faults),
                Deployment.PLAIN.with(deployment.durability()).withClockMicros(deployment.clockMicros()));
    }
}
