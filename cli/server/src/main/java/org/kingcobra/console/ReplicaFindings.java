package org.kingcobra.console;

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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.membership.ReplicaKey;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.EvidenceClass;
import org.kingcobra.bft.status.Breaker;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.GroupStatus.MemberStatus;
import org.kingcobra.bft.status.GroupStatus.SelfReport;
import org.kingcobra.bft.status.ReplicaMetrics.Health;
import org.kingcobra.bft.status.Split;
import org.kingcobra.console.Finding.Kind;

/** The findings in the replicas' own reports, each with its remedy. */
public final class ReplicaFindings {
    private static final Set<Health> STATES_OF_CATCH_UP =
            Sets.immutableEnumSet(Health.LAGGING, Health.NOT_VOTING, Health.BUSY);

    private final GroupStatus status;
    private final List<Finding> found = new ArrayList<>();

    /** The history is the only one that the group.yaml accepts, if it names one. */
    ReplicaFindings(GroupStatus status, Optional<Digest> historyId, List<Integer> convicted) {
        this.status = status;
        checkQuorum();
        compareHistories(historyId);
        status.split()
                .ifPresent(split ->
                        add(split.isOfTheService() ? Kind.SERVICE_SPLIT : Kind.SPLIT, List.of(), split.describe()));
        checkBreakers();
        checkReleases();
        for (Health health : Health.values()) {
            List<Integer> ids = ids(member -> member.health().equals(Optional.of(health)) && !isCatchingUp(member));
            remedy(health).ifPresent(remedy -> addAt(Kind.UNREADY_REPLICA, ids, remedy));
        }
        List<Integer> foreign =
                ids(member -> member.problem().contains("the TLS certificate belongs to a different group"));
        addAt(
                Kind.DOWN_REPLICA,
                foreign,
                "another group answers there. After a recovery, stop the old group, and use the new group.yaml.");
        addAt(
                Kind.DOWN_REPLICA,
                ids(member -> member.health().isEmpty()
                        && !foreign.contains(member.id())
                        && !status.isUnreachable(member.id())),
                "no answer. Read its log first: the replica may have stopped on purpose, to protect its files from a"
                        + " fork. Then start the process again. If it runs, it may still be loading its files."
                        + " Otherwise check the network, or wait longer: 'kingcobra status --timeout-ms N',"
                        + " or 'kingcobra console --timeout SECONDS'.");
        for (MemberStatus member : status.replicas()) {
            checkAddress(member);
            member.report().ifPresent(report -> checkReport(member, report));
            if (!convicted.contains(member.id())) { // Proof supersedes testimony.
                checkTestimony(member);
            }
        }
    }

    List<Finding> all() {
        return found;
    }

    public static boolean hasSeveralHistories(GroupStatus status) {
        return new ReplicaFindings(status, Optional.empty(), List.of())
                .found.stream().anyMatch(each -> each.kind() == Kind.SEVERAL_HISTORIES);
    }

    private void add(Kind kind, Collection<Integer> ids, String reason) {
        found.add(Finding.about(kind, ids.isEmpty() ? "" : name(ids), reason));
    }

    /** Adds a finding whose reason begins with these replicas, if there are any. */
    private void addAt(Kind kind, Collection<Integer> ids, String reason) {
        if (!ids.isEmpty()) {
            add(kind, ids, name(ids) + ": " + reason);
        }
    }

    private void checkReport(MemberStatus member, SelfReport report) {
        List<Integer> id = List.of(member.id());
        if (isCatchingUp(member)) {
            addAt(
                    Kind.UNREADY_REPLICA,
                    id,
                    report.catchUp().orElseThrow().describe()
                            + ". Wait, and do not restart it while it makes progress.");
        }
        if (report.damagedFiles() > 0) {
            addAt(
                    Kind.DAMAGED_FILES,
                    id,
                    "damaged files found since its start: " + report.damagedFiles()
                            + ". Its log lists them. Check its disk, unless it was started on a copy of its folder.");
        }
        if (report.historyMissingBatches() > 0) {
            addAt(
                    Kind.HISTORY_HOLE,
                    id,
                    "batches missing from its history: " + report.historyMissingBatches()
                            + ". It asks its peers for them. If this persists, see docs/how-to/prove-and-audit.md.");
        }
    }

    private void checkTestimony(MemberStatus accused) {
        List<Integer> witnesses = ids(witness -> witness.report()
                .filter(own -> own.distrustedPeers().contains(accused.id()))
                .isPresent());
        if (!witnesses.isEmpty()) {
            ReplicaKey replica = new ReplicaKey(accused.key(), accused.id(), accused.party(), /* isRetired= */ false);
            String reason = "replicas " + witnesses + " have seen " + replica.name()
                    + " misbehave since their start. This is not proof. Their logs have the details.";
            found.add(Finding.against(Kind.DISTRUSTED_REPLICA, replica, EvidenceClass.TESTIMONY, reason));
        }
    }

    private void checkReleases() {
        Map<Integer, Collection<Integer>> releases = byReplicas(report -> Stream.of(report.release()));
        if (releases.size() > 1) {
            String all = releases.entrySet().stream()
                    .map(each -> Release.describe(each.getKey()) + " at replicas " + each.getValue())
                    .collect(Collectors.joining("; "));
            add(
                    Kind.MIXED_RELEASES,
                    List.of(),
                    all + ". Replicas of different releases do not connect: see " + Release.PAGE);
        }
    }

