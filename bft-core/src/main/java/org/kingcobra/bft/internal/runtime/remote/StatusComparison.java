package org.kingcobra.bft.internal.runtime.remote;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.kingcobra.bft.internal.util.wire.LinkReport;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.ReplicaMetrics.Health;

/**
 * The replicas' reports for one status. Each is an unverified claim, so it is compared with those of the others.
 *
 * @param historyId the only one that the group.yaml accepts, if it names one
 * @param reached a batch that f+1 replicas had executed when the status began
 */
record StatusComparison(
        Configuration group, Map<Integer, LinkReport> reports, Optional<Digest> historyId, long reached) {
    /** States that a replica knows best itself, and that hold even if it still votes. */
    private static final Set<Health> OWN_TROUBLE = Sets.immutableEnumSet(
            Health.STOPPED,
            Health.STUCK,
            Health.BUSY,
            Health.DISK_FULL,
            Health.SLOW_DISK,
            Health.OTHER_HISTORY,
            Health.DIVERGED,
            Health.SPLIT,
            Health.AWAITING_BREAKER,
            Health.CLOCK_AHEAD);

    Health health(LinkReport report) {
        Health own = LinkCodec.health(report.getHealth());
        if (isInOtherHistory(report)) {
            return Health.OTHER_HISTORY;
        } else if (OWN_TROUBLE.contains(own)) {
            return own;
        } else if (areMoreThanF(other -> other.getHistory().equals(report.getHistory())
                && other.getSequence() == report.getSequence()
                && !other.getChainHead().equals(report.getChainHead()))) {
            return Health.SPLIT;
        } else if (report.getIsReady()) {
            return report.getSequence() >= reached ? Health.READY : Health.LAGGING;
        }
        return own == Health.READY ? Health.STARTING : own;
    }

    private boolean isInOtherHistory(LinkReport report) {
        ByteString named = report.getHistory();
        return !named.isEmpty()
                && historyId
                        .map(only -> !only.bytes().equals(named))
                        .orElseGet(
                                () -> areMoreThanF(other -> !other.getHistory().isEmpty()
                                        && !other.getHistory().equals(named)));
    }

    private boolean areMoreThanF(Predicate<LinkReport> which) {
        return reports.entrySet().stream()
                        .filter(report -> group.votes(report.getKey()) && which.test(report.getValue()))
                        .count()
                > group.size().f();
    }
}
