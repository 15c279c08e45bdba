package org.kingcobra.sim.protocol;

import org.junit.jupiter.api.Tag;

/** The pauses in docs/internals/failover.md are those of this many seeds. */
@Tag("nightly")
@Tag("long")
class LongFailoverTest extends FailoverTest {
    @Override
    int seeds() {
        return 30;
    }
}
