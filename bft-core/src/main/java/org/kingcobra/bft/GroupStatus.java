package org.kingcobra.bft;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;

/**
 * What the replicas of a group say about themselves. It is testimony: a faulty replica may report anything.
 *
 * @param replicas one entry for each seat, in ascending order
 */
public record GroupStatus(List<SeatStatus> replicas) {
    /** How a replica stands. */
    public enum Condition {
        /** It votes, and has executed what f+1 replicas had executed a moment before. */
        READY,
        /** It votes, but is behind. */
        LAGGING,
        /** It answers, but does not vote yet or has no links to a quorum. */
        JOINING,
        /** It did not answer. */
        DOWN
    }

    /**
     * One seat.
     *
     * @param votes whether the seat counts towards quorums. A newly added seat does not
     * @param report empty if it is down
     * @param problem why it is down; otherwise empty
     */
    public record SeatStatus(
            int id,
            ClientId key,
            String address,
            boolean votes,
            Condition condition,
            Optional<SelfReport> report,
            String problem) {}

    /**
     * One replica's answer.
     *
     * @param sequence its last executed batch
     * @param chainHead the digest over all executed batches. Correct replicas with equal sequences have equal ones
     * @param leader the seat that it follows, or -1
     * @param linkedPeers how many other replicas it has a link to
     * @param formatVersion the newest format that it speaks
     * @param certificateExpiry when its TLS certificate expires
     * @param services its mounts and their versions, by ascending tag; empty until it has started
     */
    public record SelfReport(
            long sequence,
            Digest chainHead,
            int leader,
            int linkedPeers,
            int formatVersion,
            Instant certificateExpiry,
            List<ServiceStatus> services) {
        public SelfReport {
            services = List.copyOf(services);
        }
    }

    public GroupStatus {
        replicas = List.copyOf(replicas);
    }

    /** The size of the group, by its voting seats. */
    public GroupSize size() {
        return new GroupSize((int) voters().count());
    }

    /** The leader that a quorum follows, if there is one. */
    public OptionalInt leader() {
        List<Integer> followed = voters().flatMap(seat -> seat.report().stream())
                .map(SelfReport::leader)
                .toList();
        return voters().mapToInt(SeatStatus::id)
                .filter(id -> Collections.frequency(followed, id) >= size().quorum())
                .findFirst();
    }

    /** How many more replicas may fail: f, less the voters that are not ready. If it is negative, the group may stall. */
    public int faultsStillTolerated() {
        return size().f()
                - (int) voters().filter(seat -> seat.condition() != Condition.READY)
                        .count();
    }

    private Stream<SeatStatus> voters() {
        return replicas.stream().filter(SeatStatus::votes);
    }
}
