package org.kingcobra.bft.internal.archive.backup;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.util.wire.ServiceRecordProto;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * All that a reader needs to verify and replay a group's files. Each replica's folder holds it, and so does each backup.
 *
 * @param services as a replica has mounted them, by ascending tag; empty if they are not known
 * @param settings from which tools make the services, as in {@link GroupConfig#services()}
 * @param start where the newest release of an embedded group has begun; empty for a group on the network, and in release 1
 */
public record GroupRecord(
        Genesis genesis,
        ConfigurationChain chain,
        GroupConfig.Rules rules,
        List<ServiceRecordProto> services,
        SortedMap<String, String> settings,
        Optional<Release.Start> start) {
    /** The name of its file in a replica's folder. */
    public static final String FILE = "group";

    private static final RecordCodec<Stored> CODEC = RecordCodec.of(Stored.class);

    /**
     * The stored form. The position of each component is its field number, also within the rules.
     *
     * @param chain the pages of the chain of configurations, ascending
     * @param parties the holder of each key of the authority
     */
    private record Stored(
            ByteString nonce,
            List<ClientId> replicas,
            List<ClientId> authorityKeys,
            int authorityThreshold,
            List<ByteString> chain,
            GroupConfig.Rules rules,
            List<ServiceRecordProto> services,
            SortedMap<String, String> settings,
            List<ClientId> standbys,
            List<String> parties,
            List<String> operators,
            Optional<Digest> origin,
            boolean listsClients,
            Optional<Release.Start> start) {}

    /** The data that a tool needs to mount these services again. */
    public static List<ServiceRecordProto> servicesOf(List<Mount> mounts) {
        return mounts.stream()
                .sorted(Comparator.comparingInt(Mount::tag))
                .map(mount -> RecordedCode.note(mount, ServiceRecordProto.newBuilder())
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

    /** A group on the network. */
    public GroupRecord(
            Genesis genesis,
            ConfigurationChain chain,
            GroupConfig.Rules rules,
            List<ServiceRecordProto> services,
            SortedMap<String, String> settings) {
        this(genesis, chain, rules, services, settings, Optional.empty());
    }

    /** A new embedded group, whose services are not known. */
    public GroupRecord(Genesis genesis, GroupConfig.Rules rules) {
        this(
                genesis,
                ConfigurationChain.of(genesis),
                rules,
                List.of(),
                ImmutableSortedMap.of(),
                Optional.of(Release.Start.ofNewGroup()));
    }

    public GroupRecord with(ConfigurationChain known, List<ServiceRecordProto> mounted) {
        return new GroupRecord(genesis, known, rules, mounted, settings, start);
    }

    public GroupRecord startingAt(Optional<Release.Start> known) {
        return new GroupRecord(genesis, chain, rules, services, settings, known);
    }

    /**
     * Where a release begins without an order in the state. On the network, a history's id names the release of its first batch,
     * or else the genesis of a recovered group does.
     */
    public Release.Start startIn(Digest historyId) {
        int first =
                historyId.equals(genesis.groupId()) ? Successor.releaseOf(genesis) : Release.stampOf(historyId.bytes());
        return start.orElse(new Release.Start(first, 0));
    }

    /** Only the id of a group on the network covers its rules. */
    public boolean isOfEmbeddedGroup() {
        return !rules.commitIn(genesis.nonce()).equals(genesis.nonce());
    }

    /** The record of a {@code group.yaml}, which does not name the services. */
    public static GroupRecord of(GroupConfig config) {
        return new GroupRecord(config.genesis(), config.chain(), config.rules(), List.of(), config.services());
    }

    /** This record, with those links in the pages of a chain that provably continue its own. */
    GroupRecord knowing(Iterable<ByteString> pages) {
        ConfigurationChain longer = chain;
        for (ByteString page : pages) {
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
        ByteString body = encode();
        return body.concat(Digest.of(body).bytes());
    }

    /** Empty if the file is damaged. */
    public static Optional<GroupRecord> fromFile(ByteString bytes) {
        ByteString body = bytes.substring(0, Math.max(0, bytes.size() - Digest.BYTES));
        try {
            return bytes.endsWith(Digest.of(body).bytes()) ? Optional.of(decode(body)) : Optional.empty();
        } catch (MalformedStateException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** The bytes in the header of a backup. */
    public ByteString encode() {
        return CODEC.encode(new Stored(
                genesis.nonce(),
                genesis.replicas(),
                genesis.authorityKeys(),
                genesis.authorityThreshold(),
                List.copyOf(chain.pages().values()),
                rules,
                services,
                settings,
                genesis.standbys(),
                List.copyOf(genesis.charter().parties().values()),
                genesis.charter().operators(),
                genesis.charter().origin(),
                genesis.listsClients(),
                start));
    }

    /** Keeps the links of the chain that prove themselves. Throws {@link IllegalArgumentException} for a malformed genesis. */
    public static GroupRecord decode(ByteString bytes) throws MalformedStateException {
        Stored stored = CODEC.decodeCanonical(bytes, RecordCodec.NEWEST);
        TreeMap<ClientId, String> parties = new TreeMap<>();
        Streams.forEachPair(stored.authorityKeys.stream(), stored.parties.stream(), parties::put);
        Genesis genesis = new Genesis(stored.nonce, stored.replicas, stored.authorityKeys, stored.authorityThreshold)
                .withStandbys(stored.standbys)
                .withCharter(new Charter(parties, stored.operators, stored.settings, stored.origin))
                .withListedClients(stored.listsClients);
        return new GroupRecord(
                        genesis,
                        ConfigurationChain.of(genesis),
                        stored.rules,
                        stored.services,
                        stored.settings,
                        stored.start)
                .knowing(stored.chain);
    }
}
