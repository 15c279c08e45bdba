package org.kingcobra.bench.compare;

import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.common.primitives.Longs;
import org.junit.jupiter.api.Test;
import org.kingcobra.bench.load.internal.LoadFailedException;

class ValueTableTest {
    @Test
    void aSystemThatRepeatsAnAnswerFailsTheLoad() {
        Runnable honest = ValueTable.putting(new ValueTable());
        honest.run();
        honest.run();
        Runnable lazy = ValueTable.putting(value -> Longs.toByteArray(1));
        lazy.run();
        assertThrows(LoadFailedException.class, lazy::run);
    }
}
