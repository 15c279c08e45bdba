package org.kingcobra.bft.admin;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableMap;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;

/**
 * Takes backups of running groups, and bootstraps new groups on backups and on the folders of lost ones
 * (docs/how-to/recover.md).
 */
public final class Backups {
    private Backups() {}

    /**
     * A file that was written.
     *
     * @param sequence its last batch. Every operation that was acknowledged before the call is in a batch up to this one
     * @param bytes its size
     */
    public record Backup(Digest group, Digest historyId, long sequence, long bytes) {}

    /**
     * How a backup is taken. Start from {@link #DEFAULT}.
     *
     * @param bytesPerSecond how fast it reads from the replicas, at least 1 MiB. A lower rate costs clients less
     * @param timeout how long the backup keeps retrying while the group does not provide its state
     */
    public record Pace(long bytesPerSecond, Duration timeout) {
        /** 16 MiB a second, and retries for 30 seconds. */
        public static final Pace DEFAULT = new Pace(16L << 20, Duration.ofSeconds(30));

        /**
         * Checks the pace.
         *
         * @throws IllegalArgumentException if the rate is below 1 MiB a second, or the timeout is negative
         */
        public Pace {
            checkArgument(
                    bytesPerSecond >= 1 << 20,
                    "expected a rate of at least 1 MiB a second, got %s bytes",
                    bytesPerSecond);
            checkArgument(!timeout.isNegative(), "expected a timeout of at least 0, got %s", timeout);
        }
    }

    /**
     * A new group that holds an old one's state. The old group must stay stopped: the two would spend the same coins.
     *
     * @param genesis of the new group. No command and no vote of the old group counts in it
     * @param source a backup or folder that holds the last recovered batch
     * @param sequence the last recovered batch of the old group. Later batches are lost
     * @param agreedTime the old group's time at that batch
     * @param warnings further notes for the operator, in whole sentences
     */
    public record Recovery(
            Genesis genesis, Digest oldGroup, Path source, long sequence, Instant agreedTime, List<String> warnings) {
        public Recovery {
            warnings = List.copyOf(warnings);
        }
    }

    /**
     * The folder, addresses and rules of a recovered group on several machines, as for {@link GroupConfig#create}.
     *
     * @param folder gets {@code group.yaml}, and a key file and a folder {@code replica-N} for each replica
     * @param replicas empty keeps the voters and standbys of the newest configuration that the source knows
     * @param rules empty keeps those of the old group, with the storage limit that it has reached
     */
    public record NewGroup(Path folder, List<Address> replicas, Optional<GroupConfig.Rules> rules) {
        public NewGroup {
            replicas = List.copyOf(replicas);
        }

        /** With the rules of the old group. */
        public NewGroup(Path folder, List<Address> replicas) {
            this(folder, replicas, Optional.empty());
        }
    }

    /**
     * The operator's configuration and keys of a lost group.
     *
     * @param config its {@code group.yaml}, against which all signatures are verified. It is empty only for an embedded group
     * @param authority as many keys of its newest authority as its threshold asks for; none if it had no authority
     * @param changes see {@link #confirming}
     * @param acceptsDifferentResults see {@link #acceptingDifferentResults}
     */
    public record OldGroup(
            Optional<GroupConfig> config,
            List<Identity> authority,
            Map<String, Optional<ClientId>> changes,
            boolean acceptsDifferentResults) {
        public OldGroup {
            authority = List.copyOf(authority);
            changes = ImmutableMap.copyOf(changes);
        }

        /** A group whose results the recovery must reproduce. */
        public OldGroup(
                Optional<GroupConfig> config, List<Identity> authority, Map<String, Optional<ClientId>> changes) {
            this(config, authority, changes, false);
        }

        /** A group on several machines. */
        public static OldGroup of(GroupConfig config, Identity... authority) {
            return new OldGroup(Optional.of(config), List.of(authority), ImmutableMap.of());
        }

        /**
         * An embedded group, with the keys of its authority if it has one. Use only your own folder or backup of it. Its
         * networked successor serves only permitted clients.
         */
        public static OldGroup embedded(Identity... authority) {
            return new OldGroup(Optional.empty(), List.of(authority), ImmutableMap.of());
        }

        /**
         * Confirms that a party joins, leaves or has a new key. Anybody can make a card in any name, so ask the party itself.
         *
         * @param key the key on its card; empty if it leaves
         */
        public OldGroup confirming(String party, Optional<ClientId> key) {
            Map<String, Optional<ClientId>> all = new TreeMap<>(changes);
            all.put(party, key);
            return new OldGroup(config, authority, all, acceptsDifferentResults);
        }

        /**
         * Lets the services replay the batches after the last checkpoint with other answers or stored values than the old
         * group had. The recovery then only warns. Use it after a split, where a fixed release must change some results.
         */
        public OldGroup acceptingDifferentResults() {
            return new OldGroup(config, authority, changes, true);
        }
    }

