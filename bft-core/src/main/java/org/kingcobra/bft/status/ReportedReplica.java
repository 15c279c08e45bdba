package org.kingcobra.bft.status;

import java.time.Instant;
import java.util.List;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;

/**
 * A replica that clients have reported for false answers to unordered reads within the last day. This is testimony: such
 * answers are not signed, so a report proves nothing, and has no effect on the replica.
 *
 * @param replica the replica's id
 * @param clients how many clients have reported it, up to {@value #CLIENTS_MAX}
 * @param last the agreed time of the latest report
 * @param reporters those clients, the latest first; empty unless the reader is of the authority, or a viewer
 */
@API(status = API.Status.EXPERIMENTAL)
public record ReportedReplica(int replica, int clients, Instant last, List<ClientId> reporters) {
    /** The group keeps this many of the latest reporters of each replica. */
    public static final int CLIENTS_MAX = 16;

    /** Copies the list. */
    public ReportedReplica {
        reporters = List.copyOf(reporters);
    }

    /**
     * The group's answer to the question for its reports.
     *
     * @param replicas by ascending id
     */
    @API(status = API.Status.INTERNAL)
    public record Listing(List<ReportedReplica> replicas) {}
}
