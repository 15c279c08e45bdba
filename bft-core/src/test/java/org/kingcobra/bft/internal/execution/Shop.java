package org.kingcobra.bft.internal.execution;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;

/** The second release of a service. Its version 2 adds the command "price", a map, a cell and work on agreed time. */
public final class Shop implements Service {
    public static final int TAG = 1;
    public static final Mount OLD = Mounts.of(TAG, "shop", space -> adding(space, 1));
    public static final Mount NEW = Mounts.of(TAG, "shop", Shop::new).withVersions(1, 2);
    public static final Mount BILLING = Mounts.of(2, "billing", space -> adding(space, 1));

    private final StateSpace space;
    private final Service first;
    private final ReplicatedMap<String, Long> prices;
    private final ReplicatedCell<Long> lastMicros;

    private Shop(StateSpace space) {
        this.space = space;
        this.first = adding(space, 1);
        this.prices = space.map("prices", Codec.STRING, Codec.LONG);
        this.lastMicros = space.cell("last-time", Codec.LONG, 0L);
    }

    /** A service whose only command is "add". */
    public static Service adding(StateSpace space, long step) {
        ReplicatedCell<Long> stock = space.cell("stock", Codec.LONG, 0L);
        return (command, context) -> {
            if (!command.payload().toStringUtf8().equals("add")) {
                return Reply.malformed("unknown command");
            }
            stock.set(stock.get() + step);
            return Reply.done(stock.get().toString());
        };
    }

    @Override
    public Reply apply(Ordered command, Context context) {
        if (space.version() < 2 || !command.payload().toStringUtf8().equals("price")) {
            return first.apply(command, context);
        }
        prices.put("tea", prices.getOrDefault("tea", 0L) + 1);
        return Reply.done(prices.get("tea").orElseThrow().toString());
    }

    @Override
    public Reply read(ByteString query) {
        return Reply.done("version " + space.version() + " at " + lastMicros.get());
    }

    @Override
    public void onTime(Ordered cause, Context context) {
        if (space.version() >= 2) {
            lastMicros.set(cause.agreedTimeMicros());
        }
    }
}