    /**
     * As {@link #take(GroupConfig, Identity, Path, Pace)}, at the default pace.
     *
     * @throws IOException if the file exists or cannot be written, the replicas refuse the key, or no quorum answers in
     *     time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public static Backup take(GroupConfig config, Identity key, Path file) throws IOException, InterruptedException {
        return take(config, key, file, Pace.DEFAULT);
    }

    /**
     * Writes the state of a running group on several machines into one file. A quorum has signed all of it, and it
     * holds everything that was acknowledged before this call. The file holds no key, but all the services' data,
     * unencrypted.
     *
     * @param key one of the authority's keys, or the key of a replica
     * @throws IOException if the file exists or cannot be written, the replicas refuse the key, or no quorum answers in
     *     time. No file is left then
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public static Backup take(GroupConfig config, Identity key, Path file, Pace pace)
            throws IOException, InterruptedException {
        return Replicas.load(Provider.class).take(config, key, file, pace);
    }

    /**
     * As {@link #take(GroupConfig, Identity, Path, Pace)}, for an embedded group in memory or in a folder.
     *
     * @throws IllegalArgumentException if the group runs on another engine than {@code smart}
     * @throws IOException if the file exists or cannot be written, or no quorum answers in time
     * @throws InterruptedException if the thread is interrupted while it waits
     */
    public static Backup take(ReplicaGroup group, Path file) throws IOException, InterruptedException {
        return Replicas.load(Provider.class).take(group, file, Pace.DEFAULT);
    }

    /**
     * Bootstraps an embedded group on the state of another one. {@link Replicas#embedded} with the same arguments
     * then starts it.
     *
     * @param from a backup, one replica's folder, or a group's folder. It is only read, and only what a quorum has signed counts
     * @param options with a {@link GroupOptions#in folder} that is new or empty. They must name the old group's authority,
     *     if it had one, and may name a new one otherwise
     * @param mounts all services of the old group. They execute the batches after its last checkpoint again
     * @throws IOException if the source is damaged, the mounts do not fit it or change a result, or the folder cannot be written
     */
    public static Recovery recover(Path from, int n, GroupOptions options, Mount... mounts) throws IOException {
        return Replicas.load(Provider.class)
                .recover(from, n, options, /* acceptsDifferentResults= */ false, List.of(mounts));
    }

    /**
     * As {@link #recover(Path, int, GroupOptions, Mount...)}, but {@linkplain OldGroup#acceptingDifferentResults accepts different
     * results}.
     *
     * @throws IOException if the source is damaged, the mounts do not fit it, or the folder cannot be written
     */
    public static Recovery recoverWithDifferentResults(Path from, int n, GroupOptions options, Mount... mounts)
            throws IOException {
        return Replicas.load(Provider.class)
                .recover(from, n, options, /* acceptsDifferentResults= */ true, List.of(mounts));
    }

