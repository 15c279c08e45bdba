package org.kingcobra.cli.group;

import com.google.common.base.Joiner;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.Breaker;
import org.kingcobra.bft.status.BreakerStatus;
import org.kingcobra.bft.status.CatchUpProgress;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.GroupStatus.MemberStatus;
import org.kingcobra.bft.status.GroupStatus.SelfReport;
import org.kingcobra.bft.status.ReplicaMetrics.Health;
import org.kingcobra.bft.status.Split;

/** The last lines of {@code status}: the problems that its table shows, and advice for the operator. */
final class StatusAdvice {
    private static final Set<Health> STATES_OF_CATCH_UP =
            Sets.immutableEnumSet(Health.LAGGING, Health.NOT_VOTING, Health.BUSY);

    private final GroupStatus status;
    private final List<String> findings = new ArrayList<>();
    private final List<String> hints = new ArrayList<>();
    private boolean hasSeveralHistories;

    /** The history is the only one that the group.yaml accepts, if it names one. */
    StatusAdvice(GroupStatus status, Optional<Digest> historyId) {
        this.status = status;
        lostVotes();
        compareHistories(historyId);
        status.split().map(Split::describe).ifPresent(findings::add);
        status.replicas().forEach(this::checkAddress);
        checkBreakers();
        for (Health health : Health.values()) {
            List<Integer> ids = ids(member -> member.health().equals(Optional.of(health)) && !isCatchingUp(member));
            if (!ids.isEmpty()) {
                remedy(health).ifPresent(remedy -> findings.add(name(ids) + ": " + remedy));
            }
        }
        status.replicas().stream()
                .filter(StatusAdvice::isCatchingUp)
                .forEach(member -> findings.add("replica " + member.id() + ": "
                        + catchUp(member).orElseThrow().describe()
                        + ". Wait, and do not restart it while it makes progress."));
        List<Integer> foreign =
                ids(replicaId -> replicaId.problem().contains("the TLS certificate belongs to a different group"));
        if (!foreign.isEmpty()) {
            findings.add(
                    name(foreign)
                            + ": another group answers there. After a recovery, stop the old group, and use the new group.yaml.");
        }
        List<Integer> down = ids(replicaId -> replicaId.health().isEmpty()
                && !foreign.contains(replicaId.id())
                && !status.isUnreachable(replicaId.id()));
        if (!down.isEmpty()) {
            findings.add(
                    name(down) + ": no answer. Read its log first: the replica may have stopped on purpose, to protect"
                            + " its files from a fork. Then start the process again. If it runs, it may still be"
                            + " loading its files. Otherwise check the network, or raise --timeout-ms.");
        }
        status.replicas()
                .forEach(replicaId -> replicaId
                        .report()
                        .filter(report -> report.damagedFiles() > 0)
                        .ifPresent(report ->
                                hints.add("replica " + replicaId.id() + ": damaged files found since its start: "
                                        + report.damagedFiles() + ". Its log lists them. Check its disk, unless it was"
                                        + " started on a copy of its folder.")));
        status.replicas().forEach(this::historyHole);
        if (historyId.isEmpty() && findings.isEmpty()) {
            status.historyId()
                    .ifPresent(agreed -> hints.add("Add the line 'history: " + agreed
                            + "' to each group.yaml. This prevents replicas with empty folders from starting a"
                            + " second history."));
        }
    }

    private static Optional<CatchUpProgress> catchUp(MemberStatus member) {
        return member.report().flatMap(SelfReport::catchUp);
    }

    /** Whether a catch-up explains the replica's state, so that its progress replaces the remedy. */
    private static boolean isCatchingUp(MemberStatus member) {
        return catchUp(member).isPresent()
                && member.health().filter(STATES_OF_CATCH_UP::contains).isPresent();
    }

