package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.FreeHosts;

/** Runs README's section on several machines. A comment that begins with "prints" is checked against the output. */
class SeveralMachinesIT {
    private static final String PRINTS = "# prints ";
    private static final Path ROOT =
            Path.of("").toAbsolutePath().resolveSibling(".").normalize();

    private static List<String> commands() throws IOException {
        List<String> section = Files.readAllLines(ROOT.resolve("README.md")).stream()
                .dropWhile(line -> !line.equals("## On several machines"))
                .takeWhile(line -> !line.isEmpty())
                .toList();
        assertTrue(section.size() <= 12, section::toString);
        return section.subList(section.indexOf("```sh") + 1, section.indexOf("```"));
    }

    private static void assertShown(String output) throws IOException {
        List<String> shown = commands().stream()
                .filter(line -> line.contains(PRINTS))
                .map(line -> line.substring(line.indexOf(PRINTS) + PRINTS.length())
                        .replace("...", "")
                        .strip())
                .toList();
        assertEquals(3, shown.size());
        shown.forEach(expected -> assertTrue(output.contains(expected), output));
    }

    /** Threads stand in for the processes, in a temporary folder and on free ports. */
    @Test
    void theCommandsPrintTheDocumentedOutput(@TempDir Path folder) throws IOException, InterruptedException {
        ExecutorService background = Executors.newCachedThreadPool();
        StringBuilder output = new StringBuilder();
        try {
            for (String line : commands()) {
                String command = line.replaceFirst(" +#.*", "").replace("./kingcobra ", "");
                if (command.endsWith(" &")) {
                    background.execute(() -> {
                        var unused = run(folder, command.replace(" &", ""));
                    });
                } else {
                    output.append(expect(
                            0,
                            folder,
                            command.startsWith("init") ? command + " --hosts " + FreeHosts.four() : command));
                }
            }
            assertShown(output.toString());
            assertTrue(run(folder, "status --config group/group.yaml --timeout-ms 60000")
                    .out()
                    .contains(" of 4 ready; "));
            assertTrue(expect(1, folder, "reconfigure --config group/group.yaml remove 3")
                    .contains("the group refused"));
            changeTheGroup(folder);
            assertTrue(expect(2, folder, "init --dir group").contains("choose another folder"));
            assertTrue(expect(2, folder, "replica --config group/group.yaml --id 4")
                    .contains("[0, 1, 2, 3]"));
            assertTrue(expect(2, folder, "replica --config group/group.yaml --id 0 --service java.lang.String")
                    .contains("StateMachine"));
        } finally {
            background.shutdownNow();
            assertTrue(background.awaitTermination(2, TimeUnit.MINUTES));
        }
        assertTrue(expect(3, folder, "status --config group/group.yaml").endsWith("0 of 4 ready; the group needs 3\n"));
    }

    private static void changeTheGroup(Path folder) {
        String reconfigure = "reconfigure --config group/group.yaml ";
        String balance = "client --config group/group.yaml --as alice balance";
        expect(0, folder, reconfigure + "clients listed");
        expect(0, folder, reconfigure + "permit alice");
        expect(0, folder, balance);
        expect(0, folder, reconfigure + "revoke alice");
        String refusal = expect(1, folder, balance);
        assertTrue(refusal.contains("CLIENT_NOT_PERMITTED"), refusal);
        assertTrue(expect(1, folder, reconfigure + "withdraw").contains("no replacement waits"));
        expect(0, folder, reconfigure + "await 3");
        expect(0, folder, reconfigure + "key next");
        assertTrue(expect(2, folder, reconfigure + "authority 3 alice bob").contains("a threshold from 1 to 2"));
        assertTrue(expect(0, folder, reconfigure + "authority 2 alice bob mint").contains("governed by 2 of the keys"));
        saveAndVerifyAReceipt(folder);
        assertTrue(expect(1, folder, reconfigure + "--as bob --if-configuration 0 replace 3 next")
                .contains("CONFIGURATION_CHANGED"));
        assertTrue(expect(4, folder, reconfigure + "--as alice replace 3 next").contains("1 of the 2 keys"));
        expect(0, folder, reconfigure + "--as bob --if-configuration 1 replace 3 next");
        assertTrue(expect(3, folder, "replica --config group/group.yaml --id 3").contains("with its new key"));
        assertTrue(expect(2, folder, "status --config group").contains("got a folder"));
    }

    private static void saveAndVerifyAReceipt(Path folder) {
        String client = "client --config group/group.yaml --as bob --receipt ";
        assertTrue(
                expect(2, folder, client + "group/none/paid.cbor send 2 alice").contains("folder does not exist"));
        assertTrue(expect(1, folder, client + "group/paid.cbor send 999 alice").contains("no receipt was saved"));
        assertTrue(expect(0, folder, client + "group/paid.cbor send 2 alice").contains("sent=2 to=alice"));
        String report = expect(0, folder, "verify group/paid.cbor --config group/group.yaml");
        assertTrue(report.contains("went to alice") && report.contains("voters of configuration 1"), report);
    }

    /** Letter for letter, so it needs the ports 7400 to 7403. */
    @Test
    @Tag("nightly")
    void aShellRunsThemAsWritten(@TempDir Path folder) throws IOException, InterruptedException {
        Path launcher = Files.writeString(
                folder.resolve("kingcobra"),
                "#!/bin/sh\nexec \"$JAVA_HOME/bin/java\" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC org.kingcobra.launcher.Launcher \"$@\"\n");
        assertTrue(launcher.toFile().setExecutable(true));
        ProcessBuilder shell = new ProcessBuilder(
                        "bash", "-ec", "trap 'kill $(jobs -p); wait' EXIT\n" + String.join("\n", commands()))
                .directory(folder.toFile())
                .redirectErrorStream(true);
        shell.environment()
                .putAll(Map.of(
                        "JAVA_HOME",
                        System.getProperty("java.home"),
                        "CLASSPATH",
                        System.getProperty("java.class.path")));
        Process running = shell.start();
        String output = new String(running.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, running.waitFor(), output);
        assertShown(output);
    }

    private static String expect(int status, Path folder, String command) {
        CommandRun run = run(folder, command);
        assertEquals(status, run.status(), run::toString);
        return run.out() + run.err();
    }

    private static CommandRun run(Path folder, String command) {
        return CommandRun.of(Splitter.on(' ')
                .splitToStream(command)
                .map(word -> word.startsWith("group") ? folder.resolve(word).toString() : word)
                .toArray(String[]::new));
    }
}
