package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.kingcobra.market.MarketBench.BELLA;
import static org.kingcobra.market.MarketBench.SALLY;
import static org.kingcobra.market.MarketBench.bytes;
import static org.kingcobra.market.MarketBench.done;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.ClientMemory;
import org.kingcobra.bft.GroupStoppedException;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.Wallet;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.testing.FailingClient;

/** The wallet records orders as it records payments. */
class OrderMemoryTest {
    private final MarketBench bench = MarketBench.withSally();
    private final List<ByteString> disk = new ArrayList<>();

    private FailingClient program() {
        FailingClient client = new FailingClient(bench.harness, BELLA).losingEvents();
        Wallet.open(client, new ClientMemory() {
            @Override
            public List<ByteString> read() {
                return List.copyOf(disk);
            }

            @Override
            public void append(ByteString entry) {
                disk.add(entry);
            }

            @Override
            public void replace(List<ByteString> entries) {
                disk.clear();
                disk.addAll(entries);
            }
        });
        return client;
    }

    @Test
    void aBuyerWhoseProgramStartsAgainAfterAnUnansweredOrderOrdersOnce() {
        FailingClient client = program();
        PurchaseOrder order = bench.haircut(1);
        client.losesAnswer = true;
        assertThrows(
                CompletionException.class,
                () -> new MarketClient(client).request(order).join());
        FailingClient restarted = program();
        assertEquals(7, new MacClient(restarted).coins().join().orThrow().size());
        MarketClient.Settled settled =
                new MarketClient(restarted).settle().join().orThrow().get(0);
        assertEquals(order, settled.order());
        done(bench.client(SALLY)
                .submit(new ReplyToRequest(settled.answer().orThrow().id(), 30, bytes("cut"))));
        assertEquals(List.of(), new MarketClient(restarted).settle().join().orThrow());
        assertEquals(70, bench.balance(BELLA));
    }

    @Test
    void anOrderThatWasNeverSentIsNotMadeLaterAndItsCoinsAreFree() {
        FailingClient client = program();
        MarketClient bella = new MarketClient(client);
        client.refusal = Optional.of(new GroupStoppedException("three replicas have stopped"));
        assertThrows(GroupStoppedException.class, () -> bella.request(bench.haircut(1)));
        done(bella.request(bench.haircut(1)));
        assertEquals(1, new MarketClient(program()).settle().join().orThrow().size());
        assertEquals(70, bench.balance(BELLA));
    }

    /** The retry is not sent, but the first attempt may still be in flight. */
    @Test
    void anOrderWhoseOutcomeIsOpenKeepsItsCoins() {
        FailingClient client = program();
        MarketClient bella = new MarketClient(client);
        PurchaseOrder order = bench.haircut(1);
        client.losesAnswer = true;
        assertThrows(CompletionException.class, () -> bella.request(order).join());
        client.refusal = Optional.of(new GroupStoppedException("three replicas have stopped"));
        assertThrows(GroupStoppedException.class, () -> bella.request(order));
        assertThrows(IllegalStateException.class, () -> bella.request(bench.haircut(3)));
        assertEquals(order.message(), done(bella.request(order)).id().message());
    }
}
