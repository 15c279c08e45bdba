package org.kingcobra.sim.internal.script;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultPlan;
import org.kingcobra.sim.fault.LinkPolicy;
import org.kingcobra.sim.fault.TimeSpan;
import org.kingcobra.sim.internal.check.FaultFreePeriod;
import org.kingcobra.sim.internal.group.CostModel;
import org.kingcobra.sim.scenario.ClientLoad;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.scenario.Scenario.Deployment;
import org.kingcobra.sim.workload.Workload;

/** A run is fault-free while its links are timely and no replica is faulty. Clients may do anything meanwhile. */
public final class FaultFreeRuns {
    /** The leader timeout of production. */
    private static final long LEADER_TIMEOUT_MICROS = 1_000_000;

    private static final int ENVELOPES_PER_TIMEOUT = 16;

    /** An exponential delay exceeds this multiple of its mean once in 160,000 times. */
    private static final int MEANS = 12;

    private FaultFreeRuns() {}

    /** The time until the first fault. An operator or a runaway handler restarts replicas, and empty folders start at different times, so those runs have none. */
    static FaultFreePeriod period(Scenario scenario, Workload workload, LongSupplier transitMicros) {
        if (scenario.deployment().reconfigures()
                || scenario.deployment().hasEmptyFolders()
                || workload.isUpgraded()
                || workload.switchesRelease()
                || workload.hasCustomers()
                || workload.hasRunawayHandlers()) {
            return FaultFreePeriod.NONE;
        }
        long untilMicros = Long.MAX_VALUE;
        LinkPolicy worst = LinkPolicy.RELIABLE;
        for (Fault fault : scenario.plan().faults()) {
            if (fault instanceof Fault.Byzantine || fault instanceof Fault.Twins) {
                return FaultFreePeriod.NONE;
            } else if (fault instanceof Fault.Links links && isTimely(links)) {
                worst = worst.and(links.policy());
            } else if (!(fault instanceof Fault.ClientFault)) {
                untilMicros = Math.min(untilMicros, fault.during().fromMicros());
            }
        }
        return new FaultFreePeriod(
                untilMicros,
                worst.delayLeastMicros() + MEANS * worst.delayMeanMicros(),
                CostModel.STEP_NANOS,
                transitMicros);
    }

    /** A burst of delays is a fault, and the normal delays of a run are none. */
    private static boolean isTimely(Fault.Links links) {
        return links.during().fromMicros() == 0
                && links.policy().lossPpm() == 0
                && links.policy().corruptionPpm() == 0;
    }

    /** The scenario without the faults of replicas and links, with the timeouts of production, and with eager clients. */
    public static Scenario of(Scenario generated) {
        List<Fault> faults = new ArrayList<>(generated.plan().faults());
        faults.removeIf(fault -> !(fault instanceof Fault.ClientFault));
        faults.add(0, new Fault.Links(TimeSpan.ever(), LinkPolicy.RELIABLE));
        long timeout = LEADER_TIMEOUT_MICROS;
        OrderSettings settings = generated
                .settings()
                .withTimersMicros(timeout, timeout / 2, 5 * timeout)
                .withTermMicros(Math.max(2 * timeout, generated.settings().termMicros()));
        ClientLoad load = generated.load();
        Deployment deployment = generated.deployment();
        return generated
                .with(settings)
                .with(new ClientLoad(
                        load.clients(),
                        load.operationsPerClient(),
                        load.operationsPerEnvelope(),
                        timeout / ENVELOPES_PER_TIMEOUT,
                        load.instances()))
                .with(new FaultPlan(faults))
                .with(Deployment.PLAIN
                        .with(deployment.durability())
                        .withClockMicros(deployment.clockMicros())
                        .in(deployment.geography()));
    }
}