    /** An open breaker is no finding, because the rolling upgrade that lifts it waits for a sound status. */
    private void checkBreakers() {
        byReplicas(own -> own.vote().stream())
                .forEach((vote, ids) -> findings.add(name(ids) + ": voted for a circuit breaker in batch "
                        + vote.batch() + ", against the handler " + vote.describe() + "."));
        status.openBreakers()
                .forEach(breaker -> hints.add("A circuit breaker is open since batch " + breaker.batch()
                        + ": the group does not run the handler " + breaker.describe() + ". To lift it, "
                        + breaker.remedy() + "."));
        byReplicas(own -> own.declinedQueries().stream().distinct())
                .forEach((query, ids) -> hints.add(name(ids) + ": a fast read has hung in the handler "
                        + query.describe() + ". For a day, that handler runs there only for ordered requests."));
    }

    private Map<Breaker, Collection<Integer>> byReplicas(Function<BreakerStatus, Stream<Breaker>> part) {
        ListMultimap<Breaker, Integer> ids =
                MultimapBuilder.linkedHashKeys().arrayListValues().build();
        status.replicas()
                .forEach(member -> member.report().stream()
                        .flatMap(report -> part.apply(report.breakers()))
                        .forEach(breaker -> ids.put(breaker, member.id())));
        return ids.asMap();
    }

    private void checkAddress(MemberStatus member) {
        List<Integer> witnesses = status.votersThatCannotReach(member.id());
        if (!witnesses.isEmpty()) {
            List<String> lines = status.isUnreachable(member.id()) ? findings : hints;
            lines.add("replica " + member.id() + ": it runs, but " + name(witnesses)
                    + " cannot reach it at its recorded address. "
                    + (member.votes() ? "Clients need that address." : "It gets no vote until a quorum can.")
                    + " Check the port and the firewall, or run 'kingcobra govern move " + member.id()
                    + " HOST:PORT'.");
        }
    }

    private void historyHole(MemberStatus member) {
        member.report()
                .filter(report -> report.historyMissingBatches() > 0)
                .ifPresent(report -> hints.add("replica " + member.id() + ": batches missing from its history: "
                        + report.historyMissingBatches()
                        + ". It asks its peers for them. If this persists, see docs/how-to/prove-and-audit.md."));
    }

    /** Whether something is wrong now. */
    boolean hasFindings() {
        return !findings.isEmpty();
    }

    boolean hasSeveralHistories() {
        return hasSeveralHistories;
    }

    /** The most urgent one comes first. */
    List<String> lines() {
        return Stream.concat(findings.stream(), hints.stream()).toList();
    }

    /**
     * Only a quorum of the others can readmit a replica that has lost its votes. If too many have lost them, they wait
     * for ever.
     */
    private void lostVotes() {
        List<Integer> lost =
                ids(replicaId -> replicaId.votes() && replicaId.health().equals(Optional.of(Health.NOT_VOTING)));
        if (lost.size() > status.size().n() - status.size().quorum()) {
            String furthest = status.replicas().stream()
                    .filter(replicaId -> !lost.contains(replicaId.id())
                            && replicaId
                                    .report()
                                    .filter(report -> report.sequence() > 0)
                                    .isPresent())
                    .max(Comparator.comparingLong(
                            replicaId -> replicaId.report().orElseThrow().sequence()))
                    .map(replicaId -> "the folder of replica " + replicaId.id())
                    .orElse("any folder that holds a log");
            findings.add("The group cannot continue: " + name(lost)
                    + " have lost their votes, and no quorum is left to readmit them. If their folders still "
                    + "exist, check --data and the mounts, and start them on those. Otherwise stop all replicas, "
                    + "and run 'kingcobra recover --config group.yaml --dir NEW --from FOLDER' on " + furthest
                    + ", or on a backup. Parties first convert their folders with 'kingcobra backup --from'.");
        }
    }

