package org.kingcobra.bft.internal.remote;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Lists;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.kingcobra.bft.Address;
import org.kingcobra.bft.Backups;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.internal.backup.BackupTaker;
import org.kingcobra.bft.internal.backup.GroupRecord;
import org.kingcobra.bft.internal.backup.StoredGroup;
import org.kingcobra.bft.internal.backup.Successor;
import org.kingcobra.bft.internal.embedded.EmbeddedGroup;
import org.kingcobra.bft.internal.log.FileStorage;
import org.kingcobra.bft.internal.log.Storage;
import org.kingcobra.bft.internal.runtime.GroupFolder;
import org.kingcobra.bft.internal.runtime.ReplicaSetup;
import org.kingcobra.bft.internal.runtime.RunningReplica;
import org.kingcobra.bft.internal.wire.BackupResponse;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.state.MalformedStateException;

/** Implements {@link Backups}. */
public final class BackupProvider implements Backups.Provider {
    @Override
    public Backups.Backup take(GroupConfig config, Identity key, Path file, Backups.Pace pace)
            throws IOException, InterruptedException {
        NetworkLauncher.requireNetty();
        try (ClientEndpoint endpoint = ClientEndpoint.monitor(config, key)) {
            return new BackupTaker(
                            GroupRecord.of(config), config.history(), endpoint::askForBackup, pace.bytesPerSecond())
                    .take(file, pace.timeout());
        }
    }

    @Override
    public Backups.Backup take(ReplicaGroup group, Path file, Backups.Pace pace)
            throws IOException, InterruptedException {
        if (!(group instanceof EmbeddedGroup embedded)) {
            throw new IllegalArgumentException("expected a group on the engine smart: others sign no state");
        }
        BackupTaker.Donors donors =
                (replica, request) -> replica < embedded.replicas().size()
                        ? embedded.replicas().get(replica).answerBackup(RunningReplica.AUTHORITY, request.build())
                        : CompletableFuture.completedFuture(BackupResponse.getDefaultInstance());
        return new BackupTaker(
                        embedded.replicas().get(0).record(group.configurations()),
                        Optional.empty(),
                        donors,
                        pace.bytesPerSecond())
                .take(file, pace.timeout());
    }

    @Override
    public Backups.Recovery recover(Path from, int n, GroupOptions options, List<Mount> mounts) throws IOException {
        checkArgument(
                options.folder().isPresent(),
                "expected options with a folder for the new group: use GroupOptions.in(folder)");
        checkArgument(
                options.nonce().isEmpty() && options.authority().isEmpty(),
                "expected options without a genesis and an authority: a recovered group gets a new genesis");
        Path folder = options.folder().get().path();
        requireNew(folder, from);
        StoredGroup stored = new StoredGroup(from, GroupFolder.enclosingRecord(from), Optional.empty());
        if (stored.group().chain().newest().authority().isPresent()) {
            throw new IOException(
                    "the group in " + from
                            + " has an authority, which an embedded group in a folder cannot keep: recover it as a group on several machines");
        }
        StoredGroup.Restored old = restore(stored, mounts);
        List<Identity> keys = keys(n);
        Genesis genesis = new Genesis(Identities.nonce(), Lists.transform(keys, Identity::id));
        GroupConfig.Rules rules = ReplicaSetup.rulesForThisHeap(options, n);
        GroupRecord group = mounting(new GroupRecord(genesis, withPages(rules, stored)), mounts);
        seed(new Successor(old.host(), group, keys), folder, n);
        GroupFolder.describe(folder, group, keys);
        return report(stored, old, genesis);
    }

    @Override
    public Backups.Recovery recover(Path from, Backups.OldGroup known, Backups.NewGroup target, List<Mount> mounts)
            throws IOException {
        requireNew(target.folder(), from);
        StoredGroup stored = new StoredGroup(
                from,
                known.config().map(GroupRecord::of).or(() -> GroupFolder.enclosingRecord(from)),
                known.config().flatMap(GroupConfig::history));
        StoredGroup.Restored old = restore(stored, mounts);
        Optional<Authority> kept = authority(stored, old, known);
        Optional<Identity> made = kept.isPresent() ? Optional.empty() : Optional.of(Identities.generate());
        Authority authority =
                kept.orElseGet(() -> Authority.of(made.orElseThrow().id()));
        List<Identity> keys = keys(target.replicas().size());
        GroupConfig.Rules rules = withPages(target.rules().orElse(stored.group().rules()), stored);
        Genesis genesis = new Genesis(
                rules.commitIn(Identities.nonce()),
                Lists.transform(keys, Identity::id),
                authority.keys(),
                authority.threshold());
        SortedMap<Integer, Address> addresses = new TreeMap<>();
        target.replicas().forEach(address -> addresses.put(addresses.size(), address));
        SortedMap<String, ClientId> clients =
                new TreeMap<>(known.config().map(GroupConfig::clients).orElse(ImmutableSortedMap.of()));
        made.ifPresent(key -> clients.put(GroupConfig.AUTHORITY, key.id()));
        GroupConfig config = new GroupConfig(
                genesis,
                ConfigurationChain.of(genesis),
                rules,
                addresses,
                clients,
                known.config().map(GroupConfig::services).orElse(ImmutableSortedMap.of()),
                target.folder(),
                Optional.of(genesis.groupId()));
        seed(new Successor(old.host(), mounting(GroupRecord.of(config), mounts), keys), target.folder(), keys.size());
        made.ifPresent(key -> config.saveIdentity(GroupConfig.AUTHORITY, key));
        addresses.keySet().forEach(id -> config.saveIdentity("replica-" + id, keys.get(id)));
        config.save(target.folder().resolve(GroupConfig.FILE_NAME));
        return report(stored, old, genesis);
    }

