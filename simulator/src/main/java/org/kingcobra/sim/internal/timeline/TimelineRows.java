package org.kingcobra.sim.internal.timeline;

import com.google.common.collect.ImmutableList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.timeline.Timeline.Moment;
import org.kingcobra.sim.internal.timeline.Timeline.Moment.Kind;
import org.kingcobra.sim.report.SimReport;

/** Chooses the moments of a page: all rare ones, and the ordinary ones around the first violation or at the end. */
final class TimelineRows {
    /** Ordinary moments on one page. */
    static final int ORDINARY_MAX = 1_500;
    /** How many of them follow the violation. */
    private static final int ORDINARY_AFTER = 200;

    private TimelineRows() {}

    static List<TimelineRow> of(SimReport report, Timeline timeline, List<Moment> faults) {
        List<Moment> rare = new ArrayList<>(faults);
        List<Moment> ordinary = new ArrayList<>();
        timeline.moments().forEach(moment -> (moment.kind().isOrdinary() ? ordinary : rare).add(moment));
        report.violations().forEach(violation -> rare.add(moment(violation, report)));
        long centerMicros = report.violations().stream()
                .mapToLong(Violation::atMicros)
                .min()
                .orElse(Long.MAX_VALUE);
        int before = (int) ordinary.stream()
                .filter(moment -> moment.atMicros() <= centerMicros)
                .count();
        int end = Math.min(ordinary.size(), before + ORDINARY_AFTER);
        int begin = Math.max(0, end - ORDINARY_MAX);
        List<Moment> shown = new ArrayList<>(ordinary.subList(begin, end));
        shown.addAll(rare);
        shown.sort(Comparator.comparingLong(Moment::atMicros)); // The sort is stable, so equal times keep their order.
        return together(shown);
    }

    private static List<TimelineRow> together(List<Moment> moments) {
        List<TimelineRow> rows = new ArrayList<>();
        for (Moment moment : moments) {
            int last = rows.size() - 1;
            if (last >= 0 && rows.get(last).fits(moment)) {
                rows.set(last, rows.get(last).with(moment));
            } else {
                rows.add(TimelineRow.of(moment));
            }
        }
        return rows;
    }

    private static Moment moment(Violation violation, SimReport report) {
        return new Moment(
                violation.atMicros(),
                violation.node(),
                Kind.VIOLATES,
                violation.invariant() + ", "
                        + ReportText.where(violation, report.scenario().replicas())
                        + violation.details().stream().map(line -> "\n" + line).collect(Collectors.joining()));
    }

    /** One row of the page, with the moments of several nodes at about the same time. */
    record TimelineRow(List<Moment> moments) {
        /** The largest distance between the moments of one row. */
        private static final long TOGETHER_MICROS = 2_000;

        TimelineRow {
            moments = ImmutableList.copyOf(moments);
        }

        static TimelineRow of(Moment first) {
            return new TimelineRow(ImmutableList.of(first));
        }

        Moment first() {
            return moments.get(0);
        }

        TimelineRow with(Moment next) {
            return new TimelineRow(
                    ImmutableList.<Moment>builder().addAll(moments).add(next).build());
        }

        /** Whether the moment fits this row: it has the same kind, another node, and about the same time. */
        boolean fits(Moment next) {
            return next.kind() == first().kind()
                    && !next.kind().isWide()
                    && next.atMicros() - first().atMicros() <= TOGETHER_MICROS
                    && moments.stream().noneMatch(moment -> moment.node() == next.node());
        }
    }
}
