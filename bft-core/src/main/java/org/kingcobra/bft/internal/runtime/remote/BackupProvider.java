package org.kingcobra.bft.internal.runtime.remote;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Sets;
import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Succession;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.admin.Consortium;
import org.kingcobra.bft.internal.archive.backup.BackupTaker;
import org.kingcobra.bft.internal.archive.backup.GroupRecord;
import org.kingcobra.bft.internal.archive.backup.Successor;
import org.kingcobra.bft.internal.runtime.GroupFolder;
import org.kingcobra.bft.internal.runtime.Inbox;
import org.kingcobra.bft.internal.runtime.RunningReplica;
import org.kingcobra.bft.internal.runtime.embedded.EmbeddedGroup;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.Split;
import org.slf4j.LoggerFactory;

/** Implements {@link Backups}. */
public final class BackupProvider implements Backups.Provider {
    @Override
    public Backups.Backup take(GroupConfig config, Identity key, Path file, Backups.Pace pace)
            throws IOException, InterruptedException {
        return take(config, key, file, pace, BackupProvider::log);
    }

    /** As {@link Backups#take(GroupConfig, Identity, Path, Backups.Pace)}, for a tool that has no log. */
    public static Backups.Backup take(
            GroupConfig config, Identity key, Path file, Backups.Pace pace, Consumer<String> warnings)
            throws IOException, InterruptedException {
        NetworkLauncher.requireNetty();
        try (ClientEndpoint endpoint = ClientEndpoint.monitor(config, key)) {
            return take(
                    new BackupTaker(
                            GroupRecord.of(config), config.historyId(), endpoint::askForBackup, pace.bytesPerSecond()),
                    file,
                    pace,
                    warnings);
        }
    }

    @Override
    public Backups.Backup take(ReplicaGroup group, Path file, Backups.Pace pace)
            throws IOException, InterruptedException {
        if (!(group instanceof EmbeddedGroup embedded)) {
            throw new IllegalArgumentException(
                    "backups require the engine smart, because other engines do not sign their state");
        }
        BackupTaker.Donors donors =
                (replica, request) -> replica < embedded.replicas().size()
                        ? embedded.replicas()
                                .get(replica)
                                .answerBackup(RunningReplica.AUTHORITY, Inbox.CLIENTS, Inbox.UNNAMED, request.build())
                        : CompletableFuture.completedFuture(BackupResponse.getDefaultInstance());
        GroupRecord record = embedded.replicas().getFirst().record(group.configurations());
        return take(
                new BackupTaker(record, Optional.empty(), donors, pace.bytesPerSecond()),
                file,
                pace,
                BackupProvider::log);
    }

    private static Backups.Backup take(BackupTaker taker, Path file, Backups.Pace pace, Consumer<String> warnings)
            throws IOException, InterruptedException {
        Backups.Backup backup = taker.take(file, pace.timeout());
        if (taker.hasTail()) {
            warnings.accept(
                    "the backup is complete, but does not end on a checkpoint, because the group is of release 1"
                            + " or does not order. Only the group's present release recovers it. See " + Release.PAGE);
        }
        return backup;
    }

    private static void log(String warning) {
        LoggerFactory.getLogger(Backups.class).warn(warning);
    }

    @Override
    public Backups.Recovery recover(
            Path from, int n, GroupOptions options, boolean acceptsDifferentResults, List<Mount> mounts)
            throws IOException {
        checkArgument(
                options.folder().isPresent(),
                "expected options with a folder for the new group: use GroupOptions.in(folder)");
        checkArgument(
                options.nonce().isEmpty(), "expected options without a genesis: a recovered group gets a new genesis");
        Path folder = options.folder().get().path();
        requireNew(folder, List.of(from));
        LostGroup lost =
                new LostGroup(List.of(from), Optional.empty(), mounts).requireSameResults(acceptsDifferentResults);
        Optional<Authority> authority = lost.chain().newest().authority();
        if (authority.isPresent() && !authority.equals(options.governingKeys())) {
            throw new IOException(
                    "the group in " + from + " has an authority, which is " + authority.get()
                            + ". Pass one key to GroupOptions.withAuthority, or parties to withParties. Otherwise recover it as a group on several machines");
        }
        List<Identity> keys = keys(n);
        Genesis genesis = GroupFolder.newGenesis(
                Identities.nonce(), Lists.transform(keys, Identity::id), n, options.governingKeys());
        GroupConfig.Rules rules = lost.rulesForThisHeap(options, n);
        seed(lost, lost.successor(genesis, rules, nowMicros()), keys, n, folder);
        GroupFolder.describe(folder, new GroupRecord(genesis, rules), keys);
        Backups.Recovery report = lost.report(genesis, rules);
        report.warnings().forEach(BackupProvider::log);
        return report;
    }

