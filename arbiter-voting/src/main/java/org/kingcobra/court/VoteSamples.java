package org.kingcobra.court;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.court.Panel.Ballot;
import org.kingcobra.court.Panel.Vote;
import org.kingcobra.court.Verdict.Outcome;

/**
 * Selects which seats count in the records of arbiters, and in which order.
 *
 * <p>Both are fixed when a panel is seated. Otherwise litigants could read the votes, and then drop an arbiter's right
 * ones, or save up its mistakes. For the same reason, a vote is compared with its own panel, and not with the verdict.
 *
 * <p>Litigants that collude supply both nonces, and so choose their panel. They can have an honest arbiter outvoted, or
 * give a bad one easy cases. So each account supplies few cases a day. Keys without a party are free accounts, but the
 * authority enrolls the arbiters. So the same few arbiters cannot outvote another one again and again.
 */
final class VoteSamples {
    /** The most claims of one account that count within a day of the first. Nobody else can use them up. */
    static final int CASES_PER_ACCOUNT = 24;

    /** Bounds the panels that vote, or wait for an earlier one. */
    private static final int SITTINGS_MAX = 1_024;

    /** Bounds the state. A larger coalition has new members for each of the 16 dissents that raise an alarm. */
    private static final int COALITION_MAX = 32;

    /**
     * A sampled seat, after the time to vote.
     *
     * @param hasResult whether most seats have voted for one side, or have abstained from goods
     * @param isAtFault whether it counts as a dissent or as an idle seat
     */
    record Seat(Ballot ballot, boolean hasResult, boolean isAtFault) {}

    /** @param panels the case's panels at the end of the vote, with the sampled one last; empty until then */
    private record Sitting(List<Panel> panels, Optional<Outcome> outcome) {
        static final Sitting OPEN = new Sitting(List.of(), Optional.empty());
    }

    private record QuotaEnd(ClientId account) {}

    private record NextSitting() {}

    /** The arbiters that have lately outvoted one arbiter. They are so few that all may be corrupt. */
    private record Coalition(List<ClientId> arbiters) {
        static final Coalition NONE = new Coalition(List.of());
    }

    private final Members members;
    private final BiConsumer<Seat, Invocation> observer;
    private final ServiceMap<ClientId, Integer> casesToday;
    private final ServiceMap<ClientId, Coalition> coalitions;
    private final ServiceCell<Long> lastPosition;

    /** The panels that are not observed yet, in the order of their seating. */
    private final ServiceMap<Long, Sitting> sittings;

    /** The position of the last sampled panel of each open case. */
    private final ServiceMap<Long, Long> positions;

    VoteSamples(Definition service, Members members, BiConsumer<Seat, Invocation> observer) {
        this.members = members;
        this.observer = observer;
        casesToday = service.map("sampled-cases", ClientId.class, Integer.class);
        coalitions = service.map("outvoted-by", ClientId.class, Coalition.class);
        lastPosition = service.cell("last-sitting", Long.class, 0L);
        sittings = service.map("sittings", Long.class, Sitting.class);
        positions = service.map("sittings-by-case", Long.class, Long.class);
        service.timer(QuotaEnd.class, (end, call) -> casesToday.remove(end.account));
        service.timer(NextSitting.class, (next, call) -> observeOldest(call));
        service.on(Members.MembershipChanged.class, (change, call) -> coalitions.remove(change.key()));
    }

    /** Decides whether a new panel counts. An appeal counts if its first panel has counted. */
    void seated(CourtCase open, Invocation call) {
        if (sittings.size() < SITTINGS_MAX
                && (open.panels().size() > 1 ? positions.contains(open.number()) : takeCase(open.matter(), call))) {
            long position = lastPosition.get() + 1;
            lastPosition.set(position);
            sittings.put(position, Sitting.OPEN);
            positions.put(open.number(), position);
        }
    }

    private boolean takeCase(Matter matter, Invocation call) {
        ClientId account = members.account(matter.claimant());
        if (account.equals(members.account(matter.accused()))
                || casesToday.getOrDefault(account, 0) >= CASES_PER_ACCOUNT) {
            return false;
        }
        if (casesToday.update(account, 0, cases -> cases + 1) == 1) {
            call.afterRunningTime(Duration.ofDays(1), new QuotaEnd(account));
        }
        return true;
    }

    /** Keeps the votes of a sampled panel when its first time to vote ends. Later votes could be copies. */
    void votingEnded(CourtCase open, Invocation call) {
        positions
                .get(open.number())
                .filter(position -> sittings.get(position).equals(Optional.of(Sitting.OPEN)))
                .ifPresent(position -> {
                    sittings.put(position, new Sitting(open.panels(), open.outcome()));
                    observeOldest(call);
                });
    }

    void caseEnded(CourtCase open, Invocation call) {
        votingEnded(open, call);
        positions.remove(open.number());
    }

    /** Observes at most one panel, which bounds the work of a command. */
    private void observeOldest(Invocation call) {
        oldestIfEnded().flatMap(sittings::remove).ifPresent(sitting -> observe(sitting, call));
        if (oldestIfEnded().isPresent()) {
            call.afterRunningTime(Duration.ZERO, new NextSitting());
        }
    }

    private Optional<Long> oldestIfEnded() {
        return sittings.keys()
                .findFirst()
                .filter(position -> !sittings.get(position).equals(Optional.of(Sitting.OPEN)));
    }

    /** An appeal skips the arbiters of the first panel, because their votes were known before it. */
    private void observe(Sitting sitting, Invocation call) {
        List<Ballot> ballots = sitting.panels.getLast().ballots();
        Optional<Vote> majority = sitting.outcome.flatMap(Outcome::majority);
        List<ClientId> winners = ballots.stream()
                .filter(ballot -> ballot.vote().equals(majority))
                .map(Ballot::arbiter)
                .toList();
        for (Ballot ballot : ballots) {
            ClientId key = ballot.arbiter();
            boolean isKnown = sitting.panels.size() > 1
                    && sitting.panels.getFirst().ballot(key).isPresent();
            if (members.contains(key) && !isKnown) {
                boolean isAtFault = majority.isPresent()
                        ? !ballot.vote().equals(majority) && takeDissent(key, winners)
                        : sitting.outcome.isPresent() && ballot.vote().isEmpty();
                observer.accept(new Seat(ballot, sitting.outcome.isPresent(), isAtFault), call);
            }
        }
    }

    /**
     * Notes that an arbiter has not voted with a majority, and returns whether that counts. It does if most of the
     * majority are new to the coalition, or if the coalition now must have an honest member. Any other dissent is a good
     * observation. If it were skipped, the coalition could wait for the mistakes of others at no cost.
     */
    private boolean takeDissent(ClientId arbiter, List<ClientId> majority) {
        int corruptMax = Math.min(COALITION_MAX, members.corruptArbitersMax());
        if (majority.size() > corruptMax) {
            return true;
        }
        List<ClientId> before = coalitions.getOrDefault(arbiter, Coalition.NONE).arbiters;
        List<ClientId> after =
                Stream.concat(before.stream(), majority.stream()).distinct().toList();
        boolean hasHonestMember = after.size() > corruptMax;
        coalitions.put(arbiter, hasHonestMember ? Coalition.NONE : new Coalition(after));
        return hasHonestMember || 2 * (after.size() - before.size()) > majority.size();
    }
}
