package org.kingcobra.bft.verify;

import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * Compares the records of one history in several folders (docs/internals/evidence.md). Any record may be forged.
 *
 * <p>Rings hold too many signatures to verify or to keep them all. So it sees all records three times: to
 * {@link #index} where they disagree, to {@link #findFork find the first fork} among those slots, and to
 * {@link #convict} the signers.
 */
final class VoteComparison {
    /** How far beyond the first fork it looks for double votes. The fork itself already convicts f+1 replicas. */
    private static final int SEQUENCES_AFTER_FORK = 4_096;

    private static final Comparator<Ballot> BALLOTS = Comparator.comparingLong(
                    (Ballot ballot) -> ballot.slot().sequence())
            .thenComparingLong(ballot -> ballot.slot().membership())
            .thenComparingLong(ballot -> ballot.slot().regency())
            .thenComparing(Ballot::kind);

    private record Ballot(SignedKind kind, Slot slot) {}

    private record Voter(long membership, int replica) {}

    /** One of the batches that were decided at the fork, and the folders that hold it as their replica's decision. */
    record Side(Certificate decision, Set<Integer> folders) {}

    /** The first digest that was seen for a sequence, and which folders hold a decision there. */
    private static final class Claim {
        private final Digest digest;
        private boolean isContested;
        private int firstFolder = -1;
        private boolean isShared;

        Claim(Digest digest) {
            this.digest = digest;
        }
    }

    /** The verified STOPDATAs of one replica for one regency, by the digest of their bodies. */
    private static final class Reports {
        private final Map<Digest, SignedStopData> signed = new TreeMap<>();

        /** The least executed sequence among these. After the index it also covers the replica's later regencies. */
        private long leastExecuted = Long.MAX_VALUE;
    }

    private final Membership keys;
    private final Map<Ballot, Digest> firstDigests = new TreeMap<>(BALLOTS);
    private final Map<Ballot, Map<Integer, Vote>> contestedVotes = new TreeMap<>(BALLOTS);
    private final Map<Long, Claim> claims = new TreeMap<>();
    private final Map<Voter, NavigableMap<Long, Reports>> reports =
            new TreeMap<>(Comparator.comparingLong(Voter::membership).thenComparingInt(Voter::replica));
    private final NavigableMap<Long, Map<Digest, Side>> decisions = new TreeMap<>();
    private final NavigableMap<Integer, Long> unsignedDecisions = new TreeMap<>();
    private final Map<ClientId, Evidence> convicted = new TreeMap<>();
    private long forkSequence = Long.MAX_VALUE;
    private long forkMembership = Long.MAX_VALUE;

    /** @param keys any membership of the history, with the trusted chain */
    VoteComparison(Membership keys) {
        this.keys = keys;
    }

    Membership keys() {
        return keys;
    }

    /** The first pass. It notes where digests differ, and keeps the STOPDATAs. */
    void index(int folder, LogRecord entry) {
        stopData(entry).forEach(this::keep);
        forEachCertificate(entry, certificate -> {
            Ballot ballot = new Ballot(certificate.kind(), certificate.slot());
            Digest first = firstDigests.putIfAbsent(ballot, certificate.digest());
            if (first != null && !first.equals(certificate.digest())) {
                contestedVotes.putIfAbsent(ballot, new TreeMap<>());
            }
            if (isDecision(certificate)) {
                Claim claim = claims.computeIfAbsent(certificate.sequence(), any -> new Claim(certificate.digest()));
                claim.isContested |= !claim.digest.equals(certificate.digest());
                if (entry instanceof LogRecord.Decided) {
                    claim.firstFolder = claim.firstFolder < 0 ? folder : claim.firstFolder;
                    claim.isShared |= claim.firstFolder != folder;
                }
            }
        });
    }

    private void keep(SignedStopData data) {
        Vote vote = data.vote();
        Voter voter = new Voter(vote.slot().membership(), vote.replica());
        long regency = vote.slot().regency();
        boolean isKnown = Optional.ofNullable(reports.get(voter))
                .map(byRegency -> byRegency.get(regency))
                .filter(known -> known.signed.containsKey(vote.digest()))
                .isPresent();
        if (!isKnown
                && data.isSigned(keys.numbered(voter.membership()), vote.slot().at(0))) {
            MessageCodec.decodeStopData(data.body()).ifPresent(body -> {
                Reports known = reports.computeIfAbsent(voter, any -> new TreeMap<>())
                        .computeIfAbsent(regency, any -> new Reports());
                known.signed.put(vote.digest(), data);
                known.leastExecuted = Math.min(known.leastExecuted, body.executedSequence());
            });
        }
    }

    /** Ends the first pass. */
    void endIndex() {
        firstDigests.clear();
        for (NavigableMap<Long, Reports> byRegency : reports.values()) {
            long least = Long.MAX_VALUE;
            for (Reports known : byRegency.descendingMap().values()) {
                least = Math.min(least, known.leastExecuted);
                known.leastExecuted = least;
            }
        }
    }

    /** Whether the second pass could find anything. */
    boolean mayHaveForked() {
        return claims.values().stream().anyMatch(claim -> claim.isContested);
    }

    /** The second pass. It verifies contested decisions, up to the first sequence that has two valid ones. */
    void findFork(int folder, LogRecord entry) {
        forEachCertificate(entry, certificate -> {
            Claim claim = claims.get(certificate.sequence());
            if (isDecision(certificate)
                    && claim != null
                    && claim.isContested
                    && certificate.sequence() <= forkSequence) {
                addDecision(certificate, entry instanceof LogRecord.Decided ? Optional.of(folder) : Optional.empty());
            }
        });
    }

    private void addDecision(Certificate decision, Optional<Integer> folder) {
        long sequence = decision.sequence();
        Map<Digest, Side> sides = decisions.computeIfAbsent(sequence, any -> new TreeMap<>());
        Side known = sides.get(decision.digest());
        if (known != null && known.decision().slot().equals(decision.slot())) {
            folder.ifPresent(known.folders()::add);
        } else if (decision.isValid(keys.numbered(decision.slot().membership()), SignedKind.ACCEPT)) {
            Side side = sides.computeIfAbsent(decision.digest(), any -> new Side(decision, new TreeSet<>()));
            folder.ifPresent(side.folders()::add);
            if (sides.size() > 1) {
                forkSequence = sequence;
                forkMembership = sides.values().stream()
                        .mapToLong(one -> one.decision().slot().membership())
                        .min()
                        .orElseThrow();
                decisions.tailMap(sequence, false).clear();
            }
        } else {
            folder.ifPresent(holder -> unsignedDecisions.merge(holder, sequence, Math::min));
        }
    }

    /** Whether the third pass could find anything. */
    boolean mayConvict() {
        return !contestedVotes.isEmpty() || !reports.isEmpty();
    }

    /**
     * The third pass. It leaves out memberships that began after the fork. Each branch numbers those on its own, so two
     * incarnations of an honest replica may have voted under one number.
     */
    void convict(LogRecord entry) {
        forEachCertificate(entry, certificate -> {
            Slot slot = certificate.slot();
            if (slot.membership() <= forkMembership) {
                certificate.signatures().forEach((replica, signature) -> {
                    Vote vote = new Vote(certificate.kind(), slot, certificate.digest(), replica, signature);
                    findDoubleVote(vote);
                    findHiddenLock(vote);
                });
            }
        });
    }

    private void findDoubleVote(Vote vote) {
        Map<Integer, Vote> verified = contestedVotes.get(new Ballot(vote.kind(), vote.slot()));
        if (verified == null || vote.slot().sequence() - SEQUENCES_AFTER_FORK > forkSequence) {
            return;
        }
        Vote first = verified.get(vote.replica());
        if (first != null) {
            if (!first.digest().equals(vote.digest())) {
                consider(new Evidence.Equivocation(first, vote));
            }
        } else if (keys.numbered(vote.slot().membership()).verifies(vote)) {
            verified.put(vote.replica(), vote);
        }
    }

    private void findHiddenLock(Vote vote) {
        NavigableMap<Long, Reports> byRegency =
                reports.get(new Voter(vote.slot().membership(), vote.replica()));
        if (vote.kind() != SignedKind.ACCEPT || byRegency == null) {
            return;
        }
        for (Reports later : byRegency.tailMap(vote.slot().regency(), false).values()) {
            if (later.leastExecuted >= vote.slot().sequence()) {
                return;
            }
            later.signed.values().forEach(data -> consider(new Evidence.HiddenLock(vote, data)));
        }
    }

    /** Nobody is named without the check that a third party makes of the proof. */
    private void consider(Evidence evidence) {
        evidence.accusedKey(keys.chain())
                .filter(key -> !convicted.containsKey(key) && evidence.isSigned(keys))
                .ifPresent(key -> convicted.put(key, evidence));
    }

    private static List<SignedStopData> stopData(LogRecord entry) {
        return entry instanceof LogRecord.Entered entered
                ? entered.sync().map(sync -> sync.proofs()).orElse(List.of())
                : List.of();
    }

    /** The WRITEs and ACCEPTs of a record, also those within STOPDATAs. A replica's own ACCEPT comes as a certificate of one. */
    private void forEachCertificate(LogRecord entry, Consumer<Certificate> consumer) {
        List<Certificate> found = new ArrayList<>(2);
        switch (entry) {
            case LogRecord.Decided decided -> found.add(decided.decision());
            case LogRecord.Accepted(var accept, var lock) -> {
                found.add(lock);
                found.add(Certificate.of(List.of(accept)));
            }
            default -> {}
        }
        for (SignedStopData data : stopData(entry)) {
            MessageCodec.decodeStopData(data.body())
                    .ifPresent(body -> Iterables.addAll(found, Iterables.concat(body.executed(), body.undecided())));
        }
        for (Certificate certificate : found) {
            boolean isVote = certificate.kind() == SignedKind.WRITE || certificate.kind() == SignedKind.ACCEPT;
            if (isVote && keys.knows(certificate.slot().membership())) {
                consumer.accept(certificate);
            }
        }
    }

    private boolean isDecision(Certificate certificate) {
        return certificate.kind() == SignedKind.ACCEPT
                && keys.chain()
                        .numbered(Membership.configurationOf(certificate.slot().membership()))
                        .filter(then ->
                                certificate.signatures().size() >= then.size().quorum())
                        .isPresent();
    }

    /** The sequences for which at least two folders hold a decision. */
    long comparedSequences() {
        return claims.values().stream().filter(claim -> claim.isShared).count();
    }

    /** The decisions of the first sequence that has several valid ones; empty if there is no such sequence. */
    List<Side> fork() {
        return List.copyOf(decisions.getOrDefault(forkSequence, new TreeMap<>()).values());
    }

    /** For each folder, the first contested sequence for which its decision lacks Q valid signatures. */
    Map<Integer, Long> unsignedDecisions() {
        return unsignedDecisions;
    }

    /** One proof against each key. */
    Map<ClientId, Evidence> convicted() {
        return convicted;
    }
}
