package org.kingcobra.sim.internal.start;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.LogRecordCodec;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.node.replica.BootstrapProof;
import org.kingcobra.bft.internal.node.replica.Startup;
import org.kingcobra.bft.internal.util.wire.BootRecord;
import org.kingcobra.bft.internal.util.wire.BootRecord.Verdict;
import org.kingcobra.bft.internal.util.wire.LinkHistory;
import org.kingcobra.bft.internal.util.wire.LinkWitness;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.sim.report.Mark;

/**
 * Checks {@code safe-start} for one process: each rule of a start (docs/internals/network.md), in both directions. An
 * effect needs its condition, by the frames that the process has got. After a tick, no condition may hold without its
 * effect. These checks hold under any number of faults.
 */
final class StartCheck {
    private final BootMachines site;
    private final BootstrapOracle oracle;
    private final Startup.Settings self;
    private final int id;
    private final PeerFrames peers;

    /** The linked peers that lack this folder's token, an answer to their token, or the present announcement. */
    private final Set<Integer> owedToken = new TreeSet<>();

    private final Set<Integer> owedAnswer = new TreeSet<>();
    private final Set<Integer> owedAnnouncement = new TreeSet<>();
    private final Set<Integer> linked = new TreeSet<>();
    private final Set<Integer> foreign = new TreeSet<>();

    /** The votes that peers have shown, until they are compared with the log. */
    private final Map<Integer, Certificate> shownVotes = new TreeMap<>();

    private final long startMicros;
    private OptionalLong firstTickMicros = OptionalLong.empty();
    private Optional<Startup.Io> shell = Optional.empty();
    private BootRecord record;
    private boolean hasGroupRun;
    private boolean haveAllAnswered;

    /** Whether no absent voter could have later batches at some moment of this process. */
    private boolean hasHeardEnough;

    private boolean hasFailedToWrite;
    private boolean hasStarted;
    private boolean isOrdering;

    StartCheck(BootMachines site, BootstrapOracle oracle, Startup.Settings self, BootRecord record) {
        this.site = site;
        this.oracle = oracle;
        this.self = self;
        this.id = self.replicaId();
        this.record = record;
        this.peers = new PeerFrames(site, oracle, id, record.getToken());
        this.startMicros = site.nowMicros(id);
    }

    private void expect(boolean holds, String violation) {
        if (!holds && !site.isByzantine(id)) {
            site.violate(id, violation);
        }
    }

    private Optional<Digest> historyId() {
        return record.getHistory().isEmpty() ? Optional.empty() : Optional.of(new Digest(record.getHistory()));
    }

    private GroupSize size() {
        return site.configuration().size();
    }

    /** The process has made its record from this folder. */
    void opens(BootFolder found, boolean isRefused) {
        if (found.record().isPresent()) {
            expect(found.record().get().equals(record), "it changes its record without an event");
        } else {
            boolean mayBeFirst = !found.isDamaged()
                    && found.loggedHistoryId().isEmpty()
                    && oracle.voters().isVoter(id);
            expect(oracle.recordToken(id, record.getToken()), "its new record has an old token");
            expect(
                    record.getVerdict() == (mayBeFirst ? Verdict.PENDING : Verdict.LATER),
                    "its new record has the wrong verdict " + record.getVerdict());
            expect(historyId().equals(found.loggedHistoryId()), "its new record lacks the history of its log");
        }
        boolean isMisplaced = historyId().isPresent()
                && self.namedHistoryId().isPresent()
                && !historyId().equals(self.namedHistoryId());
        expect(isRefused == isMisplaced, "it misjudges whether its folder holds the history of group.yaml");
    }

    /** Notes the facts that the shell gives the next step. */
    void beginStep(Startup.Io shell) {
        this.shell = Optional.of(shell);
        hasGroupRun = historyId().isEmpty() && shell.hasGroupRun();
        hasFailedToWrite = false;
        hasHeardEnough = hasHeardEnough || (!isOrdering && hearsEnough());
    }

    /** Whether each voter is linked or declared lost, or more than n-Q of them order. */
    private boolean hearsEnough() {
        List<Integer> others = site.configuration().voters().stream()
                .filter(peer -> peer != id)
                .toList();
        long ordering = others.stream()
                .filter(peer ->
                        historyId().filter(own -> peers.ordersIn(peer, own)).isPresent())
                .count();
        return ordering > size().n() - size().quorum()
                || others.stream()
                        .allMatch(peer ->
                                peers.hasAnnounced(peer) || shell.orElseThrow().isDeclaredLost(peer));
    }

