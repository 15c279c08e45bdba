package org.kingcobra.bft.internal.runtime.embedded;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.internal.contract.ReplicaGroupContract;

/** The library's own ordering protocol: as services are tested on it, and as it tolerates faults. */
class SmartGroupContractTest {
    @Nested
    @Tag("full")
    class OneReplica extends ReplicaGroupContract {
        @Override
        protected GroupOptions engine() {
            return GroupOptions.DEFAULT;
        }

        @Override
        protected int replicas() {
            return 1;
        }

        @Override
        protected int groupsToStart() {
            return 100;
        }
    }

    @Nested
    class FourReplicas extends ReplicaGroupContract {
        @Override
        protected GroupOptions engine() {
            return GroupOptions.DEFAULT;
        }

        @Override
        protected int replicas() {
            return 4;
        }

        @Override
        protected int groupsToStart() {
            return 100;
        }
    }
}
