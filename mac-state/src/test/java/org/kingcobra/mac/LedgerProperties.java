package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.math.BigInteger;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterContainer;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.testing.ShareOfTries;

class LedgerProperties {
    static final int STEPS = 1_000;

    private static final Set<LedgerStatus> REACHED = EnumSet.noneOf(LedgerStatus.class);

    /** Lists start at full length, so that the operations can be counted, and still shrink. */
    private static final RandomDistribution ALWAYS_LONGEST = new RandomDistribution() {
        @Override
        public RandomNumericGenerator createGenerator(int genSize, BigInteger min, BigInteger max, BigInteger center) {
            return random -> max;
        }
    };

    /** With the next property, this runs a million operations. */
    @Property(tries = 850, edgeCases = EdgeCasesMode.NONE)
    @Tag("full")
    void manyMoreOperationsKeepThemToo(@ForAll("steps") List<Step> steps) {
        operationsOnCoinsKeepReferencesOwnershipAndValue(steps);
    }

    /** Each operation is compared with the model. */
    @Property(tries = 150, edgeCases = EdgeCasesMode.NONE)
    @Tag("heavy")
    void operationsOnCoinsKeepReferencesOwnershipAndValue(@ForAll("steps") List<Step> steps) {
        CoinOperations operations = new CoinOperations(TransferRule::new);
        operations.run(steps);
        REACHED.addAll(operations.reached);
    }

    @AfterContainer
    static void everyAnswerToATransferWasGiven() {
        if (ShareOfTries.of(100) < 100) {
            return; // The rare answers need all tries, which the second tier runs.
        }
        Set<LedgerStatus> expected = EnumSet.range(LedgerStatus.DONE, LedgerStatus.COIN_NAMED_TWICE);
        expected.add(LedgerStatus.COIN_MOVED_TOO_OFTEN);
        expected.remove(LedgerStatus.RECEIVER_UNKNOWN); // The model names receivers by their keys.
        expected.remove(
                LedgerStatus.HOP_TOO_LONG_AGO); // This status needs more moves of one coin than there are steps.
        expected.removeAll(REACHED);
        assertEquals(Set.of(), expected);
    }

    @Property(tries = 30, edgeCases = EdgeCasesMode.NONE)
    @Tag("heavy")
    void aRefusedCommandLeavesTheRootAsItWas(@ForAll("steps") List<Step> steps) {
        new CoinOperations(TransferRule::new).watchingRefusals().run(steps);
    }

    @Property(tries = 30, edgeCases = EdgeCasesMode.NONE)
    @Tag("heavy")
    void replayAndRestoreGiveTheSameLedger(@ForAll("steps") List<Step> steps) {
        CoinOperations one = new CoinOperations(TransferRule::new);
        CoinOperations other = new CoinOperations(TransferRule::new);
        one.run(steps.subList(0, STEPS / 2));
        // One ledger computes its root after each step, and the other only at the end. That must not matter.
        assertEquals(one.ledger.root(), one.ledger.restored().root());
        one.run(steps.subList(STEPS / 2, STEPS));
        other.run(steps.subList(0, STEPS / 2));
        other.run(steps.subList(STEPS / 2, STEPS));
        assertEquals(one.ledger.root(), other.ledger.root());
        PureLedger restored = one.ledger.restored();
        assertEquals(one.ledger.root(), restored.root());
        assertEquals(List.of(), restored.ledger.audit());
        ClientId sender = Cast.ALICE.id();
        assertEquals(
                one.ledger.execute(sender, new TrailOf(new CoinId(1), 0)),
                restored.execute(sender, new TrailOf(new CoinId(1), 0)));
    }

    @Provide
    static Arbitrary<List<Step>> steps() {
        return steps(STEPS);
    }

    static Arbitrary<List<Step>> steps(int count) {
        return Arbitraries.integers()
                .between(0, Step.NUMBERS - 1)
                .withDistribution(RandomDistribution.uniform())
                .map(Step::of)
                .list()
                .ofMaxSize(count)
                .withSizeDistribution(ALWAYS_LONGEST);
    }
}
