package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.HostStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.ReplicaHost;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph;
import org.kingcobra.mac.ledger.HopKind;

class HopReaderTest {
    private final PureLedger pure = new PureLedger(Cast.CONFIGURATION, TransferRule::new);
    private final ClientId alice = Cast.ALICE.id();
    private final ClientId bob = Cast.BOB.id();

    @Test
    void changeIsNoNewMoney() {
        pure.execute(Cast.MINT.id(), LedgerCommands.mint(100, 1, alice));
        assertEquals(23, pure.ledger.fine(alice, bob, 23, pure.cause(bob)));
        MoneyFlowGraph<ClientId> graph = MoneyFlowGraph.of(new HopReader(pure.ledger::read));
        assertEquals(
                List.of(-100L, 77L, 23L),
                Stream.of(Cast.MINT.id(), alice, bob).map(graph::storage).toList());
    }

    @Test
    void aFailedPageIsReadAgainAndLaterHopsAreLeftOut() {
        pure.execute(Cast.MINT.id(), LedgerCommands.mint(1, HopReader.PAGE_HOPS_MAX, alice));
        pure.execute(alice, LedgerCommands.transfer(List.of(Cast.spend(7, 0, Cast.BOB))));
        AtomicInteger reads = new AtomicInteger();
        HopReader reader = new HopReader(query ->
                reads.incrementAndGet() == 3 ? Reply.refused(HostStatus.TOO_MUCH_WORK) : pure.ledger.read(query));
        pure.execute(Cast.MINT.id(), LedgerCommands.mint(1, 1, bob));
        assertThrows(IllegalStateException.class, () -> reader.forEachRemaining(move -> {}));
        assertEquals(
                List.of(new CoinMove(
                        HopReader.PAGE_HOPS_MAX + 1, 2, new CoinId(7), 1, HopKind.TRANSFERRED, alice, bob, 1)),
                ImmutableList.copyOf(reader));
    }

    @Test
    void queriesBeyondTheLimitsAreRefusedAndOthersArePaidFor() {
        Cast cast = Cast.withThreeCoins();
        cast.done(Cast.MINT, LedgerCommands.mint(1, 9_000, alice));
        for (ByteString query : List.of(
                ByteString.EMPTY,
                ByteString.copyFromUtf8("?"),
                HopReader.query(-1, 1),
                HopReader.query(0, -1),
                HopReader.query(0, HopReader.PAGE_HOPS_MAX + 1),
                HopReader.query(9_003, 1),
                HopReader.query(Long.MAX_VALUE, 2))) {
            assertFalse(cast.ledger().read(query).isDone());
        }
        assertTrue(cast.harness
                .unwrap(ReplicaHost.class)
                .read(Ledger.TAG, HopReader.query(8_003, 1_000))
                .isDone());
        assertTrue(cast.harness.unwrap(ReplicaHost.class).readSteps() > 90_000);
    }
}
