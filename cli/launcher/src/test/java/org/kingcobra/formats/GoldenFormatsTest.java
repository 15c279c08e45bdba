package org.kingcobra.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Iterables;
import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.LogRecordCodec;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.storage.transfer.Snapshot;
import org.kingcobra.bft.internal.storage.transfer.TransferCodec;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.shop.Inventory;

/** No wire or disk format changes by accident. After a deliberate change, renew the hashes as CONTRIBUTING.md says. */
class GoldenFormatsTest {
    static final Path GOLDEN = Path.of("src", "test", "resources", "formats", "golden.txt");

    private final TreeSet<String> lines = new TreeSet<>();

    @TempDir
    Path folder;

    @Test
    void everyFormatHasItsRecordedHash() throws IOException {
        addSchemas();
        addEachKind("message", Message.class, FormatSamples.messages(), MessageCodec::encode);
        addEachKind("record", LogRecord.class, FormatSamples.records(), LogRecordCodec::encode);
        FormatSamples.folder().files.forEach((file, bytes) -> add("file " + file, bytes));
        addEachKind("transfer", TransferMessage.class, FormatSamples.transfers(), TransferCodec::encode);
        addEachKind("evidence", Evidence.class, FormatSamples.evidence(), MessageCodec::encode);
        add("envelope", FormatSamples.ENVELOPE);
        add("reply", FormatSamples.reply().toByteString());
        add(
                "receipt file",
                ServiceHarness.with(Services.mount(Inventory::new))
                        .client("alice")
                        .receipt(new Inventory.Restock("tea", 5))
                        .file());
        addState();
        addFiles();

        if (Boolean.getBoolean("kingcobra.renew") && RenewalRule.allows()) {
            Files.write(GOLDEN, lines);
        }
        Set<String> recorded = new TreeSet<>(Files.readAllLines(GOLDEN));
        assertEquals(
                Sets.difference(recorded, lines),
                Sets.difference(lines, recorded),
                RenewalRule.allows()
                        ? "a format has changed: undo that, or follow CONTRIBUTING.md"
                        : RenewalRule.ADVICE);
    }

    private void add(String name, ByteString bytes) {
        lines.add(name + ": " + bytes.size() + " bytes, " + Digest.of(bytes));
    }

    private <T> void addEachKind(String name, Class<T> type, List<T> samples, Function<T, ByteString> encoder) {
        assertEquals(
                Set.of(type.getPermittedSubclasses()),
                samples.stream().map(Object::getClass).collect(Collectors.toSet()),
                "expected one of each in FormatSamples");
        samples.forEach(sample -> add(name + " " + sample.getClass().getSimpleName(), encoder.apply(sample)));
    }

    /** Every module's protocol buffers, without comments, layout and Java packages. */
    private void addSchemas() throws IOException {
        for (Path module : Iterables.concat(list(Path.of("../..")), list(Path.of("../../bft-core")))) {
            for (Path file : list(module.resolve("src/main/protobuf"))) {
                add(
                        "schema " + file.getFileName(),
                        ByteString.copyFromUtf8(
                                Files.readString(file).replaceAll("//.*|option java_package.*|\\s", "")));
            }
        }
    }

    private static List<Path> list(Path parent) throws IOException {
        try (Stream<Path> files = Files.isDirectory(parent) ? Files.list(parent) : Stream.empty()) {
            return files.toList();
        }
    }

    private void addState() {
        StateImage state = FormatSamples.state();
        add("state summary", state.summary());
        add(
                "state pages",
                ByteString.copyFrom(state.pages().stream().map(Page::bytes).toList()));
        add(
                "state manifest",
                Snapshot.manifest(state, Snapshot.index(state.pages(), 1))
                        .digest()
                        .bytes());
    }

    private void addFiles() throws IOException {
        GroupConfig.Rules rules = new GroupConfig.Rules(8, 16, 8_192, 1 << 26, 1 << 16, 400, 1 << 22, 5_120);
        Genesis genesis = new Genesis(
                rules.commitIn(Digest.ZERO.bytes()),
                FormatSamples.GENESIS.replicas(),
                FormatSamples.GENESIS.authorityKeys(),
                FormatSamples.GENESIS.authorityThreshold());
        new GroupConfig(
                        genesis,
                        ConfigurationChain.of(genesis),
                        rules,
                        ImmutableSortedMap.of(0, new Address("host", 1)),
                        ImmutableSortedMap.of("name", "value"),
                        folder)
                .save(folder.resolve(GroupConfig.FILE_NAME));
        addFile(GroupConfig.FILE_NAME);
    }

    private void addFile(String name) throws IOException {
        add("file " + name, ByteString.copyFrom(Files.readAllBytes(folder.resolve(name))));
    }
}
