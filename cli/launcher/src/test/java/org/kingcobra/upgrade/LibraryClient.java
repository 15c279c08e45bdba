package org.kingcobra.upgrade;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Receipt;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.mac.LedgerEvents;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.Money;

/** An application for the library of any release. It must use only the stable API of the first one. */
public final class LibraryClient {
    private LibraryClient() {}

    /** The arguments are the group files beside the keys of alice and of bob, and a new file for a receipt. */
    public static void main(String[] arguments) throws IOException {
        try (Client alice = connect(arguments[0], "alice");
                Client bob = connect(arguments[1], "bob")) {
            long before = balance(bob);
            Money.Pay once = new Money.Pay(bob.id(), 7, "library");
            System.out.println("repeated "
                    + RequestIds.call(alice, "library", once).equals(RequestIds.call(alice, "library", once)));

            CompletableFuture<Long> received = new CompletableFuture<>();
            bob.on(
                    LedgerEvents.Received.class,
                    LedgerEvents.Posted.subject(bob.id()),
                    event -> received.complete(event.payment().amount()));
            Receipt<?> receipt = alice.receipt(new Money.Pay(bob.id(), 5, "receipt"));
            receipt.answer().orThrow();
            Files.write(Path.of(arguments[2]), receipt.file().toByteArray());
            System.out.println("received " + received.join());

            try {
                alice.call(new Money.Pay(bob.id(), 1_000_000_000, "too much"));
            } catch (RefusedException e) {
                System.out.println("refused");
            }
            System.out.println("gained " + (balance(bob) - before));
        }
    }

    private static Client connect(String file, String name) {
        GroupConfig config = GroupConfig.load(Path.of(file));
        return Clients.connect(config, config.identity(name));
    }

    private static long balance(Client client) {
        return client.call(new BalancesOf(List.of(client.id()))).get(0).value();
    }
}