    private boolean isFolderFresh() {
        return shell.orElseThrow().folderAgeMicros() < TimeUnit.HOURS.toMicros(1);
    }

    private boolean haveAllAnswered() {
        return site.configuration().voters().stream()
                .allMatch(peer -> peer == id
                        || shell.orElseThrow().isUnreachable(peer)
                        || (peers.hasAnnounced(peer)
                                && (record.getVerdict() != Verdict.PENDING || peers.hasAnswered(peer))));
    }

    private boolean mayHaveWaited() {
        return site.nowMicros(id) - startMicros > self.graceMicros() || haveAllAnswered();
    }

    void linked(int peer) {
        linked.add(peer);
        owedToken.add(peer);
        owedAnnouncement.add(peer);
    }

    void unlinked(int peer) {
        linked.remove(peer);
        owedAnswer.remove(peer);
        owedAnnouncement.remove(peer);
        peers.unlinked(peer);
    }

    void receives(int peer, StartFrame frame) {
        switch (frame.kind()) {
            case BOOT_TOKEN -> {
                peers.token(peer, frame.payload());
                owedAnswer.add(peer);
            }
            case WITNESS -> peers.witness(peer, frame.witness());
            case HISTORY -> {
                LinkHistory announcement = frame.announcement();
                peers.announcement(peer, announcement);
                MessageCodec.decodeCertificate(announcement.getYourVote())
                        .ifPresent(vote -> shownVotes.put(peer, vote));
                compare(peer);
            }
            default -> {}
        }
    }

    private void compare(int peer) {
        if (historyId().filter(own -> peers.differs(peer, own)).isPresent()) {
            foreign.add(peer);
        } else {
            foreign.remove(peer);
        }
    }

    /** @param isCopy whether the folder may lack earlier votes through no fault of the process */
    void sends(int peer, StartFrame frame, boolean isCopy) {
        switch (frame.kind()) {
            case BOOT_TOKEN -> {
                expect(frame.payload().equals(record.getToken()), "it sends another token than its folder's");
                owedToken.remove(peer);
            }
            case WITNESS -> answers(peer, frame.witness());
            case HISTORY -> {
                LinkHistory own = frame.announcement();
                expect(
                        own.getHistory().equals(record.getHistory())
                                && own.getBootstrap().equals(record.getBootstrap()),
                        "it announces another history or proof than its record holds");
                expect(own.getIsOrdering() == isOrdering, "it misreports whether it orders");
                owedAnnouncement.remove(peer);
            }
            default -> {
                expect(
                        record.getVerdict() == Verdict.FIRST && historyId().isEmpty(),
                        "it takes part in a bootstrap, but is no confirmed first boot without a history");
                expect(
                        hasHeardEnough || hearsEnough(),
                        "it bootstraps a history, although an absent voter may have one");
                if (MessageCodec.decode(frame.payload()).orElseThrow() instanceof Message.VoteMessage sent
                        && sent.vote().replica() == id
                        && sent.vote().kind() != SignedKind.PROPOSE
                        && !site.isByzantine(id)) {
                    votes(sent.vote(), isCopy);
                }
            }
        }
    }

    private void answers(int peer, LinkWitness answer) {
        owedAnswer.remove(peer);
        if (oracle.voters().isVoter(peer)) {
            expect(
                    !answer.getFirstToken().isEmpty() && answer.getFirstToken().equals(record.getWitnessed(peer)),
                    "it answers a peer with a token that is not the first on its disk");
            expect(
                    answer.getIsComplete() == (record.getVerdict() != Verdict.LATER),
                    "it misreports whether it has its records since the group began");
        } else {
            expect(answer.equals(LinkWitness.getDefaultInstance()), "it witnesses the boot of a standby");
        }
    }

    private void votes(Vote vote, boolean isCopy) {
        boolean isLogged = record.getBootstrapLogList().stream()
                .flatMap(entry -> LogRecordCodec.decode(entry).stream())
                .anyMatch(entry ->
                        (entry instanceof LogRecord.Wrote wrote && wrote.write().equals(vote))
                                || (entry instanceof LogRecord.Accepted accepted
                                        && accepted.accept().equals(vote)));
        expect(isLogged, "it sends a " + vote.kind() + " of the bootstrap that is not on its disk");
        if (!isCopy) {
            oracle.voted(record.getToken(), vote);
        }
    }

    void isRefusedAWrite() {
        hasFailedToWrite = true;
    }

