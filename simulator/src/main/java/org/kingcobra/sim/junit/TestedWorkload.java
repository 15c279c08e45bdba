package org.kingcobra.sim.junit;

import com.google.common.collect.ImmutableList;
import java.util.List;
import org.kingcobra.bft.Mount;
import org.kingcobra.sim.check.Check;
import org.kingcobra.sim.check.Model;
import org.kingcobra.sim.check.Order;
import org.kingcobra.sim.check.StateComparison;
import org.kingcobra.sim.check.Violations;
import org.kingcobra.sim.kernel.RandomStream;
import org.kingcobra.sim.workload.Actor;
import org.kingcobra.sim.workload.Session;
import org.kingcobra.sim.workload.Setting;
import org.kingcobra.sim.workload.Size;
import org.kingcobra.sim.workload.Workload;

/**
 * A test's workload, with what is looked at in tests alone.
 *
 * @param copies the same with other classes, for the replicas in turn; none if they share those of the test
 * @param comparedEvery so many sequences the states of replicas are compared
 */
record TestedWorkload(Workload own, List<Workload> copies, int comparedEvery) implements Workload {
    TestedWorkload {
        copies = ImmutableList.copyOf(copies);
    }

    @Override
    public String name() {
        return own.name();
    }

    @Override
    public Size size() {
        return own.size();
    }

    @Override
    public boolean needsTime() {
        return own.needsTime();
    }

    @Override
    public Workload sized(Size size) {
        List<Workload> sized =
                copies.stream().map(workload -> workload.sized(size)).toList();
        return new TestedWorkload(own.sized(size), sized, comparedEvery);
    }

    @Override
    public Session begin(Setting setting) {
        Session session = own.begin(setting);
        List<Session> others = copies.isEmpty()
                ? List.of(session)
                : copies.stream().map(workload -> workload.begin(setting)).toList();
        return new Session() {
            private int incarnations;

            @Override
            public List<Mount> mounts() {
                return others.get(incarnations++ % others.size()).mounts();
            }

            @Override
            public Actor actor(int client, RandomStream random) {
                return session.actor(client, random);
            }

            @Override
            public long epochMicros(long passedMicros) {
                return session.epochMicros(passedMicros);
            }

            @Override
            public Model model() {
                return session.model();
            }

            @Override
            public List<Check> invariants(Violations findings, Order order) {
                return ImmutableList.<Check>builder()
                        .add(new StateComparison(comparedEvery, findings))
                        .addAll(session.invariants(findings, order))
                        .build();
            }
        };
    }
}
