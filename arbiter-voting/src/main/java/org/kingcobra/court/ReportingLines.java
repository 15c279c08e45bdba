package org.kingcobra.court;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.kingcobra.advice.ReportingTree;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.court.CourtCommands.ChildReported;
import org.kingcobra.court.CourtCommands.LookUpTree;
import org.kingcobra.market.MarketService;

/**
 * Arranges the members in a {@link ReportingTree}, in which each parent is notified of alarms and proofs about its
 * children. The tree is reorganized after each day with activity.
 */
final class ReportingLines {
    private static final int STEPS_PER_MEMBER = 64;

    private record Ranking(List<ClientId> keys) {}

    private record Reorganization() {}

    private final Definition service;
    private final Members members;
    private final MemberAvailability availabilities;
    private final ServiceCell<Ranking> ranking;
    private final ServiceCell<Boolean> isScheduled;

    ReportingLines(Definition service, Members members, MemberAvailability availabilities) {
        this.service = service;
        this.members = members;
        this.availabilities = availabilities;
        ranking = service.cell(
                "tree",
                Ranking.class,
                new Ranking(members.keysAfter(Optional.empty()).toList()));
        isScheduled = service.cell("tree-scheduled", Boolean.class, false);
        service.query(LookUpTree.class, query -> ranking.get().keys);
        service.timer(Reorganization.class, (due, call) -> reorganize(call));
        service.on(Members.MembershipChanged.class, this::changed);
        service.on(MarketService.RequestEnded.class, (end, call) -> schedule(call));
        service.on(Verdict.class, this::report);
    }

    /**
     * A newcomer takes the last position. The last member takes that of a member that has left, so that few parents
     * change.
     */
    private void changed(Members.MembershipChanged change, Invocation call) {
        List<ClientId> keys = new ArrayList<>(ranking.get().keys);
        if (change.isMember()) {
            keys.add(change.key());
        } else {
            Collections.swap(keys, keys.indexOf(change.key()), keys.size() - 1);
            keys.remove(keys.size() - 1);
        }
        ranking.set(new Ranking(keys));
        schedule(call);
    }

    private void schedule(Invocation call) {
        if (!isScheduled.get()) {
            isScheduled.set(true);
            call.at(PriceOutlierDetector.nextDay(call), new Reorganization());
        }
    }

    private void reorganize(Invocation call) {
        List<ClientId> keys = ranking.get().keys;
        service.spend((long) STEPS_PER_MEMBER * keys.size());
        Predicate<ClientId> isSuspended = key -> members.sentence(key).isPresent();
        ranking.set(new Ranking(ReportingTree.reorganized(
                keys, availabilities::qosMillionths, isSuspended, ReportingTree.DEFAULT_MARGIN_MILLIONTHS)));
        isScheduled.set(false);
        if (keys.stream().anyMatch(isSuspended)) {
            schedule(call); // The sentence will end.
        }
    }

    private void report(Verdict verdict, Invocation call) {
        if (!verdict.outcome().map(Verdict.Outcome::isForClaimant).orElse(true)) {
            return;
        }
        List<ClientId> keys = ranking.get().keys;
        service.spend(keys.size());
        int position = keys.indexOf(verdict.accused());
        if (position > 0 && verdict.outcome().isEmpty()) { // The verdict of a case is private.
            call.publish(
                    CourtCommands.subject(keys.get(ReportingTree.parent(position))),
                    new ChildReported(verdict.accused(), verdict.number(), verdict.offense(), verdict.evidenceClass()));
        }
        schedule(call);
    }
}
