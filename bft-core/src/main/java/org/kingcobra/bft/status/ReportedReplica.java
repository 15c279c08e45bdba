package org.kingcobra.bft.status;

import java.time.Instant;
import java.util.List;
import org.apiguardian.api.API;

/**
 * A replica that clients have reported for false answers to unordered reads within the last day. This is testimony: such
 * answers are not signed, so a report proves nothing, and has no effect on the replica.
 *
 * @param replica the replica's id
 * @param clients how many clients have reported it, up to {@value #CLIENTS_MAX}
 * @param last the agreed time of the latest report
 */
@API(status = API.Status.EXPERIMENTAL)
public record ReportedReplica(int replica, int clients, Instant last) {
    /** The group keeps this many of the latest reporters of each replica. */
    public static final int CLIENTS_MAX = 16;

    /**
     * The group's answer to the question for its reports.
     *
     * @param replicas by ascending id
     */
    @API(status = API.Status.INTERNAL)
    public record Listing(List<ReportedReplica> replicas) {}
}
