package org.kingcobra.bft.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FaultThresholdTest {
    @Test
    void fewerThanAThirdOfTheReplicasMayBeFaulty() {
        assertEquals(
                List.of(1, 1, 2, 3, 10, 33),
                Stream.of(4, 6, 7, 10, 31, 100).map(n -> new GroupSize(n).f()).toList());
    }
}
