package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.service.Services;
import org.kingcobra.shop.Inventory;
import org.kingcobra.shop.Inventory.Confirm;
import org.kingcobra.shop.Inventory.Expired;
import org.kingcobra.shop.Inventory.Hold;
import org.kingcobra.shop.Inventory.Reserve;
import org.kingcobra.shop.Inventory.Restock;
import org.kingcobra.shop.Inventory.Stock;
import org.kingcobra.shop.Inventory.StockOf;

@Tag("smoke")
class QuickstartIT {
    // state machine
    static final class Guestbook implements StateMachine {
        private String entries = "";

        @Override
        public Reply apply(Ordered command) { // the same on every replica: no clock, no randomness, no HashMap order
            entries += command.payload().toStringUtf8() + "\n";
            return Reply.done(entries);
        }

        @Override
        public ByteString snapshot() {
            return ByteString.copyFromUtf8(entries);
        }

        @Override
        public void restore(ByteString snapshot) {
            entries = snapshot.toStringUtf8();
        }
    }
    // end

    // quickstart
    static Stock buyTea() {
        try (ReplicaGroup group = Replicas.embedded(4, Services.mount(Inventory::new)); // one of four may be faulty
                Client alice = group.client(Identities.generate())) {
            alice.on(Expired.class, expired -> System.out.println("too late for " + expired.hold()));
            alice.call(new Restock("tea", 10)); // signed by Alice, ordered, executed by all, answered by f+1 alike
            Hold hold = alice.call(new Reserve("tea", 3, Duration.ofMinutes(1)));
            alice.call(new Confirm(hold.id()));
            return alice.call(new StockOf("tea")); // Stock[free=7, held=0]
        }
    }
    // end

    @Test
    void theQuickstartRuns() {
        assertEquals(new Stock(7, 0), buyTea());
    }

    @Test
    void theStateMachineRuns() {
        try (ReplicaGroup group = Replicas.embedded(4, Guestbook::new);
                Client alice = group.client(Identities.generate())) {
            alice.execute("Alice was here");
            assertEquals(
                    "Alice was here\nand again\n", alice.execute("and again").text());
        }
    }

    @Test
    void theReadmeShowsTheInventoryByLineTwentyFive() throws IOException {
        List<String> readme = Files.readAllLines(Path.of("../README.md"));
        List<String> source = Files.readAllLines(Path.of("src/main/java/org/kingcobra/shop/Inventory.java"));
        List<String> shown = source.subList(source.indexOf("public final class Inventory {"), source.size());
        assertEquals(readme.indexOf("```java") + 1, Collections.indexOfSubList(readme, shown));
        assertTrue(readme.indexOf("```java") < 25);
        assertTrue(source.size() <= 65);
    }

    @Test
    void theReadmeShowsTheSimulationTestInTenLines() throws IOException {
        List<String> test =
                Files.readAllLines(Path.of("src/test/java/org/kingcobra/shop/InventorySimTest.java")).stream()
                        .dropWhile(line -> !line.contains("@SimTest"))
                        .takeWhile(line -> !line.equals("}"))
                        .map(line -> line.replaceFirst("^    ", ""))
                        .toList();
        assertTrue(test.size() > 1 && test.size() <= 10);
        assertTrue(Collections.indexOfSubList(Files.readAllLines(Path.of("../README.md")), test) >= 0);
    }

    @Test
    void theDocumentsShowThisCode() throws IOException {
        assertShown("quickstart", "../README.md");
        assertShown("state machine", "../docs/how-to/write-a-service.md");
    }

    private static void assertShown(String part, String document) throws IOException {
        List<String> tested = Files.readAllLines(Path.of("src/test/java/org/kingcobra/docs/QuickstartIT.java")).stream()
                .dropWhile(line -> !line.equals("    // " + part))
                .skip(1)
                .takeWhile(line -> !line.equals("    // end"))
                .map(line -> line.replaceFirst("^    ", ""))
                .toList();
        assertTrue(tested.size() > 1, part);
        assertTrue(Collections.indexOfSubList(Files.readAllLines(Path.of(document)), tested) >= 0, part);
    }
}
