package org.kingcobra.shop;

import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.kingcobra.bft.Client;

/** An operation for {@code kingcobra bench --operation}: it restocks one of a thousand goods of the {@link Inventory}. */
public final class Restocking implements Consumer<Client> {
    @Override
    public void accept(Client client) {
        client.call(new Inventory.Restock("sku-" + ThreadLocalRandom.current().nextInt(1_000), 1));
    }
}
