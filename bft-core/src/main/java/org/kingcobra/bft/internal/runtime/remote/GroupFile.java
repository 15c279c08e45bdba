package org.kingcobra.bft.internal.runtime.remote;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.bft.internal.bytes.ByteStrings.hex;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Succession;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.runtime.GroupFolder;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.schema.FailsafeSchema;

/** Reads and writes {@code group.yaml}. Every scalar is read as text, and an unknown field is an error. */
final class GroupFile {
    private static final String HEADER = """
# A KingCobra group (docs/reference/configuration.md). This file holds no secret.
# The group id covers 'genesis' and 'rules', so they cannot be edited.
""";

    private static final String LISTED = "listed";

    private GroupFile() {}

    static GroupConfig read(Path file) {
        if (Files.isDirectory(file)) {
            throw new GroupStartException(
                    "expected a file such as " + file.resolve(GroupConfig.FILE_NAME) + ", got a folder");
        }
        LoadSettings settings = LoadSettings.builder()
                .setSchema(new FailsafeSchema())
                .setLabel(file.toString())
                .setMaxAliasesForCollections(0)
                .build();
        try (InputStream input = Files.newInputStream(file)) {
            // Nodes, not objects: the library's constructor throws a NullPointerException on an empty document.
            return decode(
                    new Section(
                            "the file",
                            new Compose(settings).composeInputStream(input).orElse(null)),
                    Optional.ofNullable(file.getParent()).orElse(Path.of(".")));
        } catch (IOException e) {
            throw new GroupStartException("cannot read " + file + ", which 'kingcobra init' writes: " + e, e);
        } catch (StackOverflowError e) { // The library has no limit of depth.
            throw new GroupStartException(file + ": the YAML is nested too deeply", e);
        } catch (YamlEngineException | IllegalArgumentException e) {
            throw new GroupStartException(file + ": " + e.getMessage(), e);
        }
    }

    private static Genesis genesis(Section first, SortedMap<String, String> settings, Optional<Succession> succession) {
        SortedMap<Integer, ClientId> keys = first.section("keys").entries(GroupFile::number, GroupFile::key);
        List<ClientId> authority =
                first.words("authority").stream().map(GroupFile::key).toList();
        int threshold = first.optionalText("threshold").map(GroupFile::number).orElse(authority.size());
        SortedMap<ClientId, String> parties = new TreeMap<>();
        List<String> names = first.words("parties");
        checkArgument(names.size() <= authority.size(), "expected a key of the authority for each party");
        for (int i = 0; i < names.size(); i++) {
            parties.put(authority.get(i), names.get(i));
        }
        Optional<String> clients = first.optionalText("clients");
        checkArgument(
                clients.orElse(LISTED).equals(LISTED),
                "the field 'clients' cannot be edited: restore the file, and use 'kingcobra govern clients'");
        return new Genesis(bytes(first.text("nonce")), List.copyOf(keys.values()), authority, threshold)
                .withStandbys(
                        first.words("standbys").stream().map(GroupFile::key).toList())
                .withCharter(
                        new Charter(parties, first.words("operators"), settings, succession.map(Succession::origin)))
                .withListedClients(clients.isPresent());
    }

    private static Succession succession(Section fields, Path folder) {
        Succession read = new Succession(
                decode(fields.section("predecessor"), folder),
                Long.parseLong(fields.text("batch")),
                new Digest(bytes(fields.text("chainHead"))),
                new Digest(bytes(fields.text("state"))),
                Long.parseLong(fields.text("clockMicros")),
                fields.section("consents").entries(GroupFile::key, ByteString::fromHex));
        fields.end();
        return read;
    }

