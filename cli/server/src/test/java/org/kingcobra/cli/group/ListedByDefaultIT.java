package org.kingcobra.cli.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientNotPermittedException;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.admin.ClientRequests.ClientOf;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.StandardGroup;
import org.kingcobra.cli.UsageException;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;

/** A networked group serves only permitted keys, unless its owner asks for an open one. */
@Timeout(300)
class ListedByDefaultIT {
    @TempDir
    Path folder;

    private CommandRun init(String options) {
        return CommandRun.of(Splitter.on(' ')
                .omitEmptyStrings()
                .splitToStream("init --dir=" + folder + " --hosts=" + FreeAddresses.hosts(1) + " " + options)
                .toArray(String[]::new));
    }

    private String expect(int status, String line) {
        List<String> words = new ArrayList<>(Splitter.on(' ').splitToList(line));
        words.add(1, "--config=" + folder.resolve(GroupConfig.FILE_NAME));
        CommandRun run = CommandRun.of(words.toArray(String[]::new));
        assertEquals(status, run.status(), run::toString);
        return run.out() + run.err();
    }

    private static void assertHas(String text, String part) {
        assertTrue(text.contains(part), text);
    }

    @Test
    void aGroupFromInitServesAKeyOnlyAfterTheCommandThatItsErrorsName(@TempDir Path noKeys)
            throws UsageException, InterruptedException {
        CommandRun made = init("");
        try (LoopbackGroup group = StandardGroup.start(folder, 1, ReplicaOptions.DEFAULT)) {
            group.awaitReady();
            assertHas(expect(ExitCode.FOUND_WRONG, "client --as alice balance"), "govern permit NAME");
            assertHas(expect(ExitCode.FOUND_WRONG, "gateway --as gateway"), "govern permit NAME");
            assertHas(expect(ExitCode.FOUND_WRONG, "client --as authority mint 3 alice"), "govern permit");
            assertHas(expect(ExitCode.USAGE, "client --keys=" + noKeys + " describe"), "govern permit NAME");
            assertHas(expect(ExitCode.OK, "status --wait=120 --keys=" + noKeys), "govern permit NAME");
            assertHas(made.out(), "govern permit NAME");

            expect(ExitCode.USAGE, "govern permit alice nobody");
            expect(ExitCode.FOUND_WRONG, "client --as alice balance");
            expect(ExitCode.OK, "govern permit alice bob");
            expect(ExitCode.OK, "client --as authority mint 3 alice");
            expect(ExitCode.OK, "client --as alice send 1 bob");
            assertEquals("1\n", expect(ExitCode.OK, "client --as bob balance"));
        }
    }

    @Test
    void theOwnerReadsWithoutNamingAKeyButNeverSendsACommandThatWay()
            throws UsageException, InterruptedException, IOException {
        init("");
        try (LoopbackGroup group = StandardGroup.start(folder, 1, ReplicaOptions.DEFAULT)) {
            group.awaitReady();
            List.of("client describe", "client schema", "client members", "convictions", "trust")
                    .forEach(line -> expect(ExitCode.OK, line));
            assertFalse(expect(ExitCode.OK, "status --wait=120").contains("not shown"));
            assertHas(expect(ExitCode.USAGE, "client mint 3 authority"), "--as NAME");
            expect(ExitCode.USAGE, "client call mac.MintAmount {\"amount\":3,\"receiver\":\"authority\"}");
            assertEquals("0\n", expect(ExitCode.OK, "client balance authority"));

            Files.writeString(group.config.keyFile(GroupConfig.AUTHORITY), "unreadable");
            assertHas(expect(ExitCode.OK, "status --wait=120"), "continuing without a key");
        }
    }

    @Test
    void initMakesAnOpenGroupOnRequestAndSaysWhatThatRisks() throws UsageException, InterruptedException {
        assertHas(init("--open").err(), "fill the storage");
        try (LoopbackGroup group = StandardGroup.start(folder, 1, ReplicaOptions.DEFAULT)) {
            Identity outsider = Identities.generate();
            assertEquals(
                    outsider.id(), group.awaitReady().client(outsider).call(new ClientOf(ClientKey.of(outsider.id()))));
        }
    }

    /** The timeout of the client is far beyond that of the test. */
    @Test
    void aGroupFromJavaRefusesAStrangersCallWithoutWaitingForItsTimeout() throws InterruptedException {
        GroupConfig config = GroupConfig.create(folder, FreeAddresses.of(1));
        Identity outsider = Identities.generate();
        try (LoopbackGroup group = new LoopbackGroup(config).start(IdempotencyService.mount());
                Client client = Clients.connect(
                        group.awaitReady().config, outsider, ClientOptions.DEFAULT.withTimeout(Duration.ofHours(1)))) {
            assertThrows(
                    ClientNotPermittedException.class, () -> client.call(new ClientOf(ClientKey.of(outsider.id()))));
        }
    }

    @Test
    void anEditOfTheGroupFileCannotOpenTheGroup() throws IOException {
        GroupConfig.create(folder, FreeAddresses.of(1));
        Path file = folder.resolve(GroupConfig.FILE_NAME);
        String text = Files.readString(file);
        for (String edited : List.of("  clients: open\n", "")) {
            Files.writeString(file, text.replace("  clients: listed\n", edited));
            assertThrows(GroupStartException.class, () -> GroupConfig.load(file));
        }
    }
}
