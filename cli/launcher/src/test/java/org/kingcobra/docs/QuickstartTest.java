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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

class QuickstartTest {
    private static final Path README = Path.of("../../README.md");
    private static final Pattern JAVA_BLOCK = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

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

    static Stock buyTea() {
        try (ReplicaGroup group = Replicas.embedded(4, Services.mount(Inventory::new)); // one of four may be faulty
                Client alice = group.client(Identities.generate())) {
            alice.on(Expired.class, expired -> System.out.println("too late for " + expired.hold()));
            alice.call(new Restock("tea", 10)); // signed by Alice, ordered, executed by all, answered by f+1 alike
            Hold hold = alice.call(new Reserve("tea", 3, Duration.ofMinutes(1)));
            alice.call(new Confirm(hold.id()));
            return alice.call(new StockOf("tea"));
        }
    }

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

    /** {@link ExampleProjectIT} runs that code. The README's layout is denser. */
    @Test
    void theReadmeShowsTheCodeOfTheExampleProject() throws IOException {
        List<String> files = List.of(
                "main/java/com/example/Tickets.java",
                "main/java/com/example/Main.java",
                "test/java/com/example/TicketsTest.java");
        List<String> blocks = JAVA_BLOCK
                .matcher(Files.readString(README))
                .results()
                .map(block -> block.group(1))
                .toList();
        assertEquals(files.size(), blocks.size());
        for (int i = 0; i < files.size(); i++) {
            String source = Files.readString(Path.of("../../docs/examples/project/src", files.get(i)));
            assertTrue(
                    source.replaceAll("\\s", "").contains(blocks.get(i).replaceAll("\\s", "")),
                    files.get(i) + " lacks\n" + blocks.get(i));
        }
    }

    @Test
    void theReadmeNamesEachModuleAndTheDependency() throws IOException {
        String readme = Files.readString(README);
        for (String module :
                List.of("bft-core", "mac-state", "arbiter-voting", "brooks-iyengar", "simulator", "bench")) {
            assertTrue(readme.contains("| [`" + module + "`](" + module + ") |"), module);
        }
        Matcher version =
                Pattern.compile("<version>.*</version>").matcher(Files.readString(README.resolveSibling("pom.xml")));
        assertTrue(version.find());
        assertTrue(readme.replaceAll("\\s", "").contains("<artifactId>bft-core</artifactId>" + version.group()));
    }

    @Test
    void theDocumentsShowThisCode() throws IOException {
        assertShown("state machine", "../../docs/how-to/use-a-state-machine.md");
    }

    private static void assertShown(String part, String document) throws IOException {
        List<String> tested =
                Files.readAllLines(Path.of("src/test/java/org/kingcobra/docs/QuickstartTest.java")).stream()
                        .dropWhile(line -> !line.equals("    // " + part))
                        .skip(1)
                        .takeWhile(line -> !line.equals("    // end"))
                        .map(line -> line.replaceFirst("^    ", ""))
                        .toList();
        assertTrue(tested.size() > 1, part);
        assertTrue(Collections.indexOfSubList(Files.readAllLines(Path.of(document)), tested) >= 0, part);
    }
}
