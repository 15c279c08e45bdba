package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.StandardGroup;
import org.kingcobra.cli.UsageException;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;

/** Follows the page on payments in a shell. Gateways, shop and customer are processes, and the four replicas run in this one. */
@Tag("nightly")
class TakePaymentsIT {
    private static final Path PAGE = Path.of("../../docs/tutorial/take-payments.md");

    @TempDir
    Path folder;

    @Test
    void aShopCountsEachPaymentOnceAcrossCrashes() throws IOException, UsageException {
        int invoiced =
                IntStream.rangeClosed(1, 150).map(number -> 1 + number % 90).sum();
        follow(Files.readString(PAGE)
                .replace("await_sales 100\n", "await_sales 15\n")
                .replace("head -n 500", "head -n 75")
                .replaceAll("\\b1000\\b", "150")
                .replace("45110", Integer.toString(invoiced)));
    }

    @Test
    @Tag("nightly")
    @Tag("long")
    void aShopCountsEachOfAThousandPaymentsOnceAcrossCrashes() throws IOException, UsageException {
        follow(Files.readString(PAGE));
    }

    private void follow(String page) throws IOException, UsageException {

        try (LoopbackGroup group = StandardGroup.initAndStart(folder.resolve("group"));
                Terminal terminal = Terminal.withLauncher(folder)) {
            assumeTrue(!terminal.type("curl --json {} --version").failed(), "the page needs curl 7.82 or later");
            mint(group.config.keyFolder().resolve(GroupConfig.FILE_NAME));
            int port = FreeAddresses.firstOfPorts(2);
            TutorialPage.follow(
                    page.replaceAll("\\b7680\\b", Integer.toString(port))
                            .replaceAll("\\b7681\\b", Integer.toString(port + 1)),
                    terminal);
        }
    }

    private static void mint(Path file) {
        assertEquals(
                0, CommandRun.of("status", "--config=" + file, "--wait=120").status());
        CommandRun.succeed("govern", "--config=" + file, "permit", "alice", "bob");
        assertEquals(
                0,
                CommandRun.of("client", "--config=" + file, "--as=authority", "mint", "100000", "alice")
                        .status());
    }
}