    /** Whether a catch-up explains the replica's state, so that its progress replaces the remedy. */
    private static boolean isCatchingUp(MemberStatus member) {
        return member.report().flatMap(SelfReport::catchUp).isPresent()
                && member.health().filter(STATES_OF_CATCH_UP::contains).isPresent();
    }

    private void checkBreakers() {
        byReplicas(own -> own.breakers().vote().stream())
                .forEach((vote, ids) -> addAt(
                        Kind.BREAKER_VOTE,
                        ids,
                        "voted for a circuit breaker in batch " + vote.batch() + ", against the handler "
                                + vote.describe() + "."));
        for (Breaker breaker : status.openBreakers()) {
            add(
                    Kind.OPEN_BREAKER,
                    List.of(),
                    "A circuit breaker is open since batch " + breaker.batch()
                            + ": the group does not run the handler " + breaker.describe() + ". To lift it, "
                            + breaker.remedy() + ".");
        }
        byReplicas(own -> own.breakers().declinedQueries().stream().distinct())
                .forEach((query, ids) -> addAt(
                        Kind.DECLINED_QUERY,
                        ids,
                        "a fast read has hung in the handler " + query.describe()
                                + ". For a day, that handler runs there only for ordered requests."));
    }

    private <T> Map<T, Collection<Integer>> byReplicas(Function<SelfReport, Stream<T>> part) {
        ListMultimap<T, Integer> ids =
                MultimapBuilder.linkedHashKeys().arrayListValues().build();
        status.replicas()
                .forEach(member -> member.report().stream().flatMap(part).forEach(each -> ids.put(each, member.id())));
        return ids.asMap();
    }

    private void checkAddress(MemberStatus member) {
        List<Integer> witnesses = status.votersThatCannotReach(member.id());
        if (!witnesses.isEmpty()) {
            String reason = "it runs, but " + name(witnesses) + " cannot reach it at its recorded address. "
                    + (member.votes() ? "Clients need that address." : "It gets no vote until a quorum can.")
                    + " Check the port and the firewall, or run 'kingcobra govern move " + member.id()
                    + " HOST:PORT'.";
            addAt(
                    status.isUnreachable(member.id()) ? Kind.UNREACHABLE_REPLICA : Kind.DOUBTFUL_ADDRESS,
                    List.of(member.id()),
                    reason);
        }
    }

    /**
     * Only a quorum of the others can readmit a replica that has lost its votes. If too many have lost them, they wait
     * for ever.
     */
    private void checkQuorum() {
        if (status.faultsStillTolerated() < 0) {
            addAt(
                    Kind.NO_QUORUM,
                    ids(member -> member.votes() && !member.isReady()),
                    "not ready, so the group may stall.");
        }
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
            add(
                    Kind.LOST_VOTES,
                    lost,
                    "The group cannot continue: " + name(lost)
                            + " have lost their votes, and no quorum is left to readmit them. If their folders still "
                            + "exist, check the data folders and the mounts, and start them on those. Otherwise stop all replicas, "
                            + "and run 'kingcobra recover --config group.yaml --dir NEW --from FOLDER' on " + furthest
                            + ", or on a backup. Parties first convert their folders with 'kingcobra backup --from FOLDER --out FILE'.");
        }
    }

    private void compareHistories(Optional<Digest> wanted) {
        Map<Digest, Collection<Integer>> byHistory = byReplicas(report -> report.historyId().stream());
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
        if (byHistory.size() > 1 || !absent.isEmpty() || isUnwanted) {
            List<String> parts = new ArrayList<>();
            byHistory.forEach((historyId, ids) -> parts.add(name(ids) + " in " + historyId.abbreviated()));
            if (!absent.isEmpty()) {
                parts.add(name(absent) + " last seen in another");
            }
            wanted.ifPresent(historyId -> parts.add("group.yaml names " + historyId.abbreviated()));
            add(
                    Kind.SEVERAL_HISTORIES,
                    List.of(),
                    "The group has more than one history: " + String.join("; ", parts)
                            + ". Replicas have started on empty folders, and the majority may have the wrong history. Stop"
                            + " the clients, and find out which folders are the correct ones. Start the replicas on those,"
                            + " or run 'kingcobra recover' on one of them.");
        }
    }

    /** Empty if nothing is to be done, or another line says it. */
    private Optional<String> remedy(Health health) {
        return Optional.ofNullable(
                switch (health) {
                    case READY -> null;
                    case OTHER_HISTORY -> "in another history than its peers.";
                    case STOPPED -> "stopping. Read its log, and start the process again.";
                    case STARTING ->
                        "starting. Start all voters, because a folder that is empty or more than 15 minutes old needs them."
                                + " If one is lost for good, run 'kingcobra lost-voter ID' on this replica's host.";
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
                        "the clock is far ahead of agreed time. Correct it, or run 'kingcobra replica --confirm-date YYYY-MM-DD' if the group was stopped that long.";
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

    static String name(Collection<Integer> ids) {
        return (ids.size() == 1 ? "replica " : "replicas ") + Joiner.on(", ").join(ids);
    }
}
