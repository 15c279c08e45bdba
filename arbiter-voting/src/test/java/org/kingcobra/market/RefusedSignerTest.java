package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.market.MarketBench.BELLA;
import static org.kingcobra.market.MarketBench.SALLY;
import static org.kingcobra.market.MarketBench.SIMON;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.JointTransaction;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.MacTransaction;

class RefusedSignerTest {
    private final MarketBench bench = MarketBench.empty();

    private MacClient wallet(Identity sender) {
        return new MacClient(bench.harness.client(sender));
    }

    @Test
    void aRefusedClientCannotTradeThroughAnotherSender() {
        long deadline = MarketBench.START + MarketBench.HOUR;
        MacTransaction buying = wallet(BELLA)
                .transaction()
                .pay(wallet(BELLA).coins().join().orThrow().get(0), SALLY.id());
        bench.harness.client(MarketBench.MINT).call(new DefineAsset("haircut", SALLY.id()));
        bench.harness.client(SALLY).call(new MintAmount(1, SALLY.id()).in("haircut"));
        MacTransaction selling = wallet(SALLY)
                .transaction()
                .pay(wallet(SALLY).in("haircut").coins().join().orThrow().get(0), BELLA.id());
        JointTransaction terms = buying.propose("", deadline).and(selling.propose("", deadline));
        JointTransaction sale = buying.sign(selling.sign(terms, SALLY), BELLA);
        for (Identity trader : List.of(BELLA, SALLY, SIMON)) {
            bench.suspend(trader);
            bench.refused(MarketStatus.SERVICE_REFUSED, () -> wallet(SIMON).commit(sale));
            bench.readmit(trader);
        }
        MarketBench.done(wallet(SIMON).commit(sale));
        assertEquals(MarketBench.COIN_VALUE, bench.balance(SALLY));
    }
}
