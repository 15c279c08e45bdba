package org.kingcobra.sim.internal.timeline;

import static org.kingcobra.sim.check.InvariantId.SERVICE_NEVER_THROWS;

import com.google.common.collect.ImmutableList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.standalone.StandaloneWorkload;
import org.kingcobra.sim.internal.timeline.FaultDescriptions.NodeNames;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.sim.workload.Workloads;

/** The outcome of a run, in 5 to 15 lines and the details of a violation. */
public final class ReportText {
    /** The most lines for faults. The last one counts those that are left out. */
    static final int FAULT_LINES = 4;
    /** The most lines for violations. The last one counts those that are left out. */
    static final int VIOLATION_LINES = 3;

    private final SimReport report;
    private final ImmutableList.Builder<String> lines = ImmutableList.builder();

    private ReportText(SimReport report) {
        this.report = report;
    }

    /** The whole report. Its last line says how to replay the run. */
    public static List<String> lines(SimReport report) {
        ImmutableList.Builder<String> lines = ImmutableList.builder();
        if (!report.isClean()) {
            lines.add(headline(report));
        }
        return lines.addAll(summary(report))
                .add("trace: " + report.trace())
                .add("replay: " + replay(report.scenario()))
                .build();
    }

    private static String replay(Scenario scenario) {
        return Workloads.isKnown(scenario.workload()) || StandaloneWorkload.ALL.containsKey(scenario.workload())
                ? "kingcobra sim replay '" + scenario + "'"
                : "@SimTest(replay = \"" + scenario + "\")";
    }

    /** The violation, its group and its faults; at most 11 lines beside details. */
    public static List<String> summary(SimReport report) {
        return new ReportText(report).write();
    }

    /** The first violated invariant, with its name and statement. */
    public static String headline(SimReport report) {
        Violation first = report.violations().get(0);
        return "violates " + first.invariant() + ": " + first.invariant().statement();
    }

    /** One violation, with names for its node and time. */
    public static String line(Violation violation, int replicas) {
        return violation.invariant() + " at " + NodeNames.time(violation.atMicros()) + ", "
                + where(violation, replicas);
    }

    /** A violation's node, sequence and text, without its time. */
    static String where(Violation violation, int replicas) {
        String sequence = violation.sequence() == 0 ? "" : ", sequence " + violation.sequence();
        return NodeNames.node(violation.node(), replicas) + sequence + ": " + violation.what();
    }

    private List<String> write() {
        Scenario scenario = report.scenario();
        violations(scenario.replicas());
        Optional<StandaloneWorkload> standalone = StandaloneWorkload.named(scenario.workload());
        if (standalone.isPresent()) {
            if (!scenario.plan().faults().isEmpty()) {
                faults();
            }
            return lines.add("ran: " + report.events() + " " + standalone.get().unit() + " of workload "
                            + scenario.workload() + ", which draws its own group and faults")
                    .build();
        }
        GroupSize size = scenario.firstSize();
        int clients = scenario.load().clients();
        lines.add("group: " + size.n() + " replicas of which " + size.f()
                + (scenario.beyondBudget() ? " may be faulty, and more are let be, " : " may be faulty, ") + clients
                + (clients == 1 ? " client" : " clients") + ", workload " + scenario.workload() + ", window "
                + scenario.settings().window() + ", checkpoint interval "
                + scenario.settings().checkpointInterval()
                + NodeNames.deployment(scenario.deployment()));
        faults();
        lines.add(
                "ran: " + NodeNames.time(report.virtualMicros()) + " of virtual time, " + report.events() + " events");
        lines.add("reached: " + marks());
        return lines.build();
    }

    /** Every fault of a plan, in order of time. */
    static List<String> faults(SimReport report) {
        Scenario scenario = report.scenario();
        return scenario.plan().faults().stream()
                .sorted(Comparator.comparingLong(fault -> fault.during().fromMicros()))
                .map(fault -> FaultDescriptions.of(fault, scenario.replicas()))
                .toList();
    }

    /** Lists the earliest violation of each invariant first, because later ones add little. */
    private void violations(int replicas) {
        if (!report.isClean() && !report.violations().get(0).details().isEmpty()) {
            explained(replicas);
            return;
        }
        List<Violation> all = new ArrayList<>();
        List<Violation> further = new ArrayList<>();
        Set<InvariantId> listed = new HashSet<>();
        report.violations().forEach(violation -> (listed.add(violation.invariant()) ? all : further).add(violation));
        all.addAll(further);
        if (all.isEmpty()) {
            lines.add("no violation");
        }
        lines.addAll(shortened(
                all.stream().map(violation -> line(violation, replicas)).toList(), VIOLATION_LINES));
    }

    /** The first violation with its details, and any exception. The others most often follow from it. */
    private void explained(int replicas) {
        Violation first = report.violations().get(0);
        Set<InvariantId> further = new LinkedHashSet<>();
        for (Violation violation : report.violations()) {
            boolean isNew = further.add(violation.invariant());
            if (isNew
                    && (violation.equals(first)
                            || (violation.invariant() == SERVICE_NEVER_THROWS
                                    && !violation.details().isEmpty()))) {
                lines.add(line(violation, replicas)).addAll(violation.details());
            }
        }
        further.remove(first.invariant());
        if (!further.isEmpty()) {
            lines.add("then violated: "
                    + further.stream().map(InvariantId::toString).collect(Collectors.joining(", ")));
        }
    }

    private void faults() {
        List<String> all = faults(report);
        lines.add(all.isEmpty() ? "faults: none" : "faults:");
        lines.addAll(shortened(all.stream().map(fault -> "  " + fault).toList(), FAULT_LINES));
    }

    private static List<String> shortened(List<String> all, int most) {
        return all.size() <= most
                ? all
                : ImmutableList.<String>builder()
                        .addAll(all.subList(0, most - 1))
                        .add("  and " + (all.size() - most + 1) + " more")
                        .build();
    }

    private String marks() {
        String marks = report.marks().counts().keySet().stream()
                .map((Mark mark) -> NodeNames.words(mark))
                .collect(Collectors.joining(", "));
        return marks.isEmpty() ? "nothing" : marks;
    }
}
