package org.kingcobra.sim.jqwik;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.kingcobra.sim.junit.Orders;

/** jqwik runs the same sequences as {@code @SimTest}. */
class CommandSequenceProperties {
    @Provide
    Arbitrary<CommandSequence> sequences() {
        return CommandSequence.of(sim -> Orders.describe(sim, Orders.Bug.NONE));
    }

    /** It is not tagged as heavy, because two sequences may have no command that succeeds. */
    @Property(tries = 100)
    void aCorrectServicePasses(@ForAll("sequences") CommandSequence sequence) {
        sequence.check();
    }

    /** This bug shows only if the replica has classes of its own. */
    @Example
    void aStaticCacheIsFoundAndShrunk() {
        Stream<CommandSequence> sequences =
                CommandSequence.of(sim -> Orders.describe(sim, Orders.Bug.CACHES_STATICALLY)).generator(1).stream(
                                new Random(1))
                        .limit(200)
                        .map(shrinkable -> shrinkable.value());

        String report =
                String.valueOf(assertThrows(AssertionError.class, () -> sequences.forEach(CommandSequence::check))
                        .getMessage());

        assertTrue(
                report.contains("harness.restartReplica();") && report.contains("requests after the set-up: 2,"),
                report);
    }
}
