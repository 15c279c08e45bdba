package org.kingcobra.sim.live;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.fault.Behavior;

class FaultyLinksTest {
    private final List<Identity> keys =
            Stream.generate(Identities::generate).limit(4).toList();
    private final Genesis genesis =
            new Genesis(Identities.nonce(), keys.stream().map(Identity::id).toList());

    @Test
    void aReplicaWithoutAKnownKeyIsRejected() {
        try (FaultyLinks links =
                new FaultyLinks(keys, EngineSettings.DEFAULT, () -> genesis, genesis::groupId, replica -> fail())) {
            assertThrows(IllegalArgumentException.class, () -> links.begin(4, Behavior.SILENT));
        }
    }

    /** A test would otherwise pass against a replica that has stopped misbehaving. */
    @Test
    @Timeout(60)
    void anExceptionInABehaviorReachesTheTest() throws InterruptedException {
        RuntimeException bug = new IllegalArgumentException("a bug");
        // Both behaviors run on one thread, so the first has failed when the second begins.
        CountDownLatch begun = new CountDownLatch(2);
        FaultyLinks links = new FaultyLinks(keys, EngineSettings.DEFAULT, () -> genesis, genesis::groupId, replica -> {
            begun.countDown();
            throw bug;
        });
        links.begin(0, Behavior.CORE_COMMANDS);
        links.begin(1, Behavior.CORE_COMMANDS);
        begun.await();

        assertSame(bug, assertThrows(IllegalStateException.class, links::close).getCause());
        links.close(); // A second call has no effect.
    }
}
