package org.kingcobra.bft.verify;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.archive.backup.GroupRecord;
import org.kingcobra.bft.internal.archive.backup.LogOwner;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.request.EvidenceCheck;
import org.kingcobra.bft.internal.storage.log.QuarantineFolder;
import org.kingcobra.bft.internal.storage.log.ReadOnlyStorage;
import org.kingcobra.bft.internal.storage.log.VoteReader;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.bft.verify.ForkAudit.AuditedFolder;
import org.kingcobra.bft.verify.ForkAudit.Branch;
import org.kingcobra.bft.verify.ForkAudit.FaultyVoter;
import org.kingcobra.bft.verify.ForkAudit.Fork;

/** One run of a {@link ForkAudit}: it finds the folders and their group, and gives their records to a comparison for each history. */
final class FolderAudit {
    /** No replica writes a larger segment or ring file. */
    private static final long FILE_BYTES_MAX = 256L << 20;

    private static final int PROBLEMS_MAX = 5;

    /** A replica's folder, with the findings about it. */
    private static final class Source {
        private final Path path;
        private final Set<String> problems = new LinkedHashSet<>();
        private final LongSummaryStatistics decided = new LongSummaryStatistics();

        Source(Path path) {
            this.path = path;
        }

        void note(String problem) {
            if (problems.size() < PROBLEMS_MAX) {
                problems.add(problem);
            }
        }
    }

    @FunctionalInterface
    private interface Pass {
        void take(VoteComparison comparison, int folder, LogRecord entry);
    }

    private final List<Source> sources = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private final Map<Digest, VoteComparison> histories = new TreeMap<>();
    private final SignatureCheck signatures;
    private final ConfigurationChain chain;

    FolderAudit(List<Path> paths, Optional<ConfigurationChain> trusted, SignatureCheck signatures) throws IOException {
        this.signatures = signatures;
        Map<Path, Path> distinct = new LinkedHashMap<>();
        for (Path path : paths) {
            for (Path folder : replicaFolders(path)) {
                distinct.putIfAbsent(folder.toRealPath(), folder);
            }
        }
        distinct.values().forEach(folder -> sources.add(new Source(folder)));
        List<ConfigurationChain> stated =
                sources.stream().flatMap(source -> statedChain(source).stream()).toList();
        this.chain = extended(trusted.isPresent() ? trusted.get() : onlyGroup(stated), stated);
    }

