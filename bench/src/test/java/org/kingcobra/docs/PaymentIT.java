package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.MacCoin;

class PaymentIT {
    // payment
    static long pay(Identity mint, Identity alice, Identity bob) {
        Mount ledger = Ledger.mount(LedgerConfiguration.usual(mint.id(), 1_000_000)); // a million in all, at most
        try (ReplicaGroup group = Replicas.embedded(4, ledger);
                Client atMint = group.client(mint);
                Client atAlice = group.client(alice)) {
            new MacClient(atMint).mint(1, 10, alice.id()).join(); // ten coins of 1 for Alice
            MacClient wallet = new MacClient(atAlice);
            MacCoin coin = wallet.coins().join().get(0);
            coin.move(bob.id()).join(); // Bob's now: nobody can move it a second time but Bob
            return wallet.balance(bob.id()).join();
        }
    }
    // end

    @Test
    void theReadmesPaymentArrives() throws IOException {
        assertEquals(1, pay(Identities.generate(), Identities.generate(), Identities.generate()));
        Path module = Path.of("").toAbsolutePath();
        List<String> source = Files.readAllLines(module.resolve("src/test/java/org/kingcobra/docs/PaymentIT.java"));
        String tested = String.join(
                "\n",
                source.subList(source.indexOf("    // payment") + 1, source.indexOf("    // end")).stream()
                        .map(line -> line.replaceFirst("^    ", ""))
                        .toList());
        assertTrue(Files.readString(module.resolveSibling("README.md")).contains("```java\n" + tested + "\n```"));
    }
}
