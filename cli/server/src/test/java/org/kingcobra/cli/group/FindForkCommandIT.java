package org.kingcobra.cli.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;
import static org.kingcobra.testing.FileTrees.contents;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.archive.backup.GroupRecord;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.bft.verify.Proven;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ExitCode;

/**
 * A real fork on real folders. Replicas 0 and 1 run twice, from copies of their folders: once with replica 2, and once with
 * replica 3. The one that is left out rejoins on an empty folder, so two of its incarnations vote in a membership 1.
 */
class FindForkCommandIT {
    private static final Mount ECHO =
            Mounts.of(Mount.FIRST_TAG, "echo", state -> (command, context) -> Reply.done("done"));

    @TempDir
    static Path root;

    private static Genesis genesis;

    @BeforeAll
    static void fork() throws IOException {
        Path common = root.resolve("common");
        try (ReplicaGroup group = start(common)) {
            genesis = group.genesis();
            order(group, "common");
        }
        for (int honest = 2; honest <= 3; honest++) {
            Path branch = root.resolve("with-" + honest);
            copy(common, branch, "replica-" + (5 - honest));
            try (ReplicaGroup group = start(branch)) {
                order(group, "with " + honest);
            }
        }
    }

    private static ReplicaGroup start(Path folder) {
        return Replicas.embedded(4, GroupOptions.in(folder), ECHO);
    }

    private static void order(ReplicaGroup group, String text) {
        try (Client client = group.client(Identities.generate())) {
            for (int command = 0; command < 10; command++) {
                untyped(client).execute(Mount.FIRST_TAG, ByteString.copyFromUtf8(text + command));
            }
        }
    }

    private static void copy(Path from, Path to, String leftOut) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(path -> !path.startsWith(from.resolve(leftOut)))
                    .toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    private static String at(String folder) {
        return root.resolve(folder).toString();
    }

    private static List<String> named(CommandRun run) {
        return run.lines().stream()
                .filter(line -> line.contains("is proven FAULTY"))
                .map(line -> line.substring(0, line.indexOf(" (")))
                .toList();
    }

    @Test
    void theHonestFoldersProveTheForkAndConvictBothOthers(@TempDir Path out) throws IOException {
        Map<Path, Digest> before = contents(root);
        CommandRun run =
                CommandRun.of("find-fork", at("with-2/replica-2"), at("with-3/replica-3"), "--out", out.toString());

        assertEquals(ExitCode.FOUND_WRONG, run.status(), run::toString);
        assertTrue(run.out().contains("has FORKED"), run::out);
        assertEquals(List.of("Replica 0", "Replica 1"), named(run));
        assertEquals(before, contents(root));
        List<Path> proofs = List.copyOf(contents(out).keySet());
        assertEquals(2, proofs.size());
        for (int replica = 0; replica < 2; replica++) {
            Proven proven = ProofFile.verify(
                            ByteString.copyFrom(Files.readAllBytes(proofs.get(replica))),
                            ConfigurationChain.of(genesis))
                    .toOptional()
                    .orElseThrow();
            assertEquals(
                    genesis.replicas().get(replica),
                    ((Proven.Faults) proven).culprits().get(0).accused().key());
        }
    }

    @Test
    void jsonNamesTheSameReplicasForFoldersThatHoldSeveral() {
        CommandRun run = CommandRun.of("find-fork", at("with-2"), at("with-3"), "--json");
        assertEquals(ExitCode.FOUND_WRONG, run.status(), run::toString);
        assertEquals(1, run.lines().size());
        assertTrue(
                run.out().contains("\"faulty\":[{\"replica\":0,") && run.out().contains("{\"replica\":1,"), run::out);
        assertEquals(2, run.out().split("\"replica\":", -1).length - 1, run::out);
    }

    @Test
    void aRunningGroupWithoutAForkIsClean(@TempDir Path folder) {
        try (ReplicaGroup group = start(folder)) {
            order(group, "running");
            CommandRun run = CommandRun.of("find-fork", folder.toString());
            assertEquals(ExitCode.OK, run.status(), run::toString);
            assertTrue(run.out().contains("No fork is proven") && run.out().contains("No replica is proven faulty"));
        }
    }

    @Test
    void oneFolderAloneIsNotCalledClean() {
        CommandRun run = CommandRun.of("find-fork", at("with-2/replica-2"), at("with-2/replica-2"));
        assertEquals(ExitCode.USAGE, run.status());
        assertTrue(run.out().contains("Nothing was compared"), run::out);
        assertTrue(CommandRun.of("find-fork", at("nowhere")).err().contains("is not a folder"));
    }

    @Test
    void aFolderOfGarbageIsReportedAndChangesNoVerdict(@TempDir Path garbage) throws IOException {
        Files.writeString(garbage.resolve(GroupRecord.FILE), "no group");
        Files.writeString(garbage.resolve("log-0000000000000000"), "no segment");
        try (RandomAccessFile sparse =
                new RandomAccessFile(garbage.resolve("votes-0000000000000000").toFile(), "rw")) {
            sparse.setLength(3L << 30);
        }
        CommandRun run = CommandRun.of("find-fork", garbage.toString(), at("with-2/replica-2"), at("with-3/replica-3"));
        assertEquals(List.of("Replica 0", "Replica 1"), named(run), run::toString);
        assertTrue(run.out().contains("has a damaged beginning") && run.out().contains("cannot be read"), run::out);
    }

    @Test
    void aFolderCannotChooseTheGroup(@TempDir Path other) throws IOException {
        assertEquals(
                ExitCode.OK,
                CommandRun.of("init", "--dir", other.resolve("made").toString()).status());
        Path yaml = other.resolve("made").resolve(GroupConfig.FILE_NAME);
        Files.write(
                other.resolve(GroupRecord.FILE),
                GroupRecord.of(GroupConfig.load(yaml)).toFile().toByteArray());
        CommandRun mixed = CommandRun.of("find-fork", other.toString(), at("with-2"), at("with-3"));
        assertEquals(ExitCode.USAGE, mixed.status());
        assertTrue(mixed.err().contains("2 different groups"), mixed::err);
        CommandRun foreign = CommandRun.of("find-fork", at("with-2"), at("with-3"), "--config", yaml.toString());
        assertEquals(List.of(), named(foreign));
        assertTrue(foreign.out().contains("votes of another group"), foreign::out);
    }
}
