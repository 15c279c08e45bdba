package org.kingcobra.bft.internal.node.client;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.GroupSize;

/**
 * Finds an operation number above all that an identity has had executed, although f replicas are faulty (rule 16).
 * As in an unordered read, the Q-th smallest ACCEPT sequence is not below any earlier decision. Of 2f+1 replicas that
 * have executed so far, the (f+1)-th highest number lies between the numbers of two correct ones.
 */
public final class FirstOperationPoll {
    private record Report(long membership, long firstAccepted, long executed, long firstFree) {}

    private final Configuration configuration;
    private final Map<Integer, Report> reports = new TreeMap<>();

    public FirstOperationPoll(Configuration configuration) {
        this.configuration = configuration;
    }

    /** A replica's first ACCEPT sequence in a membership stays. Later ones would raise the bound for ever under load. */
    public void add(int replica, ReadMark mark, long firstFree) {
        if (configuration.votes(replica) && Membership.configurationOf(mark.membership()) == configuration.number()) {
            Report earlier = reports.get(replica);
            long accepted = earlier != null && earlier.membership == mark.membership()
                    ? earlier.firstAccepted
                    : mark.accepted();
            reports.put(replica, new Report(mark.membership(), accepted, mark.executed(), firstFree));
        }
    }

    /** Empty while the replicas must be asked again. */
    public Optional<Long> result() {
        GroupSize size = configuration.size();
        return reports.values().stream()
                .map(Report::membership)
                .distinct()
                .flatMap(membership -> reports.values().stream()
                        .filter(report -> report.membership == membership)
                        .map(Report::firstAccepted)
                        .sorted()
                        .skip(size.quorum() - 1L))
                .findFirst()
                .map(bound -> reports.values().stream()
                        .filter(report -> report.executed >= bound)
                        .map(Report::firstFree)
                        .sorted(Comparator.reverseOrder())
                        .toList())
                .filter(numbers -> numbers.size() >= size.f() + size.oneCorrect())
                .map(numbers -> numbers.get(size.f()));
    }
}