    void stores(BootRecord changed) {
        expect(changed.getToken().equals(record.getToken()), "it changes its token");
        expect(
                IntStream.range(0, record.getWitnessedCount())
                        .allMatch(peer -> changed.getWitnessed(peer).equals(record.getWitnessed(peer))
                                || (record.getWitnessed(peer).isEmpty()
                                        && peers.hasSent(peer, changed.getWitnessed(peer)))),
                "it stores another token of a peer than the first");
        Optional<SortedMap<Integer, ByteString>> founders = founders(changed);
        if (historyId().isPresent()) {
            expect(
                    changed.getHistory().equals(record.getHistory()) && changed.getVerdict() == record.getVerdict(),
                    "it changes its history or its verdict after it has started");
        } else if (!changed.getHistory().isEmpty()) {
            enters(new Digest(changed.getHistory()), changed.getVerdict(), founders);
        } else {
            judges(changed.getVerdict());
            expect(
                    changed.getBootstrapLogCount() >= record.getBootstrapLogCount(),
                    "it drops its votes of the bootstrap before it has a history");
        }
        boolean hasEntered = !changed.getHistory().equals(record.getHistory());
        record = changed;
        if (hasEntered) {
            owedAnnouncement.addAll(linked);
            linked.stream().filter(peers::hasAnnounced).forEach(this::compare);
        }
    }

    /** The tokens in the record's proof, which must be true. */
    private Optional<SortedMap<Integer, ByteString>> founders(BootRecord changed) {
        if (!changed.hasBootstrap()) {
            return Optional.empty();
        }
        Optional<BootstrapProof> proof = BootstrapProof.decode(changed.getBootstrap())
                .filter(stored -> oracle.proves(stored, new Digest(changed.getHistory())));
        expect(proof.isPresent(), "it stores a proof by which no quorum has bootstrapped its history");
        proof.filter(stored -> !site.isByzantine(id)).ifPresent(stored -> oracle.believed(id, stored));
        return proof.flatMap(stored -> oracle.founders(stored.tokens()));
    }

    private boolean hasReasonForLater() {
        return peers.showsEarlierBoot() || site.configuration().number() > 0;
    }

    private void judges(Verdict verdict) {
        if (verdict == Verdict.FIRST && record.getVerdict() != Verdict.FIRST) {
            expect(record.getVerdict() == Verdict.PENDING, "it turns a later boot into a first one");
            expect(peers.isConfirmed(), "it takes this boot for its first, but fewer than Q-1 peers confirm that");
            expect(mayHaveWaited(), "it takes this boot for its first before all reachable peers have answered");
            expect(!hasReasonForLater(), "it takes this boot for its first despite an earlier token or a new roster");
        } else if (verdict != record.getVerdict()) {
            expect(
                    verdict == Verdict.LATER
                            && (hasReasonForLater() || (peers.isDenied() && hasGroupRun && mayHaveWaited())),
                    "it gives up its first boot without a reason that f faulty peers cannot make up");
        }
    }

    private void enters(Digest historyId, Verdict verdict, Optional<SortedMap<Integer, ByteString>> founders) {
        if (self.namedHistoryId().isPresent()) {
            expect(
                    self.namedHistoryId().get().equals(historyId) && verdict == Verdict.LATER,
                    "it does not rejoin the history that group.yaml names");
            return;
        }
        boolean hasCorrectAnnouncer = peers.announcers(historyId) > size().f();
        expect(record.getVerdict() != Verdict.PENDING, "it enters a history before its boot is judged");
        expect(
                founders.isPresent() || hasCorrectAnnouncer,
                "it enters a history that has neither a proof nor f+1 announcers");
        expect(
                hasCorrectAnnouncer || mayHaveWaited(),
                "it enters a history with at most f announcers before its other peers have answered");
        expect(
                peers.histories().stream()
                        .noneMatch(other -> isCredible(other) && peers.announcers(other) > peers.announcers(historyId)),
                "it enters a history although another has more announcers");
        expect(founders.isPresent() || !peers.isProven(historyId), "it enters a history without the proof that it got");
        if (verdict != Verdict.LATER) {
            expect(
                    verdict == Verdict.FIRST
                            && record.getVerdict() == Verdict.FIRST
                            && !hasReasonForLater()
                            && founders.filter(peers::vouches).isPresent(),
                    "it enters a history as a first incarnation, although another folder of it may have voted there");
        } else if (record.getVerdict() == Verdict.FIRST) {
            expect(
                    founders.filter(peers::mayVouch).isEmpty(),
                    "it gives up its first boot, which founders may confirm");
            site.reach(Mark.FIRST_BOOT_WITHDRAWN);
        }
    }

