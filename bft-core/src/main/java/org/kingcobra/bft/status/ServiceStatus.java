package org.kingcobra.bft.status;

import java.util.List;

/**
 * One mounted service as one replica sees it (docs/how-to/release-a-change.md).
 *
 * @param oldestVersion the oldest version that this replica's code can run
 * @param newestVersion the newest one
 * @param activeVersion the version that the group runs; 0 while the group has not activated the service
 * @param sinceSequence the first batch under that version; 0 if there is none
 * @param awaitedVoters the voters that have not announced {@code newestVersion}, ascending; empty if that version is
 *     active
 */
public record ServiceStatus(
        int tag,
        String name,
        int oldestVersion,
        int newestVersion,
        int activeVersion,
        long sinceSequence,
        List<Integer> awaitedVoters) {
    public ServiceStatus {
        awaitedVoters = List.copyOf(awaitedVoters);
    }
}
