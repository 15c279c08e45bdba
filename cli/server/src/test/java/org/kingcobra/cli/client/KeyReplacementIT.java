package org.kingcobra.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.UsageException;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;

/** A registrar signs a client up, who rotates its key and then loses it. An auditor follows the client across all three keys. */
class KeyReplacementIT {
    private final Path folder;

    KeyReplacementIT(@TempDir Path folder) {
        this.folder = folder;
    }

    private String run(int status, String line) {
        String configured = line.replaceFirst("^(client|govern|history|status|verify) ", "$1 --config ~/group.yaml ");
        CommandRun run = CommandRun.of(Splitter.on(' ')
                .splitToStream(configured)
                .map(word -> word.replace("~", folder.toString()))
                .toArray(String[]::new));
        assertEquals(status, run.status(), run::toString);
        return (status == 0 ? run.out() : run.err()).strip();
    }

    private void expect(int status, String line, String part) {
        String output = run(status, line);
        assertTrue(output.contains(part), output);
    }

    @Test
    void theCommandsFollowAClientAcrossItsKeys() throws InterruptedException, UsageException {
        run(0, "party acme --dir ~ --host " + FreeAddresses.next());
        run(0, "init --cards ~/acme.card --dir ~ --standard-services --heap-mb 256");
        GroupConfig config = GroupConfig.load(folder.resolve(GroupConfig.FILE_NAME));
        String consent = run(0, "client --recoverable key ada acme");
        String id = consent.substring(0, 64);
        String phone = run(0, "client key phone");
        String tablet = run(0, "client key tablet");
        ReplicaOptions options = ReplicaOptions.DEFAULT.withHistory(folder.resolve("history"));
        try (LoopbackGroup group = new LoopbackGroup(config)) {
            group.start(
                            replica -> options,
                            StandardServices.mounts(config.services()).toArray(Mount[]::new))
                    .awaitReady();
            run(0, "client key desk");
            run(0, "govern permit desk");
            run(0, "client call clients.AssignRole {\"client\":\"desk\",\"role\":\"RECOVERY_REGISTRAR\"}");
            expect(2, "govern permit " + id, "client key NAME PARTY");
            run(0, "govern --as desk permit " + consent);
            run(0, "govern --as ada replace-key ada phone");
            run(0, "govern revoke phone");
            run(0, "govern --as desk replace-key phone " + run(0, "govern --as tablet prove-key " + id));
            expect(1, "govern permit tablet", "govern reinstate");
            run(0, "govern permit " + tablet);
            expect(0, "govern clients", id + " tablet: permitted, customer, recoverable, current key " + tablet);
            expect(0, "client mint 9 tablet", "to=ada");
            run(0, "client --as tablet --receipt ~/paid.cbor send 2 desk");
            expect(0, "client query mac.BalancesOf {\"participants\":[\"tablet\"]}", "\"value\":\"7\"");
            expect(1, "client --as desk verdicts 1", "partial view");
            run(0, "client call clients.AssignRole {\"client\":\"desk\",\"role\":\"VIEWER\"}");
            expect(0, "client --as desk query mac.BalancesOf {\"participants\":[\"tablet\"]}", "\"value\":\"7\"");
            expect(0, "govern --as desk clients", "desk: permitted, viewer");
            expect(0, "status --as desk", "party acme: 2 clients");
            expect(1, "client --as desk send 1 tablet", "can only read");
        }
        String receipt = run(0, "verify ~/paid.cbor");
        assertTrue(receipt.matches("(?s).*The key tablet of.*ada paid desk 2.*the client's first key.*"), receipt);
        for (String name : List.of("ada", "tablet")) {
            assertLinesMatch(
                    List.of(
                            ".* acme/" + id.substring(0, 8) + " clients.ReplaceKey .*\"newKey\":\"" + phone + ".*",
                            ".* clients.ReplaceKey .\"client\":\"" + id + "\",\"newKey\":\"" + tablet + ".*",
                            ".* acme/" + id.substring(0, 8) + ":" + tablet.substring(0, 8) + " mac.Pay .*",
                            "  mac publishes mac.Sent about " + id.substring(0, 8) + " .*",
                            "  mac publishes mac.Received about .*",
                            "VALID.*",
                            ">> the replay's verdict >>"),
                    run(0, "history ~/history --replay --type clients.ReplaceKey --type mac.Pay --key " + name)
                            .lines()
                            .toList());
        }
        expect(0, "history ~/history --replay --json", "\"caller\":\"" + id + "\",\"key\":\"" + tablet);
    }
}