    private boolean isCredible(Digest historyId) {
        return peers.isProven(historyId) || peers.announcers(historyId) > size().f();
    }

    void starts(Digest historyId, BootFolder folder) {
        expect(
                !hasStarted && historyId().equals(Optional.of(historyId)),
                "it starts outside the history of its record");
        expect(
                folder.loggedHistoryId().isPresent()
                        || folder.hasFirstBootFile() == (record.getVerdict() == Verdict.FIRST),
                "its file of the first boot does not fit its verdict");
        hasStarted = true;
        if (!site.isByzantine(id)) {
            oracle.started(id, historyId, record.getToken(), folder.hasFirstBootFile());
        }
    }

    void beginsOrdering() {
        expect(hasStarted && mayHaveWaited(), "it orders before its peers could show that its folder is outdated");
        expect(!isOutdated(), "it orders although a peer has shown a vote that its files lack");
        expect(!mustStop(), "it orders although too many voters are in another history");
        if (!isFolderFresh()) {
            expect(
                    hasHeardEnough || hearsEnough(),
                    "it orders from an empty or stale folder, although an absent voter may have later batches");
        }
        isOrdering = true;
        owedAnnouncement.addAll(linked);
    }

    private boolean isOutdated() {
        return shownVotes.values().stream().anyMatch(vote -> site.hasForgotten(id, vote));
    }

    void quarantines(Certificate vote) {
        expect(site.hasForgotten(id, vote), "it quarantines its files for a vote that they do not lack");
        expect(!mustStop(), "it quarantines its files, although it must stop and keep them");
    }

    private boolean mustStop() {
        return peers.histories().stream()
                .anyMatch(other -> !historyId().equals(Optional.of(other))
                        && peers.isProven(other)
                        && peers.announcers(other) > size().n() - size().quorum());
    }

    void stops() {
        expect(mustStop(), "it stops, but no proven history has more than n-Q of the voters");
    }

    void beginTick() {
        firstTickMicros = OptionalLong.of(firstTickMicros.orElse(site.nowMicros(id)));
        haveAllAnswered = !isOrdering && haveAllAnswered();
    }

    /** Demands each effect whose condition holds. */
    void endTick(Startup startup) {
        boolean hasWaited = haveAllAnswered || site.nowMicros(id) - firstTickMicros.orElseThrow() > self.graceMicros();
        expect(owedToken.isEmpty(), "it has not sent its token on a new link");
        expect(owedAnnouncement.isEmpty(), "it has not announced its history to a linked peer");
        expect(owedAnswer.isEmpty() || hasFailedToWrite, "it has not answered a peer's token");
        expect(startup.foreignPeers().equals(foreign), "it misjudges which peers are in another history");
        if (historyId().isPresent()) {
            endTickIn(historyId().get(), startup, hasWaited);
            return;
        }
        expect(self.namedHistoryId().isEmpty(), "it ignores the history that group.yaml names");
        expect(record.getVerdict() == Verdict.LATER || !hasReasonForLater(), "it overlooks that this boot is later");
        expect(
                record.getVerdict() != Verdict.PENDING
                        || !(hasWaited && (peers.isConfirmed() || (peers.isDenied() && hasGroupRun))),
                "it has no verdict, although the answers suffice");
        expect(
                record.getVerdict() != Verdict.LATER
                        || !hasWaited
                        || peers.histories().stream().noneMatch(this::isCredible),
                "it does not join a history that has a proof or f+1 announcers");
    }

    private void endTickIn(Digest historyId, Startup startup, boolean hasWaited) {
        expect(hasStarted, "it has a history, and does not start");
        expect(
                isOrdering || !hasWaited || !(isFolderFresh() || hearsEnough()),
                "it does not begin to order, although it has waited for its peers");
        if (!startup.awaitedVoters().isEmpty()) {
            site.reach(Mark.ABSENT_VOTER_AWAITED);
        }
        expect(!mustStop(), "it goes on, although a proven history has more than n-Q of the voters");
        expect(!isOutdated(), "it keeps its files, although a peer has shown a vote that they lack");
        expect(
                record.hasBootstrap() || hasFailedToWrite || !peers.isProven(historyId),
                "it does not adopt the proof of its history");
        long elsewhere = site.configuration().voters().stream()
                .filter(peer -> peers.differs(peer, historyId))
                .count();
        expect(
                startup.isOutnumbered() == (elsewhere > size().n() - size().quorum()),
                "it misreports whether its history has a quorum");
        shownVotes.clear();
    }
}
