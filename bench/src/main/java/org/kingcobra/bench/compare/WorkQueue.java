package org.kingcobra.bench.compare;

import com.google.protobuf.ByteString;
import java.util.concurrent.atomic.LongAdder;
import org.kingcobra.bench.measure.ItemLoad;
import org.kingcobra.bench.measure.Load;
import org.kingcobra.bft.Client;
import org.kingcobra.market.MarketCommands.Acknowledge;
import org.kingcobra.market.MarketCommands.ClaimItem;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MarketLimits;

/** A queue of the market, whose owner enqueues, claims and acknowledges each item. */
final class WorkQueue {
    private static final String NAME = "jobs";
    private static final ByteString BODY = ByteString.copyFrom(new byte[ItemLoad.ITEM_BYTES]);

    private WorkQueue() {}

    /** Creates the queue. The load ends with the owner's client. */
    static Load load(Client owner, int producers) {
        owner.call(new CreateQueue(NAME, producers));
        LongAdder consumed = new LongAdder();
        return new ItemLoad(
                producers,
                producer -> {
                    owner.call(new Enqueue(NAME, BODY));
                    long number = owner.call(new ClaimItem(NAME, MarketLimits.LEASE_MICROS_MAX))
                            .item()
                            .number();
                    owner.call(new Acknowledge(NAME, number));
                    consumed.increment();
                },
                consumed::sum);
    }
}