    @Override
    public Backups.Recovery recover(
            List<Path> from, Backups.OldGroup known, Backups.NewGroup target, List<Mount> mounts) throws IOException {
        requireNew(target.folder(), from);
        LostGroup lost =
                new LostGroup(from, known.config(), mounts).requireSameResults(known.acceptsDifferentResults());
        Configuration last = lost.chain().newest();
        lost.requireConfigUnlessEmbedded();
        requireOwner(last, known.authority());
        known.config().ifPresent(networked -> requireStopped(lost.config()));
        Optional<Identity> made = last.authority().isPresent() ? Optional.empty() : Optional.of(Identities.generate());
        Authority authority =
                last.authority().orElseGet(() -> Authority.of(made.orElseThrow().id()));
        long clockMicros = nowMicros();
        Optional<Succession> succession =
                known.config().filter(_ -> made.isEmpty()).map(old -> lost.succession(clockMicros));

        SortedMap<Integer, Address> addresses = new TreeMap<>();
        (target.replicas().isEmpty() ? addressesOf(last, known) : target.replicas())
                .forEach(address -> addresses.put(addresses.size(), address));
        int voters = target.replicas().isEmpty() ? last.size().n() : addresses.size();
        List<Identity> keys = keys(addresses.size());
        List<ClientId> ids = Lists.transform(keys, Identity::id);
        GroupConfig.Rules rules = lost.rules(target.rules());
        Charter charter =
                succession.map(proof -> Charter.NONE.withOrigin(proof.origin())).orElse(Charter.NONE);
        Genesis genesis = GroupFolder.newGenesis(
                        rules.commitIn(Successor.nonce(Identities.nonce())), ids, voters, Optional.of(authority))
                .withCharter(charter)
                .withListedClients(known.config().isEmpty()); // Only its own process could reach an embedded group.
        Map<ClientId, ByteString> consents = new TreeMap<>();
        known.authority().stream()
                .filter(key -> authority.includes(key.id()))
                .forEach(key -> consents.put(key.id(), key.sign(Succession.statement(genesis.groupId()))));

        Successor successor = lost.successor(genesis, rules, clockMicros);
        GroupConfig config =
                successor.config(addresses, target.folder(), succession.map(proof -> proof.with(consents)));
        seed(lost, successor, keys.subList(0, voters), keys.size(), target.folder());
        made.ifPresent(key -> config.saveIdentity(GroupConfig.AUTHORITY, key));
        known.config().ifPresent(before -> before.keys().names().forEach(config.keys()::saveName));
        made.ifPresent(key -> config.keys().saveName(GroupConfig.AUTHORITY, key.id()));
        addresses.keySet().forEach(id -> config.saveIdentity("replica-" + id, keys.get(id)));
        config.save(target.folder().resolve(GroupConfig.FILE_NAME));
        return lost.report(genesis, rules);
    }

    @Override
    public Backups.Rebuilt rebuild(
            List<Path> from, Backups.OldGroup old, Consortium parties, GroupConfig.Rules rules, List<Mount> mounts)
            throws IOException {
        return new PartyRecovery(from, old, parties, rules, mounts, BackupProvider::requireStopped);
    }

    /** Two groups would give out the same coins. But a group that is split has no quorum, although its replicas answer. */
    private static void requireStopped(GroupConfig old) {
        GroupStatus status = Clients.status(old, Duration.ofSeconds(5));
        long answering = status.replicas().stream()
                .filter(each -> each.votes() && each.report().isPresent())
                .count();
        checkArgument(
                answering < status.size().quorum()
                        || status.split().filter(Split::isOfTheService).isPresent(),
                "a quorum of the old group still answers. To practice, use 'kingcobra recover --rehearse --from FILE'."
                        + " To replace the group, stop its clients, take a last backup if you can, and stop its replicas");
    }

    private static long nowMicros() {
        return TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis());
    }

    /** The voters come first, and then the standbys. A configuration has only the addresses that a change has named. */
    private static List<Address> addressesOf(Configuration last, Backups.OldGroup known) {
        List<Address> addresses = new ArrayList<>();
        for (int id : Iterables.concat(last.voters(), Sets.filter(last.members().keySet(), last::isStandby))) {
            addresses.add(last.holder(id)
                    .map(Configuration.Member::address)
                    .filter(text -> !text.isEmpty())
                    .map(Address::parse)
                    .or(() -> known.config().map(config -> config.addresses().get(id)))
                    .orElseThrow(() -> new IllegalArgumentException(
                            "replica " + id + " has no known address: specify the hosts of the new group")));
        }
        return addresses;
    }

    private static void requireNew(Path folder, List<Path> from) throws IOException {
        if (from.stream()
                .map(each -> each.toAbsolutePath().normalize())
                .anyMatch(folder.toAbsolutePath().normalize()::startsWith)) {
            throw new IOException(
                    folder + " is inside " + from + ", which a recovery only reads: choose a folder elsewhere");
        }
        if (Files.exists(folder) && !Iterables.all(MoreFiles.listFiles(folder), file -> file.endsWith("lost+found"))) {
            throw new IOException(
                    folder + " is not empty, and a recovery never overwrites a file: choose a new folder");
        }
    }

    /** One machine may make all new keys only if the group has one owner, who must hold enough keys of its newest authority. */
    private static void requireOwner(Configuration last, List<Identity> keys) throws IOException {
        Optional<Authority> authority = last.authority();
        if (!last.parties().isEmpty()) {
            throw new IOException(
                    "the group belongs to parties, and each must rebuild the state itself: recover it from new cards, with --cards or Backups.rebuild");
        } else if (authority.isPresent() && !authority.get().isMetBy(Lists.transform(keys, Identity::id))) {
            throw new IOException(
                    "a recovery needs the old group's authority, which is " + authority.get() + ", but got the keys "
                            + keys.stream().map(key -> key.id().abbreviated()).toList()
                            + ": provide its key files with --keys and --as, or in OldGroup");
        }
    }

    private static List<Identity> keys(int replicas) {
        return Stream.generate(Identities::generate)
                .limit(new GroupSize(replicas).n())
                .toList();
    }

    private static void seed(LostGroup lost, Successor successor, List<Identity> voters, int replicas, Path folder)
            throws IOException {
        SortedMap<Integer, ByteString> votes = new TreeMap<>();
        voters.forEach(key -> votes.put(votes.size(), successor.vote(votes.size(), key)));
        try {
            for (int id = 0; id < replicas; id++) {
                lost.seed(successor, id, votes, GroupFolder.replica(folder, id));
            }
        } catch (IOException e) {
            throw new IOException(e.getMessage() + ". Delete " + folder + " before you try again", e);
        }
    }
}
