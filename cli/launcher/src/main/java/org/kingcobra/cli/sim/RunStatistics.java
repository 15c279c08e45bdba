package org.kingcobra.cli.sim;

import com.google.common.collect.EnumMultiset;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Status;
import org.kingcobra.bft.Statuses;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.internal.model.CoreRefusal;
import org.kingcobra.sim.internal.standalone.StandaloneWorkload;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;

/** The statistics of many runs. It is safe to use from any thread. */
final class RunStatistics {
    private static final double MICROS_PER_HOUR = 3_600_000_000.0;

    private final EnumMap<FaultKind, Long> faults = new EnumMap<>(FaultKind.class);
    private final Multiset<Behavior> behaviors = EnumMultiset.create(Behavior.class);
    private final Multiset<Mark> marks = EnumMultiset.create(Mark.class);
    private final Multiset<Long> faultsBySchedule = TreeMultiset.create();
    private final Multiset<Long> timeoutsToEnd = TreeMultiset.create();
    private final TreeMap<Long, SimReport> violating = new TreeMap<>();
    private final Set<String> refusals = new TreeSet<>();
    private final Multiset<String> standaloneSchedules = TreeMultiset.create();
    private final Map<String, Long> standaloneEvents = new TreeMap<>();
    private long schedules;
    private long virtualMicros;
    private long events;
    private long withByzantine;
    private long pipelined;

    synchronized void add(long number, SimReport report) {
        refusals.addAll(report.marks().refusals());
        if (!report.isClean()) {
            violating.put(number, report);
        }
        marks.addAll(report.marks().counts().keySet());
        report.faults().forEach((kind, count) -> faults.merge(kind, count, Math::addExact));
        behaviors.addAll(report.behaviors().keySet());
        String workload = report.scenario().workload();
        if (StandaloneWorkload.ALL.containsKey(workload)) {
            standaloneSchedules.add(workload);
            standaloneEvents.merge(workload, report.events(), Math::addExact);
        } else {
            addOrdinary(report);
        }
    }

    /** All shares and medians are of these schedules, which are not of a standalone workload. */
    private void addOrdinary(SimReport report) {
        schedules++;
        virtualMicros += report.virtualMicros();
        events += report.events();
        Scenario scenario = report.scenario();
        long happened =
                report.faults().values().stream().mapToLong(Long::longValue).sum();
        faultsBySchedule.add(happened);
        long healing = report.virtualMicros() - scenario.healAtMicros();
        timeoutsToEnd.add(healing / scenario.settings().leaderTimeoutMicros());
        withByzantine += byzantine(scenario) >= scenario.firstSize().f() ? 1 : 0;
        pipelined += scenario.settings().window() > 1 ? 1 : 0;
    }

    private static int byzantine(Scenario scenario) {
        TreeSet<Integer> replicaIds = new TreeSet<>();
        for (Fault fault : scenario.plan().faults()) {
            if (fault instanceof Fault.Byzantine byzantine) {
                replicaIds.add(byzantine.replicaId());
            } else if (fault instanceof Fault.Twins twins) {
                replicaIds.add(twins.replicaId());
            }
        }
        return replicaIds.size();
    }

    synchronized long schedules() {
        return schedules + standaloneSchedules.size();
    }

    /** By number of the schedule. */
    synchronized SortedMap<Long, SimReport> violating() {
        return ImmutableSortedMap.copyOfSorted(violating);
    }

    /** The value that this percentage of the schedules does not exceed. */
    private static long reachedBy(Multiset<Long> ascending, int percent) {
        long rank = ((long) ascending.size() * percent - 1) / 100;
        return ascending.stream().skip(rank).findFirst().orElseThrow();
    }

    /** One line for each statistic. */
    synchronized String text(long nanos) {
        double seconds = Math.max(1, nanos) / (double) TimeUnit.SECONDS.toNanos(1);
        StringBuilder text = new StringBuilder();
        line(text, "schedules", Long.toString(schedules()));
        line(text, "schedules/s", String.format(Locale.ROOT, "%.1f", schedules() / seconds));
        StandaloneWorkload.ALL.forEach((name, workload) -> line(
                text,
                "schedules of workload " + name,
                standaloneSchedules.count(name) + ", with " + standaloneEvents.getOrDefault(name, 0L) + " "
                        + workload.unit()));
        for (FaultKind kind : FaultKind.values()) {
            line(text, "faults " + kind, Long.toString(faults.getOrDefault(kind, 0L)));
        }
        for (Behavior behavior : Behavior.values()) {
            line(text, "misbehaved " + behavior, behaviors.count(behavior) + " schedules");
        }
        for (Mark mark : Mark.values()) {
            line(text, "reached " + mark, marks.count(mark) + " schedules");
        }
        if (schedules > 0) {
            describeOrdinary(text, seconds);
        }
        line(
                text,
                "refusals of core commands that never fired",
                neverFired(Stream.of(CoreRefusal.values()).map(CoreRefusal::name)));
        line(text, "statuses that never fired", neverFired(statuses()));
        return text.toString();
    }

    private void describeOrdinary(StringBuilder text, double seconds) {
        line(text, "virtual hours per second", hours(virtualMicros / seconds));
        line(text, "virtual hours", hours((double) virtualMicros));
        line(text, "events", Long.toString(events));
        line(text, "faults per schedule, median", Long.toString(reachedBy(faultsBySchedule, 50)));
        line(
                text,
                "leader timeouts from heal to end",
                "median " + reachedBy(timeoutsToEnd, 50) + ", 99 % " + reachedBy(timeoutsToEnd, 99) + ", most "
                        + reachedBy(timeoutsToEnd, 100));
        line(text, "schedules with f Byzantine replicas", share(withByzantine));
        line(text, "schedules with a leader change", share(marks.count(Mark.LEADER_CHANGED)));
        line(text, "schedules with a state transfer", share(marks.count(Mark.STATE_TRANSFERRED)));
        line(text, "schedules with a restart from disk", share(marks.count(Mark.RESTARTED_FROM_DISK)));
        line(text, "schedules with W > 1", share(pipelined));
    }

    /** The statuses of the library, and those that services list in a catalog. */
    private static Stream<String> statuses() {
        Stream<Status> ofServices = ServiceLoader.load(Statuses.Catalog.class).stream()
                .flatMap(catalog -> catalog.get().statuses().stream());
        return Stream.concat(Stream.of(CoreStatus.values()), ofServices)
                .filter(status -> status.code() != CoreStatus.DONE.code() && status.code() != CoreStatus.REFUSED.code())
                .map(Status::name);
    }

    private String neverFired(Stream<String> names) {
        String missing =
                names.filter(name -> !refusals.contains(name)).distinct().collect(Collectors.joining(", "));
        return missing.isEmpty() ? "none" : missing;
    }

    private static String hours(double micros) {
        return String.format(Locale.ROOT, "%.2f", micros / MICROS_PER_HOUR);
    }

    private String share(long count) {
        return String.format(Locale.ROOT, "%.1f %%", 100.0 * count / Math.max(1, schedules));
    }

    private static void line(StringBuilder text, String what, String value) {
        text.append(what).append(": ").append(value).append('\n');
    }
}