    private static void requireNew(Path folder, Path from) throws IOException {
        if (folder.toAbsolutePath().normalize().startsWith(from.toAbsolutePath().normalize())) {
            throw new IOException(
                    folder + " lies in " + from + ", which a recovery only reads: choose a folder elsewhere");
        }
        if (Files.exists(folder)) {
            try (Stream<Path> files = Files.list(folder)) {
                if (files.anyMatch(file -> !file.endsWith("lost+found"))) {
                    throw new IOException(
                            folder + " is not empty, and a recovery replaces no file: choose a new folder");
                }
            }
        }
    }

    private static StoredGroup.Restored restore(StoredGroup stored, List<Mount> mounts) throws IOException {
        try {
            StoredGroup.Restored old = stored.restore(mounts);
            if (!old.host().hasServices()) {
                throw new IOException(old.source()
                        + " holds no certified batch with a state of the services: use another folder or backup");
            }
            return old;
        } catch (MalformedStateException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** The newest authority that the state, the files or the group.yaml know. The operator must hold enough of its keys. */
    private static Optional<Authority> authority(StoredGroup stored, StoredGroup.Restored old, Backups.OldGroup known)
            throws IOException {
        Optional<Authority> authority = Collections.max(
                        List.of(
                                stored.group().chain().newest(),
                                old.host().configurations().newest()),
                        Comparator.comparingLong(Configuration::number))
                .authority();
        if (authority.isPresent() && !authority.get().isMetBy(Lists.transform(known.authority(), Identity::id))) {
            throw new IOException(
                    "a recovery needs the old group's authority, which is " + authority.get() + ", but got the keys "
                            + known.authority().stream()
                                    .map(key -> key.id().abbreviated())
                                    .toList() + ": give its key files, and the old group.yaml");
        }
        return authority;
    }

    private static List<Identity> keys(int replicas) {
        return Stream.generate(Identities::generate)
                .limit(new GroupSize(replicas).n())
                .toList();
    }

    /** The size of pages decides how a state and its archive are laid out, so it stays. */
    private static GroupConfig.Rules withPages(GroupConfig.Rules rules, StoredGroup stored) {
        return new GroupConfig.Rules(
                rules.window(),
                rules.checkpointInterval(),
                rules.clientsMax(),
                rules.rememberedBytesMax(),
                stored.group().rules().pageBytes(),
                rules.batchEnvelopesMax(),
                rules.envelopeBytesMax(),
                rules.storedMebibytesMax());
    }

    private static GroupRecord mounting(GroupRecord group, List<Mount> mounts) {
        return group.with(group.chain(), GroupRecord.ServiceRecord.of(mounts));
    }

    /** The file that makes the folder a group comes later, so an interrupted recovery leaves nothing that starts. */
    private static void seed(Successor successor, Path folder, int replicas) throws IOException {
        for (int id = 0; id < replicas; id++) {
            Path replica = GroupFolder.replica(folder, id);
            try (FileStorage files = FileStorage.open(replica)) {
                successor.seed(id, files);
                GroupFolder.write(replica, files, () -> Storage.Outcome.WRITTEN);
            } catch (IOException e) {
                throw new IOException(e.getMessage() + ". Delete " + folder + " before you try again", e);
            }
        }
    }

    private static Backups.Recovery report(StoredGroup stored, StoredGroup.Restored old, Genesis genesis) {
        long sequence = old.host().sequence();
        List<String> warnings = new ArrayList<>();
        if (stored.votedSequence() > sequence) {
            warnings.add("The files know of batches up to " + stored.votedSequence()
                    + ", but no certified decisions lead there. Clients may have been"
                    + " told that those batches were executed. Another replica's folder may reach further.");
        }
        old.differingSequence()
                .ifPresent(batch -> warnings.add("By batch " + batch
                        + " the given services have answered differently than the old group's replicas say they did. Do not use the new group:"
                        + " recover again with the old group's release, or from another folder."));
        long newest = stored.group().chain().newest().number();
        if (old.configuration() < newest) {
            warnings.add("The keys of configuration " + old.configuration()
                    + " have signed this state, and the group has since reached configuration " + newest
                    + ". If keys were retired because they had leaked, make sure that the source is your own.");
        }
        Instant time = Instant.EPOCH.plus(old.host().agreedTimeMicros(), ChronoUnit.MICROS);
        if (Duration.between(time, Instant.now()).toDays() >= GroupOptions.EngineSettings.CLOCK_JUMP_DAYS_MAX - 1) {
            warnings.add("Agreed time continues from " + time
                    + ". So large a jump needs consent: start the replicas with --confirm-date and today's date.");
        }
        return new Backups.Recovery(
                genesis, stored.group().genesis().groupId(), old.source(), sequence, time, warnings);
    }
}
