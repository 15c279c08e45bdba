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
record FaultBands(Scenario scenario, long healedMicros) {
    /** A sentence for each fault that affects the node at this time. */
    List<String> at(int node, long atMicros) {
        List<String> faults = new ArrayList<>();
        for (Fault fault : scenario.plan().faults()) {
            if (affected(fault).contains(node) && during(fault).contains(atMicros)) {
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
                .anyMatch(fault -> isMisbehavior(fault) && affected(fault).contains(node));
    }

    private TimeSpan during(Fault fault) {
        TimeSpan window = fault.during();
        if (isMisbehavior(fault)) {
            return window;
        }
        long until = Math.min(window.untilMicros(), healedMicros);
        return new TimeSpan(Math.min(window.fromMicros(), until), until);
    }

    /** A fault of all links appears only in the head of the page. */
    private List<Integer> affected(Fault fault) {
        if (fault instanceof Fault.ClientFault client) {
            return List.of(scenario.replicas() + client.client());
        }
        return fault instanceof Fault.OneWay oneWay ? oneWay.receivers() : fault.nodes();
    }

    private static boolean isMisbehavior(Fault fault) {
        return fault instanceof Fault.Byzantine || fault instanceof Fault.Twins || fault instanceof Fault.ClientFault;
    }
}
