package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.reflect.Reflection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.model.Digest;
import org.slf4j.Logger;

class PeerLogTest {
    private final List<String> levels = new ArrayList<>();
    private final PeerLog log =
            new PeerLog(new ReplicaMonitor(0, () -> 0), Reflection.newProxy(Logger.class, (proxy, method, values) -> {
                levels.add(method.getName());
                return null;
            }));

    @Test
    void aPeerThatKeepsChangingItsHistoryGetsOneWarningOfEachKind() {
        for (int i = 0; i < 1_000; i++) {
            log.foreign(1, Digest.ZERO, Digest.hasher().add(i).digest());
            log.refused(1, Refusal.INVALID_PROOF);
        }
        assertEquals(2, Collections.frequency(levels, "warn"));

        log.foreign(2, Digest.ZERO, Digest.hasher().add(0).digest());

        assertEquals(3, Collections.frequency(levels, "warn"));
    }
}