    /**
     * Bootstraps a group of one owner on an old one's state, and makes all its replicas' keys.
     * It keeps the authority, the client policy, and the names and
     * settings of the old {@code group.yaml}. Clients keep their keys, and move by getting the new file.
     *
     * @param from backups, or the owner's data folders. Every certified batch in them is used, and none is changed
     * @param mounts all services of the old group. They execute the batches after its last checkpoint again
     * @throws IOException if no source verifies, two contradict each other, keys of the authority are missing, the mounts do not
     *     fit or change a result, or the new folder is not empty or cannot be written
     * @throws IllegalArgumentException if a quorum of the old group answers, unless it is split
     */
    public static Recovery recover(List<Path> from, OldGroup old, NewGroup successor, Mount... mounts)
            throws IOException {
        return Replicas.load(Provider.class).recover(from, old, successor, List.of(mounts));
    }

    /**
     * Rebuilds a lost group's state for one party, as each party does for itself. Nothing is written.
     *
     * @param from the backups of all parties. Every certified batch in them is used, so a forged one can do no harm
     * @param old the party's own newest {@code group.yaml}, against which the source is verified
     * @param parties new cards, whose replicas have new keys. Each party keeps its own key, unless the caller
     *     {@linkplain OldGroup#confirming confirms} a change
     * @param rules the new group's rules. With those of {@code old}, it keeps a storage limit that was raised later
     * @throws IOException if no backup verifies, two contradict each other, a source is a folder, the mounts or the
     *     cards do not fit, or the mounts change a result
     */
    public static Rebuilt rebuild(
            List<Path> from, OldGroup old, Consortium parties, GroupConfig.Rules rules, Mount... mounts)
            throws IOException {
        checkArgument(old.config().isPresent(), "expected the old group.yaml");
        return Replicas.load(Provider.class).rebuild(from, old, parties, rules, List.of(mounts));
    }

    /** One party's own copy of a recovered group, which still lacks the consents. It is not thread-safe. */
    public interface Rebuilt {
        /** The new group and its state. Parties that agree have the same genesis. */
        Recovery recovery();

        /** The newest authority of the lost group. */
        Authority oldAuthority();

        /**
         * Signs the successor. Sign only one for each lost group, or two groups may give out the same coins.
         *
         * @param key the party's key in the lost group, or the key on its card if it has none
         * @throws IllegalArgumentException if the keys are not those of one party, or a quorum of the old group still serves
         */
        Consent consent(Identity key, Identity replicaKey);

        /**
         * Checks the consents, and then writes the folder {@code replica-N} of the party's replica, and {@code group.yaml}.
         *
         * @throws IllegalArgumentException if a consent is wrong or repeated, or they are too few. Nothing is written then
         * @throws IOException if the folder holds a group already, or cannot be written
         */
        GroupConfig complete(List<Consent> consents, ClientId replicaKey, Path folder) throws IOException;
    }

    /** The library's implementation of this class. It is looked up as a service, so the API imports no internals. */
    public interface Provider {
        /** Implements {@link Backups#take(GroupConfig, Identity, Path, Pace)}. */
        Backup take(GroupConfig config, Identity key, Path file, Pace pace) throws IOException, InterruptedException;

        /** Implements {@link Backups#take(ReplicaGroup, Path)}. */
        Backup take(ReplicaGroup group, Path file, Pace pace) throws IOException, InterruptedException;

        /** Implements {@link Backups#recover(Path, int, GroupOptions, Mount...)}. */
        Recovery recover(Path from, int n, GroupOptions options, boolean acceptsDifferentResults, List<Mount> mounts)
                throws IOException;

        /** Implements {@link Backups#recover(List, OldGroup, NewGroup, Mount...)}. */
        Recovery recover(List<Path> from, OldGroup old, NewGroup successor, List<Mount> mounts) throws IOException;

        /** Implements {@link Backups#rebuild}. */
        Rebuilt rebuild(List<Path> from, OldGroup old, Consortium parties, GroupConfig.Rules rules, List<Mount> mounts)
                throws IOException;
    }
}
