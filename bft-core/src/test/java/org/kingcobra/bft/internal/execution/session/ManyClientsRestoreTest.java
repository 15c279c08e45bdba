package org.kingcobra.bft.internal.execution.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.testing.ServiceHarness;

class ManyClientsRestoreTest {
    /** More than 64 changes make the pages drop the keys that have no entry, so a restore must enter each window first. */
    @Test
    void aRestoredExecutorKeepsTheWindowsOfAllClientsInItsRoot() {
        ServiceHarness replica = ServiceHarness.with();
        for (int client = 0; client < 70; client++) {
            replica.execute(ServiceHarness.identity("client " + client), 1, ByteString.EMPTY);
        }
        assertEquals(replica.stateRoots(), replica.restoredCopy().stateRoots());
    }
}
