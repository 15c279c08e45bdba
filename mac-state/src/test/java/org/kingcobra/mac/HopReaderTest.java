package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ImmutableList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.HopReader.CoinMove;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.ledger.HopKind;

class HopReaderTest {
    private final PureLedger pure = new PureLedger(Cast.CONFIGURATION, TransferRule::new);
    private final ClientId alice = Cast.ALICE.id();
    private final ClientId bob = Cast.BOB.id();

    @Test
    void changeIsNoNewMoney() {
        pure.execute(Cast.MINT.id(), new Mint(100, 1, alice));
        pure.executeAsService(alice, new Money.Pay(bob, 23)).orThrow();
        Map<ClientId, Long> netReceived = new HashMap<>();
        new HopReader(pure::read).forEachRemaining(move -> {
            netReceived.merge(move.payer(), -move.value(), Long::sum);
            netReceived.merge(move.payee(), move.value(), Long::sum);
        });
        assertEquals(
                List.of(-100L, 77L, 23L),
                Stream.of(Cast.MINT.id(), alice, bob).map(netReceived::get).toList());
    }

    @Test
    void aFailedPageIsReadAgainAndLaterHopsAreLeftOut() {
        pure.execute(Cast.MINT.id(), new Mint(1, HopReader.PAGE_HOPS_MAX, alice));
        pure.execute(alice, LedgerCommands.transfer(List.of(Cast.spend(7, 0, Cast.BOB))));
        AtomicInteger reads = new AtomicInteger();
        HopReader reader = new HopReader(
                query -> reads.incrementAndGet() == 3 ? Reply.refused(CoreStatus.TOO_MUCH_WORK) : pure.read(query));
        pure.execute(Cast.MINT.id(), new Mint(1, 1, bob));
        assertThrows(IllegalStateException.class, () -> reader.forEachRemaining(move -> {}));
        assertEquals(
                List.of(new CoinMove(
                        HopReader.PAGE_HOPS_MAX + 1, 2, new CoinId(7), 1, HopKind.TRANSFERRED, alice, bob, 1)),
                ImmutableList.copyOf(reader));
    }

    @Test
    void queriesBeyondTheLimitsAreRefusedAndOthersArePaidFor() {
        Cast cast = Cast.withThreeCoins();
        cast.done(Cast.MINT, new Mint(1, 9_000, alice));
        assertThrows(IllegalArgumentException.class, () -> new HopsAfter(-1, 1));
        assertThrows(IllegalArgumentException.class, () -> new HopsAfter(0, -1));
        assertThrows(IllegalArgumentException.class, () -> new HopsAfter(0, HopReader.PAGE_HOPS_MAX + 1));
        assertFalse(cast.does(Cast.BOB, new HopsAfter(9_003, 1)).isDone());
        assertFalse(cast.does(Cast.BOB, new HopsAfter(Long.MAX_VALUE, 2)).isDone());
        assertTrue(cast.harness
                .unwrap(BatchExecutor.class)
                .read(NamedRequest.TAG, NamedRequest.payloadOf(new HopsAfter(8_003, 1_000)))
                .isDone());
        assertTrue(cast.harness.unwrap(BatchExecutor.class).readSteps() > 90_000);
    }
}
