package org.kingcobra.bft.internal.runtime;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.base.Joiner;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.crypto.KeyFiles;
import org.kingcobra.bft.crypto.KeyFiles.KeyFileException;
import org.kingcobra.bft.internal.archive.backup.GroupRecord;
import org.kingcobra.bft.internal.archive.backup.LogOwner;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.node.replica.Boot;
import org.kingcobra.bft.internal.node.replica.ReleaseGate;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.storage.log.FileStorage;
import org.kingcobra.bft.internal.storage.log.FirstBoot;
import org.kingcobra.bft.internal.storage.log.LogSalvage;
import org.kingcobra.bft.internal.storage.log.QuarantineFolder;
import org.kingcobra.bft.internal.storage.log.ReadOnlyStorage;
import org.kingcobra.bft.internal.storage.log.Storage;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;

/**
 * The folder from which an embedded group restarts. {@code genesis} holds its genesis and rules, as a {@link GroupRecord}.
 * {@code replica-N.p12} holds a private key, and {@code replica-N} is a replica's own folder. After a change of
 * KingCobra's release, {@code release} supersedes {@code genesis}, and also says where that release has begun.
 *
 * <p>{@code genesis} is written last. If it is missing, no replica has ever started, and the folder is set up again.
 */
public record GroupFolder(Path path, Genesis genesis, List<Identity> identities) {
    private static final String GENESIS = "genesis";
    private static final String RELEASE = "release";

    /** File permissions protect the keys, because the group must start without a prompt for a password. */
    private static final char[] PASSWORD = "kingcobra".toCharArray();

    public GroupFolder {
        identities = List.copyOf(identities);
    }

    /** The genesis of an embedded group, whose first n keys vote. Its parties run the replicas in turn. */
    public static Genesis newGenesis(ByteString nonce, List<ClientId> keys, int n, Optional<Authority> authority) {
        Genesis genesis = new Genesis(
                        nonce,
                        keys.subList(0, n),
                        authority.map(Authority::keys).orElse(List.of()),
                        authority.map(Authority::threshold).orElse(0))
                .withStandbys(keys.subList(n, keys.size()));
        if (authority.isEmpty() || authority.get().parties().isEmpty()) {
            return genesis;
        }
        checkArgument(
                n <= authority.get().parties().size(),
                "each party runs at most one voting replica: name %s parties, or start fewer replicas",
                n);
        List<String> operators = ImmutableList.copyOf(
                Iterables.limit(Iterables.cycle(authority.get().keysByParty().keySet()), keys.size()));
        return genesis.withCharter(
                new Charter(authority.get().parties(), operators, new TreeMap<>(), Optional.empty()));
    }

    public static Path replica(Path group, int replicaId) {
        return group.resolve("replica-" + replicaId);
    }

    private static Path key(Path group, int replicaId) {
        return group.resolve("replica-" + replicaId + ".p12");
    }

