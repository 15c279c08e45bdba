package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.contract.Counter;
import org.kingcobra.bft.internal.runtime.net.NetworkDriver;

class ReplicaClocksTest {
    private static final List<Mount> MOUNTS = List.of(Mount.of(Counter::new));

    /** The group may close just after the timer has checked that it is open. */
    @Test
    void aTickThatMeetsAClosedGroupSaysNothing() {
        ReplicaGroup group = Replicas.embedded(1, MOUNTS.get(0));
        ReplicaHandle.Self self = new ReplicaHandle.Self(group.genesis(), 0, Identities.generate());
        RunningReplica replica = new RunningReplica(
                self,
                ReplicaSetup.embedded(self, MOUNTS, GroupOptions.DEFAULT, Ed25519.fastest()),
                Links.TO_CLIENTS_ONLY,
                NetworkDriver.NONE);
        replica.attach((GroupClient) group.client(self.identity()));
        ReplicaClocks clocks = new ReplicaClocks(List.of(replica), GroupOptions.DEFAULT);
        group.close();
        assertDoesNotThrow(() -> clocks.onTimer(System.nanoTime() + TimeUnit.DAYS.toNanos(1)));
        assertThrows(GroupClosedException.class, clocks::reportNow); // A direct caller gets the exception.
    }
}
