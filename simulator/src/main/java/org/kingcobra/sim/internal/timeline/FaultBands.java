package org.kingcobra.sim.internal.timeline;

import java.util.ArrayList;
import java.util.List;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.TimeSpan;
import org.kingcobra.sim.internal.timeline.FaultDescriptions.NodeNames;
import org.kingcobra.sim.internal.timeline.Timeline.Moment;
import org.kingcobra.sim.internal.timeline.Timeline.Moment.Kind;
import org.kingcobra.sim.scenario.Scenario;

/** The faults that affect each node at each moment, for the background of its column. */
final class FaultBands {
    private static final Fault.Cases<List<Integer>> AFFECTED = new AffectedNodes();

    private final Scenario scenario;
    private final long healedMicros;

    FaultBands(Scenario scenario, long healedMicros) {
        this.scenario = scenario;
        this.healedMicros = healedMicros;
    }

    /** A sentence for each fault that affects the node at this time. */
    List<String> at(int node, long atMicros) {
        List<String> faults = new ArrayList<>();
        for (Fault fault : scenario.plan().faults()) {
            List<Integer> nodes = fault instanceof Fault.ClientFault client
                    ? List.of(scenario.replicas() + client.client())
                    : fault.match(AFFECTED);
            if (nodes.contains(node) && during(fault).contains(atMicros)) {
                faults.add(FaultDescriptions.what(fault, scenario.replicas()));
            }
        }
        return faults;
    }

    /** A moment for the start of each lasting fault that begins during the run. */
    List<Moment> beginnings() {
        List<Moment> beginnings = new ArrayList<>();
        for (Fault fault : scenario.plan().faults()) {
            TimeSpan window = during(fault);
            if (window.fromMicros() > 0 && window.lengthMicros() > 0) {
                String until = window.untilMicros() == TimeSpan.EVER_MICROS
                        ? "from here on: "
                        : "until " + NodeNames.time(window.untilMicros()) + ": ";
                String what = until + FaultDescriptions.what(fault, scenario.replicas());
                beginnings.add(new Moment(window.fromMicros(), Violation.NOWHERE, Kind.FAULT, what));
            }
        }
        return beginnings;
    }

    boolean isByzantine(int node) {
        return scenario.plan().faults().stream()
                .anyMatch(fault -> (fault instanceof Fault.Byzantine byzantine && byzantine.replicaId() == node)
                        || (fault instanceof Fault.Twins twins && twins.replicaId() == node)
                        || (fault instanceof Fault.ClientFault client
                                && scenario.replicas() + client.client() == node));
    }

    private TimeSpan during(Fault fault) {
        TimeSpan window = fault.during();
        if (fault instanceof Fault.Byzantine || fault instanceof Fault.Twins || fault instanceof Fault.ClientFault) {
            return window;
        }
        long until = Math.min(window.untilMicros(), healedMicros);
        return new TimeSpan(Math.min(window.fromMicros(), until), until);
    }

    /** The nodes that a fault names. A fault of all links appears only in the head of the page. */
    private static final class AffectedNodes implements Fault.Cases<List<Integer>> {
        @Override
        public List<Integer> crash(Fault.Crash fault) {
            return List.of();
        }

        @Override
        public List<Integer> restart(Fault.Restart fault) {
            return List.of();
        }

        @Override
        public List<Integer> pause(Fault.Pause fault) {
            return List.of(fault.replicaId());
        }

        @Override
        public List<Integer> skew(Fault.Skew fault) {
            return List.of(fault.replicaId());
        }

        @Override
        public List<Integer> partition(Fault.Partition fault) {
            return fault.groups().stream().flatMap(List::stream).distinct().toList();
        }

        @Override
        public List<Integer> oneWay(Fault.OneWay fault) {
            return fault.receivers();
        }

        @Override
        public List<Integer> links(Fault.Links fault) {
            return List.of();
        }

        @Override
        public List<Integer> clog(Fault.Clog fault) {
            return List.of(fault.from(), fault.to());
        }

        @Override
        public List<Integer> disk(Fault.DiskFault fault) {
            return List.of(fault.replicaId());
        }

        @Override
        public List<Integer> byzantine(Fault.Byzantine fault) {
            return List.of(fault.replicaId());
        }

        @Override
        public List<Integer> twins(Fault.Twins fault) {
            return List.of(fault.replicaId());
        }

        @Override
        public List<Integer> client(Fault.ClientFault fault) {
            return List.of();
        }
    }
}