    private static List<Path> replicaFolders(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            throw new IOException(path + " is not a folder: specify the data folders of replicas");
        }
        try (Stream<Path> children = Files.list(path)) {
            List<Path> within = isOfAReplica(path)
                    ? List.of()
                    : children.filter(FolderAudit::isOfAReplica).sorted().toList();
            return within.isEmpty() ? List.of(path) : within;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static boolean isOfAReplica(Path folder) {
        return Files.isDirectory(folder)
                && Files.isReadable(folder)
                && (Files.isDirectory(folder.resolve(QuarantineFolder.NAME)) || VoteReader.hasVotes(storage(folder)));
    }

    private static ReadOnlyStorage storage(Path folder) {
        return new ReadOnlyStorage(folder, FILE_BYTES_MAX);
    }

    private static Optional<ConfigurationChain> statedChain(Source source) {
        try {
            return Files.isRegularFile(source.path.resolve(GroupRecord.FILE))
                    ? GroupRecord.fromFile(storage(source.path).read(GroupRecord.FILE))
                            .map(GroupRecord::chain)
                    : Optional.empty();
        } catch (UncheckedIOException e) {
            source.note(GroupRecord.FILE + " cannot be read: " + e.getCause());
            return Optional.empty();
        }
    }

    /** A faulty replica could name a group of its own keys, and stage a fork in it. So the folders must agree. */
    private static ConfigurationChain onlyGroup(List<ConfigurationChain> stated) throws IOException {
        long groups =
                stated.stream().map(ConfigurationChain::groupId).distinct().count();
        if (groups != 1) {
            throw new IOException("the folders belong to " + (groups == 0 ? "no group" : groups + " different groups")
                    + ": specify the data folders of replicas, and their group's own group.yaml");
        }
        return stated.getFirst().genesisOnly();
    }

    /** Adds the configurations that the folders prove, as far as they agree. The branches of a fork may have different ones. */
    private ConfigurationChain extended(ConfigurationChain trusted, List<ConfigurationChain> stated) {
        List<ConfigurationChain> proven = new ArrayList<>();
        for (ConfigurationChain claimed : stated) {
            ConfigurationChain longer = trusted;
            for (ByteString page : claimed.pages().values()) {
                longer = longer.extendedBy(page, signatures);
            }
            proven.add(longer);
        }
        ConfigurationChain longest = proven.stream()
                .max(Comparator.comparingLong(known -> known.newest().number()))
                .orElse(trusted);
        for (long number = trusted.newest().number() + 1;
                number <= longest.newest().number();
                number++) {
            long next = number;
            if (proven.stream()
                            .flatMap(known -> known.numbered(next).stream())
                            .distinct()
                            .count()
                    > 1) {
                warnings.add("The folders disagree about configuration " + next
                        + ", so votes from there on were not audited. Specify a group.yaml that contains the"
                        + " correct one.");
                return longest.upTo(next - 1);
            }
        }
        return longest;
    }

    ForkAudit run() {
        read((comparison, folder, entry) -> {
            comparison.index(folder, entry);
            if (entry instanceof LogRecord.Decided decided) {
                sources.get(folder).decided.accept(decided.decision().sequence());
            }
        });
        histories.values().forEach(VoteComparison::endIndex);
        if (histories.values().stream().anyMatch(VoteComparison::mayHaveForked)) {
            read(VoteComparison::findFork);
        }
        if (histories.values().stream().anyMatch(VoteComparison::mayConvict)) {
            read((comparison, folder, entry) -> comparison.convict(entry));
        }
        return result();
    }

    private void read(Pass pass) {
        for (int index = 0; index < sources.size(); index++) {
            Source source = sources.get(index);
            try {
                read(index, source.path, pass);
                for (Path quarantined : QuarantineFolder.in(source.path)) {
                    read(index, quarantined, pass);
                }
            } catch (IOException e) {
                source.note("its folder " + QuarantineFolder.NAME + " cannot be listed: " + e);
            }
        }
    }

    private void read(int index, Path folder, Pass pass) {
        Source source = sources.get(index);
        String prefix = folder.equals(source.path) ? "" : source.path.relativize(folder) + "/";
        try {
            VoteReader.read(
                            storage(folder),
                            (owner, entry) -> comparison(owner)
                                    .ifPresentOrElse(
                                            comparison -> pass.take(comparison, index, entry),
                                            () -> source.note(
                                                    "it holds votes of another group, which were not audited")))
                    .forEach(problem -> source.note(prefix + problem));
        } catch (UncheckedIOException e) {
            source.note(folder + " cannot be listed: " + e.getCause());
        }
    }

    private Optional<VoteComparison> comparison(ByteString owner) {
        return LogOwner.decode(owner)
                .filter(known -> known.group().equals(chain.groupId())
                        && !known.historyId().equals(Membership.BOOTSTRAP))
                .map(known -> histories.computeIfAbsent(
                        known.historyId(),
                        historyId -> new VoteComparison(
                                Membership.first(chain, signatures).inHistory(historyId))));
    }

    private ForkAudit result() {
        List<Fork> forks = new ArrayList<>();
        Map<ClientId, FaultyVoter> faulty = new TreeMap<>();
        long compared = 0;
        for (VoteComparison comparison : histories.values()) {
            fork(comparison).ifPresent(forks::add);
            comparison
                    .convicted()
                    .forEach((key, evidence) -> faulty.putIfAbsent(key, faulty(key, evidence, comparison.keys())));
            comparison
                    .unsignedDecisions()
                    .forEach((folder, sequence) -> sources.get(folder)
                            .note("its decision of batch " + sequence
                                    + " contradicts another one, and lacks the valid signatures of a quorum"));
            compared += comparison.comparedSequences();
        }
        if (histories.size() > 1) {
            warnings.add("The folders contain " + histories.size()
                    + " histories. Each was audited separately, because votes of different histories contradict"
                    + " nothing.");
        }
        return new ForkAudit(
                chain,
                sources.stream().map(FolderAudit::describe).toList(),
                compared,
                forks,
                faulty.values().stream()
                        .sorted(Comparator.comparingInt(voter -> voter.fault().replica()))
                        .toList(),
                warnings);
    }

    private static AuditedFolder describe(Source source) {
        boolean hasDecided = source.decided.getCount() > 0;
        return new AuditedFolder(
                source.path,
                hasDecided ? source.decided.getMin() : 0,
                hasDecided ? source.decided.getMax() : 0,
                List.copyOf(source.problems));
    }

    private Optional<Fork> fork(VoteComparison comparison) {
        List<VoteComparison.Side> sides = comparison.fork();
        if (sides.isEmpty()) {
            return Optional.empty();
        }
        Slot slot = sides.getFirst().decision().slot();
        List<Branch> branches = sides.stream()
                .map(side -> new Branch(
                        side.decision().digest(),
                        side.decision().slot().regency(),
                        side.folders().stream()
                                .map(folder -> sources.get(folder).path)
                                .toList()))
                .sorted(Comparator.comparingLong(Branch::regency))
                .toList();
        Membership keys = comparison.keys().numbered(slot.membership());
        return Optional.of(new Fork(
                keys.historyId(), slot.sequence(), branches, keys.size().oneCorrect()));
    }

    private static FaultyVoter faulty(ClientId key, Evidence evidence, Membership keys) {
        ReplicaFault fault = EvidenceCheck.faultOf(evidence, MessageCodec.encode(evidence, keys), keys.chain());
        return new FaultyVoter(key, evidence.slot().sequence(), evidence.slot().regency(), fault);
    }
}