    private static GroupConfig decode(Section all, Path folder) {
        Section first = all.section("genesis");
        SortedMap<String, String> settings = all.section("services").entries(name -> name, value -> value);
        Optional<Succession> succession = all.fields.containsKey("succession")
                ? Optional.of(succession(all.section("succession"), folder))
                : Optional.empty();
        Genesis genesis = genesis(first, settings, succession);
        checkArgument(
                bytes(all.text("group")).equals(genesis.groupId().bytes()),
                "the group id does not match the %s in this file: restore the file",
                genesis.charter().equals(Charter.NONE) ? "genesis" : "genesis, settings and succession");
        Section limits = all.section("rules");
        GroupConfig.Rules rules = new GroupConfig.Rules(
                number(limits.text("window")),
                number(limits.text("checkpointInterval")),
                number(limits.text("clientsMax")),
                number(limits.text("rememberedBytesMax")),
                number(limits.text("pageBytes")),
                number(limits.text("batchEnvelopesMax")),
                number(limits.text("envelopeBytesMax")),
                number(limits.text("storedMebibytesMax")));
        GroupConfig config = new GroupConfig(
                genesis,
                chain(genesis, all),
                rules,
                all.section("replicas").entries(GroupFile::number, Address::parse),
                settings,
                folder,
                all.optionalText("history").map(text -> new Digest(bytes(text))),
                succession);
        List.of(all, first, limits).forEach(Section::end);
        return config;
    }

    private static ConfigurationChain chain(Genesis genesis, Section all) {
        ConfigurationChain chain = ConfigurationChain.of(genesis);
        if (all.fields.containsKey("chain")) {
            for (var page : all.section("chain")
                    .entries(GroupFile::number, Base64.getDecoder()::decode)
                    .entrySet()) {
                chain = chain.extendedBy(ByteString.copyFrom(page.getValue()), Ed25519.fastest());
                checkArgument(
                        chain.newest().number() == page.getKey(),
                        "the field 'chain' does not prove configuration %s: restore the file",
                        page.getKey());
            }
        }
        return chain;
    }

    /** Pages of links, by the last configuration that each proves. */
    private static Map<Long, String> pages(GroupConfig config) {
        ConfigurationChain proven = ConfigurationChain.of(config.genesis());
        SortedMap<Long, ByteString> pages = config.chain().pages();
        for (ByteString page : pages.values()) {
            proven = proven.extendedBy(page, Ed25519.fastest());
        }
        checkArgument(proven.equals(config.chain()), "expected a chain whose links are signed");
        return Maps.transformValues(pages, page -> Base64.getEncoder().encodeToString(page.toByteArray()));
    }

    private static Map<String, Object> genesisOf(GroupConfig config) {
        Map<String, Object> first = new LinkedHashMap<>();
        first.put("nonce", hex(config.genesis().nonce()));
        List<ClientId> authority = config.genesis().authorityKeys();
        if (!authority.isEmpty()) {
            first.put("authority", authority.stream().map(key -> hex(key.key())).collect(Collectors.joining(" ")));
        }
        if (authority.size() > 1) {
            first.put("threshold", config.genesis().authorityThreshold());
        }
        first.put(
                "keys",
                Maps.transformValues(
                        Configuration.first(config.genesis().replicas()).members(),
                        holder -> hex(holder.key().key())));
        if (!config.genesis().standbys().isEmpty()) {
            first.put(
                    "standbys",
                    config.genesis().standbys().stream()
                            .map(key -> hex(key.key()))
                            .collect(Collectors.joining(" ")));
        }
        if (config.genesis().listsClients()) {
            first.put("clients", LISTED);
        }
        Charter charter = config.genesis().charter();
        if (!charter.parties().isEmpty()) {
            first.put("parties", String.join(" ", charter.parties().values()));
            first.put("operators", String.join(" ", charter.operators()));
        }
        return first;
    }

    private static Map<String, Object> encode(Succession succession) {
        Map<String, String> consents = new TreeMap<>();
        succession.consents().forEach((key, signature) -> consents.put(hex(key.key()), hex(signature)));
        return ImmutableMap.of(
                "batch",
                succession.sequence(),
                "chainHead",
                succession.chainHead().toString(),
                "state",
                succession.state().toString(),
                "clockMicros",
                succession.clockMicros(),
                "consents",
                consents,
                "predecessor",
                encode(succession.predecessor()));
    }

