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
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.GroupStatus;

/**
 * The description of a networked group, as stored in {@code group.yaml}. Replicas and clients use it to locate and
 * authenticate the replicas. It contains no secrets. Obtain an instance from {@link #load}, or bootstrap a new group
 * with {@link #create(Path, List)}.
 *
 * <pre>{@code
 * GroupConfig config = GroupConfig.load(Path.of("group/group.yaml"));
 * Identity alice = config.identity("alice"); // reads group/alice.p12
 * }</pre>
 *
 * <p>Instances are immutable and thread-safe. See docs/how-to/deploy.md.
 *
 * @param genesis the public keys of the initial replicas, and a nonce. The nonce contains a hash of the group's
 *     resource limits (rules). The genesis never changes
 * @param chain the membership configurations known when the file was written. A new process does not trust keys that
 *     these configurations have retired
 * @param rules the limits that must be the same on all replicas
 * @param addresses the address of each replica, by replica id
 * @param services the settings from which tools create the services. If several organizations run the group, the group
 *     id depends on these settings
 * @param keyFolder the folder that contains the key files; by default, the folder of {@code group.yaml}
 * @param historyId the only history that replicas and clients accept, or empty for any; see {@link #withHistory}
 * @param succession the proof that a recovered group continues its predecessor; empty for other groups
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
    /** The default name of the configuration file. */
    public static final String FILE_NAME = "group.yaml";

    /** The name of the authority's key, which may change the group's membership. Pass it to {@link #identity}. */
    public static final String AUTHORITY = "authority";

    /**
     * The environment variable that holds the password of the key files. If it is unset, only file permissions protect
     * the keys.
     */
    public static final String PASSWORD_VARIABLE = "KINGCOBRA_KEY_PASSWORD";

    /**
     * The resource limits that all replicas of a group share. They affect which operations a batch executes, so they
     * are fixed when the group is created. Obtain them from {@link #defaults} or {@link #forHeap}. Instances are
     * immutable and thread-safe.
     *
     * @param window the number of batches that may be in consensus at the same time
     * @param checkpointInterval the minimum number of batches between two checkpoints; a larger state uses a multiple
     *     of it
     * @param clientsMax the number of clients whose operations are remembered for deduplication
     * @param rememberedBytesMax the memory, in bytes, for results that clients may request again
     * @param pageBytes the size of one page of the state, in bytes
     * @param batchEnvelopesMax the maximum number of envelopes (signed client messages) in a batch
     * @param envelopeBytesMax the maximum size of an envelope, in bytes
     * @param storedMebibytesMax the total storage, in MiB, for the maps, retained events and request ids of all
     *     services. It is ten times a replica's heap, or an eighth of the heap in an in-memory group. It is only the
     *     first value of the group setting with this name, which can grow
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

        /**
         * Creates rules from stored values. Applications use {@link #forHeap} instead, because releases may add limits.
         *
         * @param window the number of batches that may be in consensus at the same time
         * @param checkpointInterval the minimum number of batches between two checkpoints
         * @param clientsMax the number of clients whose operations are remembered for deduplication
         * @param rememberedBytesMax the memory, in bytes, for results that clients may request again
         * @param pageBytes the size of one page of the state, in bytes
         * @param batchEnvelopesMax the maximum number of envelopes (signed client messages) in a batch
         * @param envelopeBytesMax the maximum size of an envelope, in bytes
         * @param storedMebibytesMax the total storage, in MiB, for the maps, retained events and request ids of all
         *     services
         */
        @API(status = API.Status.INTERNAL)
        public Rules {}

        /**
         * Derives the limits from the heap size of the replicas.
         *
         * @param heapBytes the smallest Java heap that any replica will have, in bytes
         * @return limits that fit this heap
         * @throws IllegalArgumentException if the heap is smaller than 128 MiB
         */
        public static Rules forHeap(long heapBytes) {
            return Replicas.network().rules(heapBytes);
        }

        /**
         * Returns the default limits.
         *
         * @return the limits for replicas with a heap of at least 2 GiB
         */
        public static Rules defaults() {
            return forHeap(2L << 30);
        }

        /**
         * Lowers the maximum size of an envelope (a client's signed message), and thereby of a batch. Use this on a
         * low-bandwidth network, where sending one large envelope could take longer than the leader timeout.
         *
         * @param bytes the new limit in bytes, from 64 KiB to the current limit
         * @return a copy with the new limit
         * @throws IllegalArgumentException if the limit is out of range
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

        /**
         * Embeds a hash of these rules in a genesis nonce, so that the group id depends on them.
         *
         * @param nonce a 32-byte nonce
         * @return the nonce with its second half replaced
         */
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
     * Validates and copies the parts of a configuration. Applications use {@link #load} instead.
     *
     * @param genesis the public keys of the initial replicas, and a nonce
     * @param chain the membership configurations known when the file was written
     * @param rules the limits that must be the same on all replicas
     * @param addresses the address of each replica, by replica id
     * @param services the settings from which tools create the services
     * @param keyFolder the folder that contains the key files
     * @param historyId the only history that replicas and clients accept, or empty for any
     * @param succession the proof that a recovered group continues its predecessor
     * @throws IllegalArgumentException if the rules, chain, settings or succession do not match the genesis, or if the
     *     addresses are empty, contain duplicates or have an invalid replica id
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

    /**
     * Creates a configuration that is not pinned to a history and has no predecessor.
     *
     * @param genesis the public keys of the initial replicas, and a nonce. The nonce contains a hash of the group's
     *     resource limits (rules). The genesis never changes
     * @param chain the membership configurations known when the file was written. A new process does not trust keys
     *     that these configurations have retired
     * @param rules the limits that must be the same on all replicas
     * @param addresses the address of each replica, by replica id
     * @param services the settings from which tools create the services. If several organizations run the group, the
     *     group id depends on these settings
     * @param keyFolder the folder that contains the key files; by default, the folder of {@code group.yaml}
     * @throws IllegalArgumentException if the parts are inconsistent
     */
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

    /**
     * Bootstraps a new group with the {@linkplain Rules#defaults default limits}. See
     * {@link #create(Path, List, Rules)} for the files that it writes.
     *
     * @param folder the folder to write the files to
     * @param replicas the addresses of the voting replicas, in order of replica id
     * @return the new group's configuration
     * @throws GroupStartException if the folder already contains a group, or cannot be written
     */
    public static GroupConfig create(Path folder, List<Address> replicas) {
        return create(folder, replicas, Rules.defaults());
    }

    /**
     * Bootstraps a new group by generating its keys and configuration. This method writes {@code group.yaml},
     * {@code authority.p12} and one {@code replica-N.p12} per address. It does not start any replica.
     *
     * <p>The group serves only its authority, and the clients that the authority permits with
     * {@code kingcobra govern permit} or {@code GroupAuthority.permit}.
     *
     * @param folder the folder to write the files to
     * @param replicas the addresses of the voting replicas, in order of replica id
     * @param rules the limits that must be the same on all replicas
     * @return the new group's configuration
     * @throws GroupStartException if the folder already contains a group, or cannot be written
     */
    public static GroupConfig create(Path folder, List<Address> replicas, Rules rules) {
        return create(folder, replicas, List.of(), rules);
    }

    /**
     * Bootstraps a new group like {@link #create(Path, List, Rules)}, with standbys that can replace replicas proven
     * faulty.
     *
     * @param folder the folder to write the files to
     * @param replicas the addresses of the voting replicas, in order of replica id
     * @param standbys the addresses of the standbys, whose ids follow those of the voting replicas
     * @param rules the limits that must be the same on all replicas
     * @return the new group's configuration
     * @throws GroupStartException if the folder already contains a group, or cannot be written
     */
    public static GroupConfig create(Path folder, List<Address> replicas, List<Address> standbys, Rules rules) {
        return create(folder, replicas, standbys, rules, ClientPolicy.LISTED);
    }

    /**
     * Bootstraps a new group like {@link #create(Path, List, List, Rules)}, with a choice of the clients that it serves.
     * With {@link ClientPolicy#OPEN}, anybody who can reach a replica can call the services, and can fill the storage by
     * generating keys.
     *
     * @param folder the folder to write the files to
     * @param replicas the addresses of the voting replicas, in order of replica id
     * @param standbys the addresses of the standbys, whose ids follow those of the voting replicas
     * @param rules the limits that must be the same on all replicas
     * @param clients the first client policy, which the authority can change later
     * @return the new group's configuration
     * @throws GroupStartException if the folder already contains a group, or cannot be written
     */
    @API(status = API.Status.EXPERIMENTAL)
    public static GroupConfig create(
            Path folder, List<Address> replicas, List<Address> standbys, Rules rules, ClientPolicy clients) {
        return Replicas.network().create(folder, replicas, standbys, rules, clients);
    }

    /**
     * Reads a {@code group.yaml} file.
     *
     * @param file the path of the file
     * @return the configuration, whose key folder is the folder of the file
     * @throws GroupStartException if the file cannot be read, or a field is missing, unknown or invalid
     */
    public static GroupConfig load(Path file) {
        return Replicas.network().load(file);
    }

    /**
     * Writes this configuration as YAML, atomically replacing any existing file.
     *
     * @param file the path of the file
     * @throws GroupStartException if the file cannot be written
     */
    public void save(Path file) {
        Replicas.network().save(this, file);
    }

    /**
     * Returns the path of a private key file, which need not exist.
     *
     * @param name the name of the key, without a file extension
     * @return the path of {@code NAME.p12} in the key folder
     * @throws IllegalArgumentException unless the name consists of letters, digits, {@code _}, {@code .} and {@code -}
     */
    public Path keyFile(String name) {
        return keys().keyFile(name);
    }

    /**
     * Loads a key pair from {@code NAME.p12} in the key folder. If only {@code NAME.pub} exists, the identity signs
     * through the SSH agent at {@code SSH_AUTH_SOCK} instead.
     *
     * @param name the name of the key, without a file extension
     * @return the identity
     * @throws GroupStartException if the key is missing, the {@linkplain #PASSWORD_VARIABLE password} is wrong, or the
     *     agent does not sign
     */
    public Identity identity(String name) {
        return keys().identity(name);
    }

    /**
     * Stores a key pair as {@code NAME.p12} in the key folder.
     *
     * @param name the name of the key, without a file extension
     * @param identity the key pair to store
     * @throws GroupStartException if the file already exists or cannot be written
     */
    public void saveIdentity(String name, Identity identity) {
        keys().saveIdentity(name, identity);
    }

    /**
     * Returns the name of the key with which the local organization (party) approves changes to the group. Command-line
     * tools sign with this key by default.
     *
     * @return the name, or empty if the group has no parties or the key folder lacks that key
     */
    public Optional<String> partyKeyName() {
        return Optional.of(AUTHORITY).filter(name -> !chain.newest().parties().isEmpty() && keys().has(name));
    }

    /**
     * Provides access to all keys in the key folder.
     *
     * @return a view of {@link #keyFolder}
     */
    @API(status = API.Status.EXPERIMENTAL)
    public KeyFolder keys() {
        return new KeyFolder(keyFolder);
    }

    /**
     * Sets the address at which this process reaches one replica. This does not reconfigure the running group.
     *
     * @param replica the replica id
     * @param address the new address
     * @return a copy with the new address
     * @throws IllegalArgumentException if the id is invalid or the address is a duplicate
     */
    public GroupConfig withAddress(int replica, Address address) {
        SortedMap<Integer, Address> changed = new TreeMap<>(addresses);
        changed.put(replica, address);
        return withAddresses(changed);
    }

    /**
     * Replaces the addresses at which this process reaches the replicas. This does not reconfigure the running group.
     *
     * @param byReplica the addresses, by replica id
     * @return a copy with the new addresses
     * @throws IllegalArgumentException if the map is empty, or contains an invalid id or a duplicate address
     */
    public GroupConfig withAddresses(Map<Integer, Address> byReplica) {
        return new GroupConfig(
                genesis, chain, rules, new TreeMap<>(byReplica), services, keyFolder, historyId, succession);
    }

    /**
     * Replaces the known membership configurations, for example after a replica was added.
     *
     * @param known the chain of configurations
     * @return a copy with the new chain
     * @throws IllegalArgumentException if the chain belongs to another group
     */
    @API(status = API.Status.EXPERIMENTAL)
    public GroupConfig withChain(ConfigurationChain known) {
        return new GroupConfig(genesis, known, rules, addresses, services, keyFolder, historyId, succession);
    }

    /**
     * Replaces the settings from which tools create the services.
     *
     * @param settings the values, by setting name
     * @return a copy with the new settings
     * @throws IllegalArgumentException if the group has parties, and the settings differ from those that they agreed on
     */
    public GroupConfig withServices(Map<String, String> settings) {
        return new GroupConfig(
                genesis, chain, rules, addresses, new TreeMap<>(settings), keyFolder, historyId, succession);
    }

    /**
     * Sets the folder in which key files are read and written.
     *
     * @param folder the key folder
     * @return a copy with the new key folder
     */
    public GroupConfig withKeyFolder(Path folder) {
        return new GroupConfig(genesis, chain, rules, addresses, services, folder, historyId, succession);
    }

    /**
     * Pins the group to one <i>history</i>, which is the sequence of commands since the group started from empty data
     * folders. Replicas with empty data folders then wait for their peers, instead of starting over with an empty
     * state. Clients also reject any other history.
     *
     * @param only the history id, which {@link GroupStatus#historyId()} reports once the group has started
     * @return a copy that accepts only this history
     * @throws IllegalArgumentException if this is a recovered group, and the id is not that of its recovered history
     */
    public GroupConfig withHistory(Digest only) {
        return new GroupConfig(genesis, chain, rules, addresses, services, keyFolder, Optional.of(only), succession);
    }
}
