package org.kingcobra.shop;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.testing.NamedClients;
import org.kingcobra.shop.Inventory.Confirm;
import org.kingcobra.shop.Inventory.Hold;
import org.kingcobra.shop.Inventory.Reserve;
import org.kingcobra.shop.Inventory.Restock;
import org.kingcobra.shop.Inventory.StockOf;

/** An operation in two roles for {@code kingcobra bench}: a supplier delivers an item, and a customer buys it. */
public final class Shopping implements Consumer<NamedClients> {
    private static final int GOODS = 5_000;

    /** Fills the inventory, because a handler that scans a map is fast while that map is empty. */
    public Shopping(NamedClients roles) {
        IntStream.range(0, GOODS)
                .mapToObj(number -> roles.client("supplier").submit(new Restock("sku-" + number, 1)))
                .toList()
                .forEach(answer -> answer.join().orThrow());
    }

    @Override
    public void accept(NamedClients roles) {
        String sku = "sku-" + ThreadLocalRandom.current().nextInt(GOODS);
        roles.client("supplier").call(new Restock(sku, 1));
        Client customer = roles.client("customer");
        customer.call(new StockOf(sku));
        Hold hold = customer.call(new Reserve(sku, 1, Duration.ofMinutes(5)));
        customer.call(new Confirm(hold.id()));
    }
}
