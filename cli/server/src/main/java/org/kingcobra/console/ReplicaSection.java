package org.kingcobra.console;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.status.FaultRecord.Entry;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.GroupStatus.MemberStatus;
import org.kingcobra.bft.status.GroupStatus.SelfReport;
import org.kingcobra.console.ConsolePage.Section;

/** The replicas. It keeps the group's agreed record apart from each replica's own report. */
record ReplicaSection(Optional<FaultRecord> record, Optional<GroupStatus> status) {
    Section section(Html activity) {
        SortedMap<Integer, ClientId> keys = new TreeMap<>();
        replicaStatuses().forEach(replicaId -> keys.put(replicaId.id(), replicaId.key()));
        entries().forEach(entry -> keys.put(entry.id(), entry.key()));
        return new Section(
                "replicas",
                "Replicas",
                lead(),
                Html.of(
                        "<div class='replicas' id='replica-list'>{}</div>{}",
                        keys.entrySet().stream().map(each -> card(each.getKey(), each.getValue())),
                        activity));
    }

    private Optional<GroupSize> size() {
        return record.map(FaultRecord::size).or(() -> status.map(GroupStatus::size));
    }

    private String lead() {
        return size().map(size -> "The group has " + Html.count(size.n(), "voter") + ", of which f = " + size.f()
                                + " may be faulty. ")
                        .orElse("No replica has been reached yet. ")
                + status.map(reports -> (reports.leader().isPresent()
                                        ? "A quorum follows replica "
                                                + reports.leader().getAsInt() + " as leader. Leaders take turns. "
                                        : "No quorum follows one leader. ")
                                + progress(reports))
                        .orElse("");
    }

    /** One of f+1 voters is correct, so the group has come at least as far as the last of the f+1 furthest. */
    private static String progress(GroupStatus status) {
        int needed = status.size().oneCorrect();
        List<SelfReport> reports = status.replicas().stream()
                .filter(MemberStatus::votes)
                .flatMap(replicaId -> replicaId.report().stream())
                .sorted(Comparator.comparingLong(SelfReport::sequence).reversed())
                .toList();
        if (reports.size() < needed) {
            return "Too few voters have reported to confirm a batch number.";
        }
        SelfReport reached = reports.get(needed - 1);
        long equal =
                reports.stream().filter(report -> isSameHead(report, reached)).count();
        return equal >= needed
                ? "Head " + reached.chainHead().abbreviated() + " at batch " + Html.number(reached.sequence())
                        + " is confirmed by " + Html.count(equal, "voter") + "."
                : "The group has executed at least batch " + Html.number(reached.sequence()) + ".";
    }

    private static boolean isSameHead(SelfReport one, SelfReport other) {
        return one.sequence() == other.sequence() && one.chainHead().equals(other.chainHead());
    }

    /** How many more faults the group tolerates. It is green only if both the reports and the record are known. */
    Html tolerance(Assessment assessment, boolean isLive) {
        if (status.isEmpty()) {
            return Html.when(isLive, "<a href='#replicas' id='tolerance' class='health'>checking the replicas</a>");
        }
        GroupSize size = status.get().size();
        long left = assessment.faultsStillTolerated().orElseThrow();
        String tolerated = (left == 0 ? "no further fault" : Html.count(left, "more fault")) + " tolerated";
        return Html.of(
                "<a href='#replicas' id='tolerance' class='health {}'>{} of {} claim to be ready: {}</a>",
                left < 0 ? "bad" : left < size.f() ? "warn" : record.isPresent() ? "good" : "",
                replicaStatuses().filter(each -> each.votes() && each.isReady()).count(),
                Html.count(size.n(), "voter"),
                left < 0 ? "more faults than the group tolerates" : tolerated);
    }

    private Html card(int id, ClientId key) {
        Optional<Entry> entry = entries().filter(each -> each.key().equals(key)).findFirst();
        Optional<MemberStatus> replicaId =
                replicaStatuses().filter(each -> each.key().equals(key)).findFirst();
        boolean isConvicted = entry.filter(Entry::isConvicted).isPresent();
        boolean isLeader = status.filter(reports -> reports.leader().equals(OptionalInt.of(id)))
                .isPresent();
        Stream<Html> badges = Stream.of(
                Html.when(isLeader, "<span class='badge leader'>leader</span> "),
                Html.when(isConvicted, "<span class='badge kind proof'>convicted</span> "),
                Html.when(entry.filter(Entry::isSkipped).isPresent(), "<span class='badge'>never leads</span>"));
        Optional<String> heard = entry.map(Entry::availability)
                .filter(each -> each.intervals() > 0)
                .map(Assessment::intervals);
        return Html.of(
                "<div class='card replica{}' id='replica-{}'><h3>replica {}{} <code title='{}'>{}</code></h3><p>{}{}</p>{}{}</div>",
                isConvicted ? " proof" : "",
                id,
                id,
                entry.map(Entry::party).filter(party -> !party.isEmpty()).map(party -> " of " + party),
                key.toHex(),
                key.abbreviated(),
                entry.map(each -> Html.of("<span class='badge'>{}</span> ", Html.words(each.role()))),
                badges,
                heard.map(text -> Html.of("<small>heard in {}</small>", text)),
                replicaId.map(this::report));
    }

    private Html report(MemberStatus replicaId) {
        if (replicaId.report().isEmpty()) {
            return Html.of(
                    "<div class='report'><span class='health bad'>no answer</span><small>{}: {}</small></div>",
                    replicaId.address(),
                    replicaId.problem());
        }
        SelfReport report = replicaId.report().get();
        return Html.of(
                "<div class='report'><span class='claim'>own claim</span><span class='health {}'>{}</span><small>batch {}</small><small>head <code>{}</code></small><small>{}</small></div>",
                replicaId.isReady() ? "good" : "warn",
                replicaId.health().map(Html::words),
                Html.number(report.sequence()),
                report.chainHead().abbreviated(),
                replicaId.address());
    }

    private Stream<Entry> entries() {
        return record.stream().flatMap(each -> each.replicas().stream());
    }

    private Stream<MemberStatus> replicaStatuses() {
        return status.stream().flatMap(each -> each.replicas().stream());
    }
}
