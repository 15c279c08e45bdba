package org.kingcobra.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.archive.backup.GroupRecord;

class StandardServicesTest {
    @Test
    void addedServicesKeepTheSettingsOfTheBootstrap() throws UsageException {
        Map<String, String> all = new HashMap<>(StandardServices.settings(List.of()));
        all.put("supplyCap", "77");
        Map<String, String> bootstrapped = StandardServices.select("ledger,fusion", all);
        assertEquals(
                GroupRecord.servicesOf(StandardServices.mounts(StandardServices.select("ledger,fusion,court", all))),
                GroupRecord.servicesOf(StandardServices.mounts(StandardServices.extend(bootstrapped, "ledger,court"))));
    }
}
