package org.kingcobra.bft.internal.archive.backup;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.util.wire.GroupRecordProto;
import org.kingcobra.bft.internal.util.wire.RulesProto;
import org.kingcobra.bft.internal.util.wire.ServiceRecordProto;
import org.kingcobra.bft.internal.util.wire.SettingProto;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;

/**
 * All that a reader needs to verify and replay a group's files. Each replica's folder holds it, and so does each backup.
 *
 * @param services as a replica has mounted them, by ascending tag; empty if they are not known
 * @param settings from which tools make the services, as in {@link GroupConfig#services()}
 */
public record GroupRecord(
        Genesis genesis,
        ConfigurationChain chain,
        GroupConfig.Rules rules,
        List<ServiceRecordProto> services,
        SortedMap<String, String> settings) {
    /** The name of its file in a replica's folder. */
    public static final String FILE = "group";

    /** The data that a tool needs to mount these services again. */
    public static List<ServiceRecordProto> servicesOf(List<Mount> mounts) {
        return mounts.stream()
                .sorted(Comparator.comparingInt(Mount::tag))
                .map(mount -> ServiceRecordProto.newBuilder()
                        .setTag(mount.tag())
                        .setName(mount.name())
                        .setConfiguration(mount.configuration())
                        .build())
                .toList();
    }

    public GroupRecord {
        services = List.copyOf(services);
        settings = ImmutableSortedMap.copyOf(settings);
    }

    /** A group that was never reconfigured, and whose services are not known. */
    public GroupRecord(Genesis genesis, GroupConfig.Rules rules) {
        this(genesis, ConfigurationChain.of(genesis), rules, List.of(), ImmutableSortedMap.of());
    }

    public GroupRecord with(ConfigurationChain known, List<ServiceRecordProto> mounted) {
        return new GroupRecord(genesis, known, rules, mounted, settings);
    }

    /** The record of a {@code group.yaml}, which does not name the services. */
    public static GroupRecord of(GroupConfig config) {
        return new GroupRecord(config.genesis(), config.chain(), config.rules(), List.of(), config.services());
    }

    /** This record, with those links of another chain that provably continue its own. */
    GroupRecord knowing(ConfigurationChain other) {
        ConfigurationChain longer = chain;
        for (ByteString page : other.pages().values()) {
            longer = longer.extendedBy(page, Ed25519.fastest());
        }
        return with(longer, services);
    }

    /** Whether the two cannot describe one group. A shorter chain is only older. */
    boolean contradicts(GroupRecord other) {
        return !genesis.equals(other.genesis)
                || !rules.equals(other.rules)
                || chain.newestFirst()
                        .anyMatch(own ->
                                !other.chain.numbered(own.number()).orElse(own).equals(own));
    }

    /** The part of a group's rules that decides what a batch executes. */
    public static ExecutionLimits executionLimits(GroupConfig.Rules rules) {
        return new ExecutionLimits(
                rules.window(),
                rules.checkpointInterval(),
                rules.clientsMax(),
                rules.rememberedBytesMax(),
                rules.pageBytes(),
                (long) rules.storedMebibytesMax() << 20);
    }

    /** The content of its file, which ends with a SHA-256 of the rest. */
    public ByteString toFile() {
        ByteString body = encode().toByteString();
        return body.concat(Digest.of(body).bytes());
    }

    /** Empty if the file is damaged. */
    public static Optional<GroupRecord> fromFile(ByteString bytes) {
        ByteString body = bytes.substring(0, Math.max(0, bytes.size() - Digest.BYTES));
        try {
            return bytes.endsWith(Digest.of(body).bytes())
                    ? Optional.of(decode(GroupRecordProto.parseFrom(body)))
                    : Optional.empty();
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    GroupRecordProto encode() {
        return GroupRecordProto.newBuilder()
                .setNonce(genesis.nonce())
                .addAllReplicas(Lists.transform(genesis.replicas(), ClientId::key))
                .addAllAuthorityKeys(Lists.transform(genesis.authorityKeys(), ClientId::key))
                .setAuthorityThreshold(genesis.authorityThreshold())
                .addAllStandbys(Lists.transform(genesis.standbys(), ClientId::key))
                .addAllParties(genesis.charter().parties().values())
                .addAllOperators(genesis.charter().operators())
                .setOrigin(genesis.charter().origin().map(Digest::bytes).orElse(ByteString.EMPTY))
                .addAllChain(chain.pages().values())
                .setRules(RulesProto.newBuilder()
                        .setWindow(rules.window())
                        .setCheckpointInterval(rules.checkpointInterval())
                        .setClientsMax(rules.clientsMax())
                        .setRememberedBytesMax(rules.rememberedBytesMax())
                        .setPageBytes(rules.pageBytes())
                        .setBatchEnvelopesMax(rules.batchEnvelopesMax())
                        .setEnvelopeBytesMax(rules.envelopeBytesMax())
                        .setStoredMebibytesMax(rules.storedMebibytesMax()))
                .addAllServices(services)
                .addAllSettings(settings.entrySet().stream()
                        .map(setting -> SettingProto.newBuilder()
                                .setName(setting.getKey())
                                .setValue(setting.getValue())
                                .build())
                        .toList())
                .build();
    }

    /** Keeps the links of the chain that prove themselves. Throws {@link IllegalArgumentException} for a malformed genesis. */
    static GroupRecord decode(GroupRecordProto encoded) {
        SortedMap<String, String> settings = new TreeMap<>();
        encoded.getSettingsList().forEach(setting -> settings.put(setting.getName(), setting.getValue()));
        SortedMap<ClientId, String> parties = new TreeMap<>();
        for (int i = 0; i < Math.min(encoded.getPartiesCount(), encoded.getAuthorityKeysCount()); i++) {
            parties.put(new ClientId(encoded.getAuthorityKeys(i)), encoded.getParties(i));
        }
        Optional<Digest> origin = Optional.of(encoded.getOrigin())
                .filter(bytes -> !bytes.isEmpty())
                .map(Digest::new);
        Genesis genesis = new Genesis(
                        encoded.getNonce(),
                        encoded.getReplicasList().stream().map(ClientId::new).toList(),
                        encoded.getAuthorityKeysList().stream()
                                .map(ClientId::new)
                                .toList(),
                        encoded.getAuthorityThreshold())
                .withStandbys(
                        encoded.getStandbysList().stream().map(ClientId::new).toList())
                .withCharter(new Charter(parties, encoded.getOperatorsList(), settings, origin));
        ConfigurationChain chain = ConfigurationChain.of(genesis);
        for (ByteString page : encoded.getChainList()) {
            chain = chain.extendedBy(page, Ed25519.fastest());
        }
        RulesProto rules = encoded.getRules();
        return new GroupRecord(
                genesis,
                chain,
                new GroupConfig.Rules(
                        rules.getWindow(),
                        rules.getCheckpointInterval(),
                        rules.getClientsMax(),
                        rules.getRememberedBytesMax(),
                        rules.getPageBytes(),
                        rules.getBatchEnvelopesMax(),
                        rules.getEnvelopeBytesMax(),
                        rules.getStoredMebibytesMax()),
                encoded.getServicesList(),
                settings);
    }
}
