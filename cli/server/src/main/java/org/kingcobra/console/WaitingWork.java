package org.kingcobra.console;

import com.google.common.collect.Streams;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.execution.typed.ListLateWork;
import org.kingcobra.bft.internal.execution.typed.ListLateWork.LateWork;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.Finding.Kind;
import org.kingcobra.court.CourtCommands.ListWaitingCases;
import org.kingcobra.court.CourtCommands.WaitingCases;
import org.kingcobra.market.MessagingCommands.ListQueues;
import org.kingcobra.market.MessagingCommands.ListTopicSubscriptions;
import org.kingcobra.market.MessagingCommands.QueueBacklog;

/** Overdue work, failing handlers, cases without arbiters, work queues and subscriptions. A service gets at most one warning of each kind. */
public record WaitingWork(
        List<LateWork> late,
        List<WaitingCases> cases,
        List<QueueHealth> queues,
        List<SubscriptionHealth> subscriptions) {
    public static final WaitingWork NONE = new WaitingWork(List.of(), List.of(), List.of(), List.of());

    static WaitingWork read(QuerySource source, Map<ClientId, String> names, Instant now) {
        Optional<List<QueueBacklog>> queues = Lookups.findIn(source, new ListQueues());
        return new WaitingWork(
                source.call(new ListLateWork()).all(),
                Lookups.findIn(source, new ListWaitingCases()).orElse(List.of()),
                queues.orElse(List.of()).stream()
                        .map(queue -> QueueHealth.of(queue, names, now))
                        .toList(),
                queues.flatMap(_ -> Lookups.findIn(source, new ListTopicSubscriptions())).orElse(List.of()).stream()
                        .map(lag -> SubscriptionHealth.of(lag, names, now))
                        .toList());
    }

    /** The oldest overdue work of each service that has some. */
    public Collection<LateWork> overdue() {
        return firstOfEachOwner(late.stream().filter(work -> !work.overdue().isZero()));
    }

    Collection<LateWork> failing() {
        return firstOfEachOwner(late.stream()
                .filter(work -> work.failures() > 0)
                .sorted(Comparator.comparingInt(LateWork::failures).reversed()));
    }

    private static Collection<LateWork> firstOfEachOwner(Stream<LateWork> all) {
        Map<String, LateWork> first = new TreeMap<>();
        all.forEachOrdered(work -> first.putIfAbsent(work.owner(), work));
        return first.values();
    }

    Stream<Finding> warnings(Instant now) {
        return Streams.concat(
                failing().stream().map(WaitingWork::ofFailure),
                overdue().stream().map(WaitingWork::ofBacklog),
                cases.stream().map(waiting -> ofCases(waiting, now)),
                queues.stream().flatMap(queue -> queue.warning().stream()),
                subscriptions.stream().flatMap(subscription -> subscription.warning().stream()));
    }

    private static Finding ofFailure(LateWork late) {
        String reason = late.work() + " has failed " + Html.count(late.failures(), "time");
        return Finding.about(Kind.FAILING_HANDLER, late.owner(), reason);
    }

    private static Finding ofBacklog(LateWork late) {
        String reason = late.work() + " is " + Html.span(late.overdue()) + " late";
        return Finding.about(Kind.OVERDUE_WORK, late.owner(), reason);
    }

    private static Finding ofCases(WaitingCases cases, Instant now) {
        String reason = "case " + cases.oldestCase() + " began to wait " + Html.age(cases.since(), now)
                + (cases.count() > 1 ? " as the first of " + Html.number(cases.count()) : "");
        return Finding.about(Kind.WAITING_CASE, cases.service(), reason);
    }
}
