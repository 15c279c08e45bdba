package org.kingcobra.sim.protocol;

import org.junit.jupiter.api.Tag;

/** The same outages under more seeds. */
@Tag("nightly")
@Tag("long")
class LongFreshTimeScenariosTest extends FreshTimeScenariosTest {
    @Override
    int seeds() {
        return 10;
    }
}
