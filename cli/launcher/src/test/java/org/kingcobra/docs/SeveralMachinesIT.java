package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.testing.FreeAddresses;

/** Starts, calls and changes a group with the command line. {@link TutorialsIT} does that with processes. */
class SeveralMachinesIT {
    /** Threads stand in for the processes, in a temporary folder and on free ports. */
    @Test
    void theCommandsRunAndChangeAGroup(@TempDir Path folder) throws IOException, InterruptedException {
        ExecutorService background = Executors.newCachedThreadPool();
        try {
            expect(0, folder, "init --replicas 4 --dir group --hosts " + FreeAddresses.hosts(4));
            for (int id = 0; id < 4; id++) {
                String replica = "replica --config group/group.yaml --id " + id;
                background.execute(() -> {
                    var _ = run(folder, replica);
                });
            }
            assertTrue(expect(0, folder, "status --config group/group.yaml --wait 120 --timeout-ms 60000")
                    .contains("4 of 4 ready; "));
            String client = "client --config group/group.yaml ";
            expect(0, folder, "govern --config group/group.yaml permit alice bob");
            assertTrue(expect(0, folder, client + "--as authority mint 30 alice 10")
                    .contains("minted=30 to=alice coins=1-3"));
            assertTrue(expect(0, folder, client + "--as alice send 30 bob").contains("sent=30 to=bob payment=2"));
            assertTrue(expect(0, folder, client + "trail 1").contains("holder=bob how=SENT"));

            assertTrue(expect(1, folder, "govern --config group/group.yaml remove 3")
                    .contains("the group refused"));
            changeTheGroup(folder);
            assertTrue(expect(2, folder, "init --dir group").contains("choose another folder"));
            assertTrue(expect(2, folder, "replica --config group/group.yaml --id 5")
                    .contains("[0, 1, 2, 3, 4]"));
            assertTrue(expect(2, folder, "replica --config group/group.yaml --id 0 --service java.lang.String")
                    .contains("StateMachine"));
        } finally {
            background.shutdownNow();
            assertTrue(background.awaitTermination(2, TimeUnit.MINUTES));
        }
        // The file also lists the successor of replica 3, which has never started.
        assertTrue(expect(3, folder, "status --config group/group.yaml --wait 1")
                .endsWith("0 of 5 ready; the group needs 3\n"));
        assertTrue(
                expect(2, folder, "status --config group/group.yaml --wait -1").contains("invalid --wait"));
    }

    private static void changeTheGroup(Path folder) {
        String govern = "govern --config group/group.yaml ";
        String balance = "client --config group/group.yaml --as alice balance";
        expect(0, folder, balance);
        expect(0, folder, govern + "revoke alice");
        String refusal = expect(1, folder, balance);
        assertTrue(refusal.contains("CLIENT_NOT_PERMITTED"), refusal);
        expect(0, folder, govern + "await 3");
        expect(0, folder, "client --config group/group.yaml key next");
        assertTrue(expect(2, folder, govern + "authority 3 alice bob").contains("a threshold from 1 to 2"));
        String proven = expect(0, folder, govern + "--as bob prove-key").strip();
        String other = expect(0, folder, govern + "--as next prove-key").substring(0, 64);
        for (String unproven : List.of(other, other + proven.substring(64))) {
            assertTrue(
                    expect(2, folder, govern + "authority 2 alice " + unproven).contains("prove-key"));
        }
        assertTrue(expect(0, folder, govern + "authority 2 alice gateway " + proven)
                .contains("governed by 2 of the keys"));
        saveAndVerifyAReceipt(folder);
        assertTrue(expect(1, folder, govern + "--as bob --if-configuration 0 replace 3 next")
                .contains("CONFIGURATION_CHANGED"));
        assertTrue(expect(4, folder, govern + "--as alice replace 3 next").contains("proposal 1 has 1 of 2 approvals"));
        assertTrue(expect(0, folder, govern + "--as bob --if-configuration 1 replace 3 next")
                .contains("Replica 4 takes the vote of replica 3"));
        assertTrue(expect(2, folder, "status --config group").contains("got a folder"));
        decideUnderAnId(folder, govern);
    }

    private static void decideUnderAnId(Path folder, String govern) {
        String change = " clients --id open-1 open";
        expect(4, folder, govern + "--as alice" + change);
        assertTrue(expect(0, folder, govern + "--as bob pending")
                .contains("proposal 2: under the id open-1, serve every client"));
        expect(0, folder, govern + "--as bob" + change);
        expect(0, folder, govern + "--as gateway" + change);
        assertTrue(expect(0, folder, govern + "--as gateway approve 2").contains("proposal 2 has already run: DONE"));
        assertTrue(expect(1, folder, govern + "--as gateway approve 3").contains("no open proposal"));

        String consent = run(folder, "client --config group/group.yaml --recoverable key carol authority")
                .out()
                .strip();
        expect(4, folder, govern + "--as alice permit " + consent);
        String approval = expect(0, folder, govern + "--as bob approve 3");
        assertTrue(approval.contains("clients.PermitClient") && approval.contains("BY_PARTY"), approval);
    }

    private static void saveAndVerifyAReceipt(Path folder) {
        String client = "client --config group/group.yaml --as bob --receipt ";
        assertTrue(
                expect(2, folder, client + "group/none/paid.cbor send 2 alice").contains("folder does not exist"));
        assertTrue(expect(1, folder, client + "group/paid.cbor reply alice/00000001-000000000001-00000000001 goods")
                .contains("no receipt was saved"));
        assertTrue(expect(0, folder, client + "group/paid.cbor send 2 alice").contains("sent=2 to=alice"));
        String report = expect(0, folder, "verify group/paid.cbor --config group/group.yaml");
        assertTrue(report.contains("bob paid alice 2.") && report.contains("voters of configuration 1"), report);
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