    private static Map<String, Object> encode(GroupConfig config) {
        Map<String, Object> rules = new LinkedHashMap<>();
        rules.put("window", config.rules().window());
        rules.put("checkpointInterval", config.rules().checkpointInterval());
        rules.put("clientsMax", config.rules().clientsMax());
        rules.put("rememberedBytesMax", config.rules().rememberedBytesMax());
        rules.put("pageBytes", config.rules().pageBytes());
        rules.put("batchEnvelopesMax", config.rules().batchEnvelopesMax());
        rules.put("envelopeBytesMax", config.rules().envelopeBytesMax());
        rules.put("storedMebibytesMax", config.rules().storedMebibytesMax());
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("group", hex(config.genesis().groupId().bytes()));
        config.historyId().ifPresent(historyId -> all.put("history", historyId.toString()));
        all.put("replicas", Maps.transformValues(config.addresses(), Address::toString));

        all.put("services", new TreeMap<>(config.services())); // A shared map would be written as an alias.
        all.put("genesis", genesisOf(config));
        all.put("rules", rules);
        if (config.chain().newest().number() > 0) {
            all.put("chain", pages(config));
        }
        config.succession().ifPresent(succession -> all.put("succession", encode(succession)));
        return all;
    }

    static void write(GroupConfig config, Path file) {
        String text = new Dump(DumpSettings.builder()
                        .setDefaultFlowStyle(FlowStyle.BLOCK)
                        .build())
                .dumpToString(encode(config));
        try {
            GroupFolder.replace(file, ByteString.copyFromUtf8(HEADER + text));
        } catch (IOException e) {
            throw new GroupStartException("cannot write " + file + ": " + e, e);
        }
    }

    private static ByteString bytes(String text) {
        checkArgument(text.matches("\\p{XDigit}{64}"), "expected 64 hexadecimal digits, got '%s'", text);
        return ByteString.fromHex(text);
    }

    private static ClientId key(String text) {
        return new ClientId(bytes(text));
    }

    private static int number(String text) {
        checkArgument(text.matches("0|[1-9]\\d*"), "expected a whole number, got '%s'", text);
        return Integer.parseInt(text);
    }

    /** A mapping. Reading a field removes it, so the unknown ones are left. */
    private static final class Section {
        final String name;
        final Map<String, Node> fields = new TreeMap<>();

        Section(String name, @Nullable Node content) {
            this.name = name;
            if (!(content instanceof MappingNode mapping)) {
                throw new IllegalArgumentException("expected " + name + " to be a mapping of names to values");
            }
            for (NodeTuple field : mapping.getValue()) {
                checkArgument(
                        field.getKeyNode() instanceof ScalarNode key
                                && fields.put(key.getValue(), field.getValueNode()) == null,
                        "expected plain names in %s, and no duplicate key: see line %s",
                        name,
                        field.getKeyNode().getStartMark().orElseThrow().getLine() + 1);
            }
        }

        Section section(String field) {
            return new Section("'" + field + "'", fields.remove(field));
        }

        Optional<String> optionalText(String field) {
            return fields.containsKey(field) ? Optional.of(text(field)) : Optional.empty();
        }

        List<String> words(String field) {
            return optionalText(field).map(Splitter.on(' ')::splitToList).orElse(List.of());
        }

        void end() {
            checkArgument(fields.isEmpty(), "found unknown fields in %s: %s", name, fields.keySet());
        }

        String text(String field) {
            if (fields.remove(field) instanceof ScalarNode value) {
                return value.getValue();
            }
            throw new IllegalArgumentException("expected a value for '" + field + "' in " + name);
        }

        <K, V> SortedMap<K, V> entries(Function<String, K> keys, Function<String, V> values) {
            SortedMap<K, V> entries = new TreeMap<>();
            List.copyOf(fields.keySet()).forEach(field -> entries.put(keys.apply(field), values.apply(text(field))));
            return entries;
        }
    }
}
