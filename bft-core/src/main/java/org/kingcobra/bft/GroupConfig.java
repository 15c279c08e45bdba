package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apiguardian.api.API;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Identity;

/**
 * A group on several machines, as its {@code group.yaml} describes it (docs/how-to/run-a-group.md). It holds no secret.
 *
 * @param genesis the keys of the first replicas. It never changes, and its nonce commits to the rules
 * @param chain the configurations known when the file was written. A new process does not trust the keys they retired
 * @param rules the limits that must be equal at all replicas
 * @param addresses the replicas' addresses, by replica id
 * @param services settings from which tools make the services. The id of a group of parties covers them
 * @param keyFolder where the key files are; at first the folder of {@code group.yaml}
 * @param historyId the only history that replicas and clients accept. With it, replicas on empty folders wait for their
 *     peers instead of beginning another one. {@link GroupStatus#historyId()} names it once the group has started
 * @param succession in a recovered group, the proof that it continues its predecessor
 */
@API(status = API.Status.STABLE)
public record GroupConfig(
        @API(status = API.Status.EXPERIMENTAL) Genesis genesis,
        @API(status = API.Status.EXPERIMENTAL) ConfigurationChain chain,
        Rules rules,
        SortedMap<Integer, Address> addresses,

        SortedMap<String, String> services,
        Path keyFolder,
        Optional<Digest> historyId,
        @API(status = API.Status.EXPERIMENTAL) Optional<Succession> succession) {
    /** The usual name of the configuration file. */
    public static final String FILE_NAME = "group.yaml";

    /** The name of the key that may change the group's membership. */
    public static final String AUTHORITY = "authority";

    /** The environment variable with the password of the key files. Without it, file permissions alone protect them. */
    public static final String PASSWORD_VARIABLE = "KINGCOBRA_KEY_PASSWORD";

    /**
     * Limits that decide which operations a batch executes. They never change in a group.
     *
     * @param window batches that are ordered at one time
     * @param checkpointInterval the fewest batches between two checkpoints; a larger state takes a multiple of it
     * @param clientsMax clients whose operation numbers are remembered
     * @param rememberedBytesMax memory for results that clients may ask for again
     * @param pageBytes the size of a page of the state
     * @param batchEnvelopesMax the most envelopes in a batch
     * @param envelopeBytesMax the largest envelope
     * @param storedMebibytesMax the size of the maps, retained events and request ids of all services together. It is ten times
     *     a replica's heap, or an eighth of it in a group without a folder
     */
    public record Rules(
            int window,
            int checkpointInterval,
            int clientsMax,
            int rememberedBytesMax,
            int pageBytes,
            int batchEnvelopesMax,
            int envelopeBytesMax,
            int storedMebibytesMax) {

        /** Creates rules. */
        @API(status = API.Status.INTERNAL)
        public Rules {}

        /** The rules for replicas with a Java heap of at least {@code heapBytes} each. */
        public static Rules forHeap(long heapBytes) {
            return Replicas.network().rules(heapBytes);
        }

        /** The rules for replicas with a heap of at least 2 GiB. */
        public static Rules defaults() {
            return forHeap(2L << 30);
        }

        /**
         * The same rules with a smaller limit for an envelope, and so for a batch. On a thin link, one large envelope can take longer than the leader timeout.
         *
         * @throws IllegalArgumentException unless the limit is from 64 KiB to the present one
         */
        public Rules withEnvelopeBytesMax(long bytes) {
            checkArgument(
                    bytes >= 64 << 10 && bytes <= envelopeBytesMax,
                    "expected a limit for envelopes from 64 to %s KiB",
                    envelopeBytesMax >> 10);
            return new Rules(
                    window,
                    checkpointInterval,
                    clientsMax,
                    rememberedBytesMax,
                    pageBytes,
                    batchEnvelopesMax,
                    (int) bytes,
                    storedMebibytesMax);
        }

        /** Replaces the second half of a genesis nonce by a digest of these rules. So the group id covers them. */
        @API(status = API.Status.INTERNAL)
        public ByteString commitIn(ByteString nonce) {
            Digest digest = Digest.hasher()
                    .add(window)
                    .add(checkpointInterval)
                    .add(clientsMax)
                    .add(rememberedBytesMax)
                    .add(pageBytes)
                    .add(batchEnvelopesMax)
                    .add(envelopeBytesMax)
                    .add(storedMebibytesMax)
                    .digest();
            int half = Genesis.NONCE_BYTES / 2;
            return nonce.substring(0, half).concat(digest.bytes().substring(half));
        }
    }

    /**
     * Checks and copies the settings.
     *
     * @throws IllegalArgumentException if the rules, chain, settings or succession do not belong to the genesis, or the addresses are
     *     empty, repeated, or under an invalid replica id
     */
    @API(status = API.Status.INTERNAL)
    public GroupConfig {
        checkArgument(
                rules.commitIn(genesis.nonce()).equals(genesis.nonce()),
                "a group's rules cannot be changed after its creation");
        checkArgument(chain.groupId().equals(genesis.groupId()), "expected the chain of this group");
        checkArgument(!addresses.isEmpty(), "expected the address of at least one replica");
        addresses = ImmutableSortedMap.copyOf(addresses);
        checkArgument(
                addresses.firstKey() >= 0 && addresses.lastKey() < GroupSize.MAX_REPLICAS,
                "expected replica ids from 0 to %s, got %s",
                GroupSize.MAX_REPLICAS - 1,
                addresses.keySet());
        // An address that the group has ordered may repeat another: a successor can take that of its predecessor.
        Collection<Address> unordered = Maps.filterKeys(
                        addresses,
                        id -> chain.newest()
                                .holder(id)
                                .filter(member -> member.address().isEmpty())
                                .isPresent())
                .values();
        checkArgument(
                ImmutableSet.copyOf(unordered).size() == unordered.size(),
                "expected a different address for each replica, got %s",
                addresses);
        services = ImmutableSortedMap.copyOf(services);
        Charter charter = genesis.charter();
        checkArgument(
                charter.parties().isEmpty() || charter.settings().equals(services),
                "the settings on which the parties have agreed cannot be changed");
        checkArgument(
                charter.origin().equals(succession.map(Succession::origin)),
                "expected the succession that the group id covers");
        checkArgument(
                succession.isEmpty() || historyId.equals(Optional.of(genesis.groupId())),
                "expected the history that begins with the recovered state");
        succession.ifPresent(proof -> proof.check(genesis.groupId()));
    }

    /** A group that may begin any history. */
    @API(status = API.Status.INTERNAL)
    public GroupConfig(
            Genesis genesis,
            ConfigurationChain chain,
            Rules rules,
            SortedMap<Integer, Address> addresses,
            SortedMap<String, String> services,
            Path keyFolder) {
        this(genesis, chain, rules, addresses, services, keyFolder, Optional.empty(), Optional.empty());
    }

    /** As {@link #create(Path, List, Rules)}, for replicas with a heap of at least 2 GiB. */
    public static GroupConfig create(Path folder, List<Address> replicas) {
        return create(folder, replicas, Rules.defaults());
    }

    /**
     * Makes a new group: writes {@code group.yaml}, {@code authority.p12} and one {@code replica-N.p12} for each address.
     *
     * @throws GroupStartException if the folder holds a group already, or cannot be written
     */
    public static GroupConfig create(Path folder, List<Address> replicas, Rules rules) {
        return create(folder, replicas, List.of(), rules);
    }

    /** As {@link #create(Path, List, Rules)}, with standbys. Their ids follow those of the replicas. */
    public static GroupConfig create(Path folder, List<Address> replicas, List<Address> standbys, Rules rules) {
        return Replicas.network().create(folder, replicas, standbys, rules);
    }

    /**
     * Reads a {@code group.yaml}.
     *
     * @throws GroupStartException if the file cannot be read, or a field is missing, unknown or damaged
     */
    public static GroupConfig load(Path file) {
        return Replicas.network().load(file);
    }

    /**
     * Writes the file, or replaces it atomically.
     *
     * @throws GroupStartException if that fails
     */
    public void save(Path file) {
        Replicas.network().save(this, file);
    }

    /** As {@link KeyFolder#keyFile}, in the key folder. */
    public Path keyFile(String name) {
        return keys().keyFile(name);
    }

    /** As {@link KeyFolder#identity}, in the key folder. */
    public Identity identity(String name) {
        return keys().identity(name);
    }

    /** As {@link KeyFolder#saveIdentity}, in the key folder. */
    public void saveIdentity(String name, Identity identity) {
        keys().saveIdentity(name, identity);
    }

    /** The name of the party's own key, if this is a group of parties and the key folder has it. Tools sign with it by default. */
    public Optional<String> partyKeyName() {
        return Optional.of(AUTHORITY).filter(name -> !chain.newest().parties().isEmpty() && keys().has(name));
    }

    /** The keys in the key folder. */
    @API(status = API.Status.EXPERIMENTAL)
    public KeyFolder keys() {
        return new KeyFolder(keyFolder);
    }

    /** A copy in which one replica has this address. */
    public GroupConfig withAddress(int replica, Address address) {
        SortedMap<Integer, Address> changed = new TreeMap<>(addresses);
        changed.put(replica, address);
        return withAddresses(changed);
    }

    /** A copy with these addresses, by replica id. */
    public GroupConfig withAddresses(Map<Integer, Address> byReplica) {
        return new GroupConfig(
                genesis, chain, rules, new TreeMap<>(byReplica), services, keyFolder, historyId, succession);
    }

    /** A copy with another chain of this group's configurations. */
    @API(status = API.Status.EXPERIMENTAL)
    public GroupConfig withChain(ConfigurationChain known) {
        return new GroupConfig(genesis, known, rules, addresses, services, keyFolder, historyId, succession);
    }

    /** A copy with these settings of services. */
    public GroupConfig withServices(Map<String, String> settings) {
        return new GroupConfig(
                genesis, chain, rules, addresses, new TreeMap<>(settings), keyFolder, historyId, succession);
    }

    /** A copy that reads its key files from another folder. */
    public GroupConfig withKeyFolder(Path folder) {
        return new GroupConfig(genesis, chain, rules, addresses, services, folder, historyId, succession);
    }

    /** A copy that accepts only this history. */
    public GroupConfig withHistory(Digest only) {
        return new GroupConfig(genesis, chain, rules, addresses, services, keyFolder, Optional.of(only), succession);
    }
}
