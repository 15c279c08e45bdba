package org.kingcobra.bft.status;

import com.google.common.collect.ImmutableSortedMap;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Usage;

/**
 * The reports of a group's replicas about themselves. They are not verified: a faulty replica may report anything.
 *
 * @param replicas one entry for each member, by ascending replica id
 */
public record GroupStatus(List<MemberStatus> replicas) {

    /**
     * The status of one member.
     *
     * @param party the party that runs it; empty in a group of one owner
     * @param votes whether the replica counts towards quorums. A newly added replica does not, nor does a standby
     * @param isStandby whether it waits to replace a convicted voter
     * @param health as its {@code /readyz} answers, unless the reports of the others show that it lags, is split from
     *     them or is in another history; empty if it is down
     * @param report empty if it is down
     * @param problem why it is down; otherwise empty
     */
    public record MemberStatus(
            int id,
            ClientId key,
            String party,
            String address,
            boolean votes,
            boolean isStandby,
            Optional<ReplicaMetrics.Health> health,
            Optional<SelfReport> report,
            String problem) {
        /** Whether the replica is up, and its health is {@code READY}. */
        public boolean isReady() {
            return health.equals(Optional.of(ReplicaMetrics.Health.READY));
        }
    }

    /**
     * One replica's answer.
     *
     * @param sequence its last executed batch
     * @param chainHead the digest over all executed batches. Correct replicas with equal sequences have equal ones
     * @param leader the id of the leader that it follows, or -1
     * @param linkedPeers how many other replicas it has a link to
     * @param certificateExpiry when its TLS certificate expires
     * @param historyId the id of its history; empty while it waits with an empty folder
     * @param foreignPeers the replicas that last announced another history to it
     * @param distrustedPeers the replicas that it has seen misbehave since its start. That is testimony, and convicts nobody
     * @param unreachablePeers the replicas that it hears from, but cannot reach at their recorded addresses
     * @param damagedFiles how many it has found and replaced since its start
     * @param historyMissingBatches the size of the newest hole in its history folder; 0 if it knows none
     * @param envelopes how many it has executed since its start
     * @param services its mounts and their versions, by ascending tag; empty until it has started
     * @param storage see {@link ReplicaMetrics#storage}
     * @param roundTrips to each peer that answers it, by replica id: the least of the last eight samples
     * @param threadTime see {@link ReplicaMetrics#threadTime}; empty unless a key of the authority or of a replica has asked
     * @param catchUp its progress; empty unless it is catching up
     * @param breakers its circuit breakers; none unless the group serves the key that has asked
     * @param release the number of its release of KingCobra
     */
    public record SelfReport(
            long sequence,
            Digest chainHead,
            int leader,
            int linkedPeers,
            Instant certificateExpiry,
            Optional<Digest> historyId,
            List<Integer> foreignPeers,
            List<Integer> distrustedPeers,
            List<Integer> unreachablePeers,
            long damagedFiles,
            long historyMissingBatches,
            long envelopes,
            List<ServiceStatus> services,
            SortedMap<String, Usage> storage,
            SortedMap<Integer, Duration> roundTrips,
            Map<String, Duration> threadTime,
            Split.Trace trace,
            Optional<CatchUpProgress> catchUp,
            BreakerStatus breakers,
            int release) {
        public SelfReport {
            foreignPeers = List.copyOf(foreignPeers);
            distrustedPeers = List.copyOf(distrustedPeers);
            unreachablePeers = List.copyOf(unreachablePeers);
            services = List.copyOf(services);
            storage = ImmutableSortedMap.copyOf(storage);
            roundTrips = ImmutableSortedMap.copyOf(roundTrips);
            threadTime = ImmutableSortedMap.copyOf(threadTime);
        }
    }

    public GroupStatus {
        replicas = List.copyOf(replicas);
    }

    /** The size of the group, counted by its voters. */
    public GroupSize size() {
        return new GroupSize((int) voters().count());
    }

    /** The history that a quorum is in, if there is one. {@code GroupConfig.withHistory} makes it the only one. */
    public Optional<Digest> historyId() {
        List<Digest> named = voters().flatMap(member -> member.report().flatMap(SelfReport::historyId).stream())
                .toList();
        return named.stream()
                .filter(historyId -> Collections.frequency(named, historyId) >= size().quorum())
                .findFirst();
    }

    /** The leader that a quorum follows, if there is one. */
    public OptionalInt leader() {
        List<Integer> followed = voters().flatMap(member -> member.report().stream())
                .map(SelfReport::leader)
                .toList();
        return voters().mapToInt(MemberStatus::id)
                .filter(id -> Collections.frequency(followed, id) >= size().quorum())
                .findFirst();
    }

    /** How many more replicas may fail: f, less the voters that are not ready. If it is negative, the group may stall. */
    public int faultsStillTolerated() {
        return size().f() - (int) voters().filter(member -> !member.isReady()).count();
    }

    /** The ids of the voters that hear from a replica, but cannot reach it at its recorded address. Up to f of them may be faulty. */
    public List<Integer> votersThatCannotReach(int replicaId) {
        return voters().filter(voter -> voter.report()
                        .filter(report -> report.unreachablePeers().contains(replicaId))
                        .isPresent())
                .map(MemberStatus::id)
                .toList();
    }

    /** Whether more than f voters, and so a correct one, cannot reach a running replica at its recorded address. */
    public boolean isUnreachable(int replicaId) {
        return votersThatCannotReach(replicaId).size() > size().f();
    }

    /** The first difference between the results of voters in one history; empty if their reports show none. */
    public Optional<Split> split() {
        Map<Optional<Digest>, Map<Integer, SelfReport>> byHistory = new LinkedHashMap<>();
        voters().forEach(voter -> voter.report()
                .ifPresent(report -> byHistory
                        .computeIfAbsent(report.historyId(), _ -> new TreeMap<>())
                        .put(voter.id(), report)));
        return byHistory.values().stream()
                .flatMap(reports -> Split.among(reports, size()).stream())
                .findFirst();
    }

    /** The open circuit breakers that more than f voters, and so a correct one, report. */
    public List<Breaker> openBreakers() {
        List<Breaker> reported = voters().flatMap(voter -> voter.report().stream())
                .flatMap(report -> report.breakers().open().stream().distinct())
                .toList();
        return reported.stream()
                .distinct()
                .filter(breaker -> Collections.frequency(reported, breaker) > size().f())
                .toList();
    }

    /** Whether the replica with this id counts towards quorums. */
    public boolean votes(int replicaId) {
        return voters().anyMatch(voter -> voter.id() == replicaId);
    }

    private Stream<MemberStatus> voters() {
        return replicas.stream().filter(MemberStatus::votes);
    }
}