    private void compareHistories(Optional<Digest> wanted) {
        ListMultimap<Digest, Integer> byHistory =
                MultimapBuilder.treeKeys().arrayListValues().build();
        status.replicas()
                .forEach(replicaId -> replicaId
                        .report()
                        .flatMap(SelfReport::historyId)
                        .ifPresent(historyId -> byHistory.put(historyId, replicaId.id())));
        List<Integer> absent = ids(replicaId -> replicaId.report().isEmpty()
                && ids(peer -> peer.votes()
                                        && peer.report()
                                                .filter(report ->
                                                        report.foreignPeers().contains(replicaId.id()))
                                                .isPresent())
                                .size()
                        > status.size().f());
        boolean isUnwanted = wanted.isPresent()
                && byHistory.keySet().stream().anyMatch(historyId -> !historyId.equals(wanted.get()));
        hasSeveralHistories = byHistory.keySet().size() > 1 || !absent.isEmpty() || isUnwanted;
        if (hasSeveralHistories) {
            List<String> parts = new ArrayList<>();
            byHistory.asMap().forEach((historyId, ids) -> parts.add(name(ids) + " in " + historyId.abbreviated()));
            if (!absent.isEmpty()) {
                parts.add(name(absent) + " last seen in another");
            }
            wanted.ifPresent(historyId -> parts.add("group.yaml names " + historyId.abbreviated()));
            findings.add("The group has more than one history: " + String.join("; ", parts)
                    + ". Replicas have started on empty folders, and the majority may have the wrong history. Stop"
                    + " the clients, and find out which folders are the correct ones. Start the replicas on those,"
                    + " or run 'kingcobra recover' on one of them.");
        }
    }

    /** Empty if nothing is to be done, or another line says it. */
    private Optional<String> remedy(Health health) {
        return Optional.ofNullable(
                switch (health) {
                    case READY, OTHER_HISTORY -> null;
                    case STOPPED -> "stopping. Read its log, and start the process again.";
                    case STARTING -> "starting. Wait, and start the others: a replica with an empty folder needs them.";
                    case STUCK ->
                        "its event loop has stalled for a minute or more. Take a thread dump, and restart the process.";
                    case BUSY -> "its event loop has stalled for five seconds. Look for a slow service or a full heap.";
                    case SLOW_DISK ->
                        "the disk of its log or history is slow or hangs, so it does not lead. Check that disk, or replace it.";
                    case DISK_FULL ->
                        "the disk is full, or its history cannot be written. Its log reports the cause."
                                + " Free some space; voting then resumes automatically.";
                    case DIVERGED ->
                        "the state differs from a quorum's, and is being replaced. See " + Split.PAGE + ".";
                    case SPLIT ->
                        status.split().isPresent()
                                ? null
                                : "the results differ from those of more than f peers. Follow " + Split.PAGE + ".";
                    case CLOCK_AHEAD ->
                        "the clock is far ahead of agreed time. Correct it, or start with --confirm-date if the group was stopped that long.";
                    case AWAITING_BREAKER ->
                        "waiting until all voters have voted for a circuit breaker, or "
                                + status.size().oneCorrect()
                                + " have finished the batch. Start the voters that are down."
                                + " If that is impossible or does not help, the authority runs 'kingcobra govern breaker'.";
                    case NO_QUORUM ->
                        "no quorum was reachable for five seconds. Start the others, or repair the network.";
                    case LAGGING ->
                        "behind the others. Wait; if this persists, check CPU, disk and links."
                                + " In a new group, look in the logs for a service or setting that differs.";
                    case NOT_VOTING ->
                        status.faultsStillTolerated() < 0
                                ? null
                                : "new, or without earlier votes. Wait until the group has readmitted it as a voter.";
                });
    }

    private List<Integer> ids(Predicate<MemberStatus> which) {
        return status.replicas().stream().filter(which).map(MemberStatus::id).toList();
    }

    private static String name(Collection<Integer> ids) {
        return (ids.size() == 1 ? "replica " : "replicas ") + Joiner.on(", ").join(ids);
    }
}
