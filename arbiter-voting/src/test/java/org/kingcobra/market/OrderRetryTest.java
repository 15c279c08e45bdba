package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.kingcobra.market.MarketBench.BELLA;
import static org.kingcobra.market.MarketBench.SALLY;
import static org.kingcobra.market.MarketBench.bytes;
import static org.kingcobra.market.MarketBench.done;

import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.testing.FailingClient;

class OrderRetryTest {
    private final MarketBench bench = MarketBench.withSally();

    @Test
    void aBuyerWhoseProgramStartsAgainAfterAnUnansweredOrderOrdersOnce() {
        FailingClient client = new FailingClient(bench.harness, BELLA);
        Buy order = new Buy(MarketBench.HAIRCUT, 30, "short, please");
        client.losesAnswer = true;
        assertThrows(
                CompletionException.class,
                () -> RequestIds.submit(client, "cut", order).join());
        assertEquals(70, bench.balance(BELLA));

        RequestId request = RequestIds.call(bench.client(BELLA), "cut", order).request();
        done(bench.client(SALLY).submit(new ReplyToRequest(request, 30, bytes("cut"))));
        assertEquals(List.of(70L, 30L), List.of(bench.balance(BELLA), bench.balance(SALLY)));
    }
}
