package org.kingcobra.cli.flow;

import org.junit.jupiter.api.Tag;

/** A million transfers, also without Spark. */
@Tag("nightly")
class LargeRecountIT extends RecountIT {
    @Override
    boolean isLarge() {
        return true;
    }
}
