package org.kingcobra.arbiter;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.HostStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Status;
import org.kingcobra.bft.Statuses;
import org.kingcobra.mac.LedgerStatus;

/** Every service's statuses have names, and no two services share a code: else a reply would show the name of another's. */
class StatusCatalogueTest {
    @Test
    void noTwoServicesShareACode() {
        Map<Integer, Status> byCode = new TreeMap<>();
        Arrays.stream(HostStatus.values()).forEach(status -> byCode.put(status.code(), status));
        for (Statuses.Catalogue catalogue : ServiceLoader.load(Statuses.Catalogue.class)) {
            for (Status status : catalogue.statuses()) {
                if (status.code() != HostStatus.DONE.code()) {
                    assertNull(byCode.put(status.code(), status), () -> "a second status has the code of " + status);
                }
            }
        }
        for (Status status : new Status[] {LedgerStatus.NOT_THE_OWNER}) {
            assertEquals(status, Statuses.of(Reply.ended(status, ByteString.EMPTY)));
        }
    }
}