    /**
     * Opens the group in the folder.
     *
     * @param ifNew the genesis to use if the folder holds none
     * @throws GroupStartException if the folder cannot be read or written, or holds a group of another size
     */
    public static GroupFolder open(Path folder, Genesis ifNew, List<Identity> identitiesIfNew, GroupOptions options) {
        if (Files.exists(folder) && !Files.isDirectory(folder)) {
            throw new GroupStartException("the group's folder " + folder + " is a file: specify a directory");
        }
        try (FileStorage files = FileStorage.open(folder)) {
            if (!files.files().contains(GENESIS)) {
                setUp(folder, files, ifNew, identitiesIfNew, options);
            }
            Genesis genesis = read(folder).genesis();
            if (!genesis.size().equals(ifNew.size())) {
                throw new GroupStartException(
                        "cannot start " + ifNew.size().n() + " replicas in " + folder + ", which contains " + genesis
                                + ": use the original number of replicas, or choose another folder");
            }
            if (!ifNew.authorityKeys().isEmpty() && !authorityOf(ifNew).equals(authorityOf(genesis))) {
                throw new GroupStartException("the group in " + folder + " was created " + describeAuthority(genesis));
            }
            return new GroupFolder(folder, genesis, keys(folder, genesis));
        } catch (IOException | KeyFileException e) {
            throw new GroupStartException(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Lets this release take over from an earlier one, if the folder is ready for that. It runs before any replica starts. The
     * earlier release ignores the new file, so it still starts until a replica has written to its log.
     *
     * @return as {@link #checkVotes}
     * @throws GroupStartException if a log's tail needs its own release, or more than f replicas have lost votes
     */
    public Map<Integer, String> prepareStart(Durability durability) {
        try {
            Optional<Release.Start> start = startOfThisRelease(path, genesis);
            Map<Integer, String> outdated = checkVotes(durability);
            if (start.isPresent()) {
                replace(path.resolve(RELEASE), read(path).startingAt(start).toFile());
            }
            return outdated;
        } catch (IOException | UncheckedIOException e) {
            throw new GroupStartException("cannot use the group's folder " + path + ": " + e, e);
        }
    }

    private static Optional<Release.Start> startOfThisRelease(Path folder, Genesis genesis) {
        return ReleaseGate.startOfEmbedded(IntStream.range(0, genesis.size().n())
                .mapToObj(replicaId -> replica(folder, replicaId))
                .filter(Files::isDirectory)
                .map(ReadOnlyStorage::new)
                .toList());
    }

    /** Where the newest release has begun in this folder. */
    static Optional<Release.Start> start(Path folder) {
        return read(folder).start();
    }

    /**
     * Checks that at most f replicas have lost their votes. It runs before any replica starts, so a refusal changes no
     * file.
     *
     * @return the reason for each replica that must distrust intact files, because another replica's log holds a vote
     *     that its own lacks
     * @throws GroupStartException if more than f have lost votes
     */
    public Map<Integer, String> checkVotes(Durability durability) {
        Map<Integer, String> lost = new TreeMap<>();
        Map<Integer, Long> logged = new TreeMap<>();
        Map<Integer, Long> accepted = new TreeMap<>();
        Map<Integer, Certificate> signed = new TreeMap<>();
        for (int replicaId = 0; replicaId < genesis.size().n(); replicaId++) {
            int id = replicaId;
            ByteString owner = new LogOwner(genesis.groupId(), id, genesis.groupId()).encode();
            try (FileStorage own = FileStorage.open(replica(path, id))) {
                Boot.reasonForAmnesia(own, owner, durability).ifPresent(reason -> lost.put(id, reason));
                LogSalvage log = new LogSalvage(own);
                logged.put(id, log.highestSequence(owner));
                accepted.put(id, log.highestAccepted(owner));
                for (ByteString found : log.owners()) { // A swapped folder holds the group's certificates too.
                    if (LogOwner.decode(found)
                            .filter(named -> named.group().equals(genesis.groupId()))
                            .isPresent()) {
                        log.addNewestBySigner(found, signed);
                    }
                }
            } catch (IOException e) {
                throw new GroupStartException(String.valueOf(e.getMessage()), e);
            }
        }
        Map<Integer, String> outdated = new TreeMap<>();
        signed.forEach((id, certificate) -> {
            Map<Integer, Long> known = certificate.kind() == SignedKind.ACCEPT ? accepted : logged;
            if (!lost.containsKey(id) && certificate.sequence() > known.getOrDefault(id, Long.MAX_VALUE)) {
                outdated.put(id, ReplicaDisk.forgotten(certificate));
            }
        });
        lost.putAll(outdated);
        if (lost.size() > genesis.size().f()) {
            throw new GroupStartException("the group in " + path + " needs the votes of "
                    + genesis.size().responsive() + " replicas, and too many have lost theirs (replica "
                    + Joiner.on("; replica ").withKeyValueSeparator(": ").join(lost)
                    + "). No file was changed. Restore their files, or recover a new group from the remaining ones:"
                    + " Backups.recover, or 'kingcobra recover --dir NEW --from " + path + "'");
        }
        return outdated;
    }

    /** The {@link #enclosingRecord(Path)} of any of the paths. Throws if they lie in the folders of different groups. */
    public static Optional<GroupRecord> enclosingRecord(List<Path> paths) throws IOException {
        List<GroupRecord> found =
                paths.stream().flatMap(path -> enclosingRecord(path).stream()).toList();
        if (found.stream().map(GroupRecord::genesis).distinct().count() > 1) {
            throw new IOException(paths + " include the folders of different groups: specify only those of one");
        }
        return found.stream().findFirst();
    }

    /** The record of the embedded group whose folder this is or lies in, if its file {@code genesis} is intact. */
    public static Optional<GroupRecord> enclosingRecord(Path path) {
        try {
            Path folder = Files.exists(path.resolve(GENESIS)) ? path : path.resolve("..");
            return Optional.of(asTakenOver(folder, read(folder)));
        } catch (GroupStartException e) {
            return Optional.empty(); // Each replica's folder has a record of its own.
        }
    }

    /** The record that a start would write. A reader of a folder that a start refuses finds the reason itself. */
    private static GroupRecord asTakenOver(Path folder, GroupRecord group) {
        try {
            return group.startingAt(startOfThisRelease(folder, group.genesis()).or(group::start));
        } catch (GroupStartException | UncheckedIOException e) {
            return group;
        }
    }

    /**
     * The rules of the group's first start. They decide which operations a batch executes, so a replay of the log under
     * the rules of another heap would lose acknowledged commands.
     */
    static GroupConfig.Rules rules(Path folder, EngineSettings settings) {
        GroupConfig.Rules rules = read(folder).rules();
        EngineSettings first = settings.withBatchEnvelopesMax(rules.batchEnvelopesMax())
                .withEnvelopeBytesMax(rules.envelopeBytesMax());
        if (!first.equals(settings)) {
            throw new GroupStartException("the group's limits cannot change after its first start: it was created with "
                    + first + ", but the options specify " + settings);
        }
        return rules;
    }

    private static GroupRecord read(Path folder) {
        Path file = folder.resolve(Files.exists(folder.resolve(RELEASE)) ? RELEASE : GENESIS);
        try {
            return GroupRecord.fromFile(ByteString.copyFrom(Files.readAllBytes(file)))
                    .orElseThrow(() -> new IOException("it is damaged"));
        } catch (IOException e) {
            throw new GroupStartException(
                    "cannot read the genesis file " + file + " (" + e.getMessage()
                            + "): restore the file, or create a new group with Backups.recover",
                    e);
        }
    }

    private static List<Identity> keys(Path folder, Genesis genesis) throws KeyFileException {
        List<Identity> identities = new ArrayList<>();
        for (int replicaId = 0; replicaId < genesis.size().n(); replicaId++) {
            Identity identity = KeyFiles.read(key(folder, replicaId), PASSWORD);
            if (!identity.id().equals(genesis.replicas().get(replicaId))) {
                throw new GroupStartException("wrong key in " + key(folder, replicaId) + ": it belongs to "
                        + identity.id() + " instead of " + genesis.replicas().get(replicaId) + ". Restore the file");
            }
            identities.add(identity);
        }
        return identities;
    }

    private static void setUp(
            Path folder, FileStorage files, Genesis genesis, List<Identity> identities, GroupOptions options)
            throws IOException, KeyFileException {
        for (int replicaId = 0; replicaId < identities.size(); replicaId++) {
            Path replica = replica(folder, replicaId);
            if (hasLog(replica) || !QuarantineFolder.in(replica).isEmpty()) {
                throw new GroupStartException("the file " + GENESIS + " is missing beside " + replica
                        + ", which was in use: restore it, or choose another folder");
            }
        }
        for (int replicaId = 0; replicaId < identities.size(); replicaId++) {
            try (FileStorage own = FileStorage.open(replica(folder, replicaId))) {
                own.files().forEach(own::delete);
                write(folder, own, () -> FirstBoot.init(own));
            }
        }
        GroupConfig.Rules rules = ReplicaSetup.rulesForThisHeap(options, identities.size());
        describe(folder, files, new GroupRecord(genesis, rules), identities);
    }

    /** Makes a group of a folder whose replicas' folders are written already. */
    public static void describe(Path folder, GroupRecord group, List<Identity> identities) throws IOException {
        try (FileStorage files = FileStorage.open(folder)) {
            describe(folder, files, group, identities);
        } catch (KeyFileException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static void describe(Path folder, FileStorage files, GroupRecord group, List<Identity> identities)
            throws IOException, KeyFileException {
        for (int replicaId = 0; replicaId < identities.size(); replicaId++) {
            Path key = key(folder, replicaId);
            Files.deleteIfExists(key); // An interrupted set-up may have left it.
            KeyFiles.write(key, identities.get(replicaId), PASSWORD);
        }
        files.delete(RELEASE); // It would belong to a group that was deleted.
        write(folder, files, () -> files.append(GENESIS, group.toFile()));
    }

    public static boolean hasLog(Path replica) throws IOException {
        if (!Files.isDirectory(replica)) {
            return false;
        }
        try (Stream<Path> files = Files.list(replica)) {
            return files.anyMatch(file -> file.getFileName().toString().matches("(log|snapshot|pages)-.*"));
        }
    }

    /** Performs the write, and returns when the data is on disk. */
    public static void write(Path folder, FileStorage files, java.util.function.Supplier<Storage.Outcome> write)
            throws IOException {
        CompletableFuture<Boolean> synced = new CompletableFuture<>();
        Storage.Outcome outcome = write.get();
        files.sync(() -> synced.complete(true), synced::completeExceptionally);
        try {
            synced.join();
        } catch (CompletionException e) {
            throw new IOException("cannot write to " + folder + ": " + e.getCause(), e);
        }
        if (outcome != Storage.Outcome.WRITTEN) {
            throw new IOException(
                    "cannot write the group's files in " + folder + " (" + outcome + "): free disk space");
        }
    }

    private static Optional<Authority> authorityOf(Genesis genesis) {
        return ConfigurationChain.of(genesis).newest().authority();
    }

    private static String describeAuthority(Genesis genesis) {
        if (genesis.authorityKeys().isEmpty()) {
            return "without an authority. To give it one, move its state to a new folder with Backups.recover";
        }
        return genesis.charter().parties().isEmpty()
                ? "with the authority " + genesis.authorityKeys().getFirst()
                        + ". Pass that key to withAuthority, or none. GroupAuthority.transferTo rotates it"
                : "with the parties " + genesis.charter().parties() + " and the threshold "
                        + genesis.authorityThreshold() + ". Specify those, or choose another folder";
    }

    /** Writes a file atomically, and returns when it is on disk. */
    public static void replace(Path file, ByteString content) throws IOException {
        Path draft = file.resolveSibling(file.getFileName() + ".new");
        Files.write(
                draft,
                content.toByteArray(),
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.SYNC);
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        try (FileChannel names =
                FileChannel.open(requireNonNull(file.toAbsolutePath().getParent()))) {
            names.force(true);
        }
    }
}
