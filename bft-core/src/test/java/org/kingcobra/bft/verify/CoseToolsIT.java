package org.kingcobra.bft.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;
import static org.kingcobra.bft.verify.SampleReceipts.QUORUM;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.internal.contract.Chronicle;
import org.kingcobra.bft.internal.node.client.Replies;

/** Runs docs/examples/receipts/count-signers.mjs, which checks receipts with {@code @transmute/cose} and none of our code. */
@EnabledIfSystemProperty(
        named = "kingcobra.cose",
        matches = "true",
        disabledReason = "it installs npm packages: use -Pcose")
class CoseToolsIT {
    private static final Path EXAMPLE = Path.of("..", "docs", "examples", "receipts");
    private static final String SCRIPT = "count-signers.mjs";

    private final Path folder;
    private final Map<String, String> expected = new LinkedHashMap<>();

    CoseToolsIT(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void otherPeoplesToolsVerifyPathAndSignature() throws Exception {
        install();
        for (int leaves = 1; leaves <= 33; leaves++) {
            SampleReceipts batch = SampleReceipts.batch(leaves, leaves);
            for (int index = 0; index < leaves; index++) {
                add(leaves + "-" + index, batch.file(index, QUORUM), "3 of 4 replicas signed: valid");
            }
        }
        try (ReplicaGroup group = Replicas.embedded(
                        4,
                        GroupOptions.DEFAULT.withGenesis(Replies.GENESIS.nonce(), Replies.REPLICAS),
                        Chronicle.MOUNT);
                Client client = group.client(SampleReceipts.ALICE)) {
            add(
                    "real",
                    untyped(client)
                            .receipt(Chronicle.TAG, Chronicle.line("first"))
                            .file(),
                    "3 of 4 replicas signed: valid");
        }
        addForgeries();

        List<String> command = new ArrayList<>(
                List.of("node", SCRIPT, Replies.GENESIS.groupId().toString(), keys()));
        command.addAll(expected.keySet());
        List<String> lines = run(1, command);
        System.out.println(String.join("\n", lines.subList(Math.max(0, lines.size() - 8), lines.size())));
        assertEquals(
                expected.entrySet().stream()
                        .map(file -> file.getKey() + ": " + file.getValue())
                        .toList(),
                lines);
    }

    private void addForgeries() throws IOException {
        SampleReceipts batch = SampleReceipts.batch(7, 3);
        add("two", batch.file(0, QUORUM.subList(0, 2)), "2 of 4 replicas signed: REFUSED");
        add(
                "twice",
                batch.file(0, List.of(QUORUM.get(0), QUORUM.get(1), QUORUM.get(1))),
                "2 of 4 replicas signed: REFUSED");
        add(
                "stranger",
                batch.file(0, List.of(QUORUM.get(0), QUORUM.get(1), SampleReceipts.ALICE)),
                "2 of 4 replicas signed: REFUSED");
        add("other-request", changed(batch, 0, 1), "0 of 4 replicas signed: REFUSED");
        add("other-reply", changed(batch, 1, 1), "0 of 4 replicas signed: REFUSED");
        add("other-signature", changed(batch, 2, 10), "2 of 4 replicas signed: REFUSED");
        add("other-path", changed(batch, 2, 70), "2 of 4 replicas signed: REFUSED");
    }

    /** A file in which one part has a bit flipped, at a distance from its end. */
    private static ByteString changed(SampleReceipts batch, int part, int bytesBeforeEnd) {
        List<ByteString> parts = new ArrayList<>(batch.parts(0, QUORUM));
        byte[] bytes = parts.get(part).toByteArray();
        bytes[bytes.length - bytesBeforeEnd] ^= 1;
        parts.set(part, ByteString.copyFrom(bytes));
        return ProofFile.of(ProofFile.Kind.RECEIPT, SampleReceipts.CHAIN, parts).encode();
    }

    private void add(String name, ByteString file, String outcome) throws IOException {
        Files.write(folder.resolve(name), file.toByteArray());
        expected.put(name, outcome);
    }

    private static String keys() {
        return Replies.GENESIS.replicas().stream()
                .map(key -> HexFormat.of().formatHex(key.key().toByteArray()))
                .collect(Collectors.joining(","));
    }

    private void install() throws IOException, InterruptedException {
        try {
            run(0, List.of("node", "--version"));
            run(0, List.of("npm", "--version"));
        } catch (IOException e) {
            abort("this test needs node and npm on the PATH: " + e.getMessage());
        }
        for (String name : List.of(SCRIPT, "package.json", "package-lock.json")) {
            Files.copy(EXAMPLE.resolve(name), folder.resolve(name));
        }
        run(0, List.of("npm", "ci", "--ignore-scripts", "--omit=optional", "--no-audit", "--no-fund"));
    }

    private List<String> run(int expectedStatus, List<String> command) throws IOException, InterruptedException {
        Path output = folder.resolve("output");
        Process process = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(5, TimeUnit.MINUTES), command.get(0) + " did not end");
        } finally {
            process.destroyForcibly();
        }
        assertEquals(expectedStatus, process.exitValue(), Files.readString(output));
        return Files.readAllLines(output);
    }
}
