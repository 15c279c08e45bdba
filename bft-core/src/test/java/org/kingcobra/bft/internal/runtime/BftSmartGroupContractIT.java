package org.kingcobra.bft.internal.runtime;

import org.junit.jupiter.api.Tag;
import org.kingcobra.bft.GroupOptions;

/** The published BFT-SMaRt artifact behind its adapter. */
@Tag("nightly")
class BftSmartGroupContractIT extends ReplicaGroupContract {
    @Override
    protected GroupOptions engine() {
        return GroupOptions.DEFAULT.withEngine("bftsmart");
    }

    @Override
    protected int replicas() {
        return 4;
    }

    @Override
    protected int lives() {
        return 3;
    }
}
