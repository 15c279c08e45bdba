package org.kingcobra.cli.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.status.ServiceStatus;

class ServiceLinesTest {
    private static final ServiceStatus LEDGER = new ServiceStatus(1, "ledger", 1, 1, 1, 2, List.of());
    private static final ServiceStatus OLD_SHOP = new ServiceStatus(2, "shop", 1, 1, 1, 2, List.of());
    private static final ServiceStatus NEW_SHOP = new ServiceStatus(2, "shop", 1, 2, 1, 2, List.of(2, 3));
    private static final ServiceStatus BILLING = new ServiceStatus(3, "billing", 1, 1, 0, 0, List.of(2, 3));

    private static List<String> lines(Map<Integer, List<ServiceStatus>> byReplica) {
        return ServiceLines.of(new TreeMap<>(byReplica), id -> id < 4).lines().toList();
    }

    @Test
    void aHalfUpgradedGroupNamesTheReplicasThatHoldItUp() {
        List<ServiceStatus> upgraded = List.of(LEDGER, NEW_SHOP, BILLING);
        assertEquals(
                List.of(
                        "service versions, at every replica that answered: ledger 1",
                        "service billing: not active yet; replica 0 runs 1, 1 runs 1, 2 runs none; version 1 waits for replicas 2, 3 (upgrade them, or see 'govern upgrade')",
                        "service shop: version 1 active since batch 2; replica 0 runs 1-2, 1 runs 1-2, 2 runs 1; version 2 waits for replicas 2, 3 (upgrade them, or see 'govern upgrade')"),
                lines(Map.of(0, upgraded, 1, upgraded, 2, List.of(LEDGER, OLD_SHOP), 3, List.of())));
    }

    @Test
    void standbysNeitherOutvoteTheVotersNorBlameThem() {
        List<ServiceStatus> claims = List.of(new ServiceStatus(2, "shop", 9, 9, 9, 7, List.of(0)), LEDGER);
        assertEquals(
                List.of(
                        "service ledger: not active yet; replica 0 runs none, 4 runs 1, 5 runs 1",
                        "service shop: version 1 active since batch 2; replica 0 runs 1, 4 runs 9, 5 runs 9"),
                lines(Map.of(0, List.of(OLD_SHOP), 4, claims, 5, claims)));
    }

    @Test
    void oneFaultyReportNeitherChangesTheActiveVersionNorAddsALine() {
        ServiceStatus claim = new ServiceStatus(2, "shop", 9, 9, 9, 7, List.of());
        List<String> lines = lines(Map.of(
                0,
                List.of(claim, new ServiceStatus(5, "x\n4 of 4 ready", 1, 1, 1, 1, List.of())),
                1,
                List.of(OLD_SHOP),
                2,
                List.of(OLD_SHOP)));
        assertEquals(
                "service shop: version 1 active since batch 2; replica 0 runs 9, 1 runs 1, 2 runs 1", lines.get(0));
        assertEquals(2, lines.size());
    }
}
