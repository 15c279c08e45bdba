package org.kingcobra.court;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.kingcobra.advice.ReportingTree;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.court.CourtCommands.ChildReported;
import org.kingcobra.court.CourtCommands.LookUpTree;
import org.kingcobra.market.MarketService;

/**
 * Arranges the members in a {@link ReportingTree}, in which each parent is notified of alarms and proofs about its
 * children. The tree is reorganized after each day with activity.
 *
 * <p>The tree ranks at most {@link CourtLimits#RANKED_MEMBERS}, so its work does not grow with the court. Every other member is a
 * child of the position that its key selects. At each reorganization, the next few of them compete for a position.
 */
final class ReportingLines {
    private static final int STEPS_PER_MEMBER = 64;

    /** The members, in the order of their keys, that a reorganization considers beside the ranked ones. */
    private static final int CHALLENGERS = 512;

    private record Ranking(List<ClientId> keys) {}

    private record Rotation(Optional<ClientId> lastChallenger) {}

    private record Reorganization() {}

    private final Definition service;
    private final Members members;
    private final MemberAvailability availabilities;
    private final ServiceCell<Ranking> ranking;
    private final ServiceCell<Boolean> isScheduled;
    private final ServiceCell<Rotation> rotation;

    ReportingLines(Definition service, Members members, MemberAvailability availabilities) {
        this.service = service;
        this.members = members;
        this.availabilities = availabilities;
        ranking = service.cell(
                "tree",
                Ranking.class,
                new Ranking(members.keysAfter(Optional.empty()).toList()));
        isScheduled = service.cell("tree-scheduled", Boolean.class, false);
        rotation = service.since(2).cell("tree-rotation", Rotation.class, new Rotation(Optional.empty()));
        service.publicly().query(LookUpTree.class, query -> ranking.get().keys);
        service.timer(Reorganization.class, (due, call) -> reorganize(call));
        service.on(Members.MembershipChanged.class, this::changed);
        service.on(MarketService.RequestEnded.class, (end, call) -> schedule(call));
        service.on(Verdict.class, this::report);
    }

    /**
     * A newcomer takes the last position, if one is free. The last member takes that of a member that has left, so that few parents
     * change.
     */
    private void changed(Members.MembershipChanged change, Invocation call) {
        List<ClientId> keys = new ArrayList<>(ranking.get().keys);
        service.spend(keys.size());
        if (change.isMember() && keys.size() < CourtLimits.RANKED_MEMBERS) {
            keys.add(change.key());
            ranking.set(new Ranking(keys));
        } else if (!change.isMember() && keys.contains(change.key())) {
            Collections.swap(keys, keys.indexOf(change.key()), keys.size() - 1);
            keys.removeLast();
            ranking.set(new Ranking(keys));
        }
        schedule(call);
    }

    private void schedule(Invocation call) {
        if (!isScheduled.get()) {
            isScheduled.set(true);
            call.at(PriceOutlierDetector.nextDay(call), new Reorganization());
        }
    }

    private void reorganize(Invocation call) {
        List<ClientId> challengers = members.keysAfter(rotation.get().lastChallenger)
                .limit(CHALLENGERS)
                .toList();
        rotation.set(new Rotation(challengers.stream().skip(CHALLENGERS - 1L).findFirst()));
        List<ClientId> keys = Stream.concat(ranking.get().keys.stream(), challengers.stream())
                .distinct()
                .toList();
        service.spend((long) STEPS_PER_MEMBER * keys.size());
        Predicate<ClientId> isSuspended = key -> members.sentence(key).isPresent();
        List<ClientId> ranked = ReportingTree.reorganized(
                keys, availabilities::qosMillionths, isSuspended, ReportingTree.DEFAULT_MARGIN_MILLIONTHS);
        ranking.set(new Ranking(ranked.subList(0, Math.min(ranked.size(), CourtLimits.RANKED_MEMBERS))));
        isScheduled.set(false);
        if (keys.stream().anyMatch(isSuspended)) {
            schedule(call); // The sentence will end.
        }
    }

    private void report(Verdict verdict, Invocation call) {
        if (!verdict.outcome().map(Verdict.Outcome::isForClaimant).orElse(true)) {
            return;
        }
        if (verdict.outcome().isEmpty()) { // The verdict of a case is private.
            parentOf(verdict.accused())
                    .ifPresent(parent -> call.publish(
                            CourtCommands.subject(parent),
                            new ChildReported(
                                    verdict.accused(), verdict.number(), verdict.offense(), verdict.evidenceClass())));
        }
        schedule(call);
    }

    private Optional<ClientId> parentOf(ClientId key) {
        List<ClientId> keys = ranking.get().keys;
        service.spend(keys.size());
        int position = keys.indexOf(key);
        if (position < 0 && !keys.isEmpty() && members.contains(key)) {
            return Optional.of(keys.get(Math.floorMod(Digest.of(key.key()).prefix(), keys.size())));
        }
        return position > 0 ? Optional.of(keys.get(ReportingTree.parent(position))) : Optional.empty();
    }
}
