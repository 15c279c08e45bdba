package org.kingcobra.bft.internal.order;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Digest;

/**
 * The state of one consensus instance, which decides the batch for one sequence number. It stores the leader's
 * proposal, the votes received and the decision. {@link Voting} contains the rules that act on this state.
 */
final class ConsensusInstance {
    /**
     * The leader's value in one regency. It comes from a PROPOSE, or from the choice that every replica computes from a
     * SYNC.
     */
    record Proposal(long regency, Digest digest, Optional<Vote> signed, Optional<Certificate> certified) {
        static Proposal byLeader(Vote vote) {
            return new Proposal(vote.slot().regency(), vote.digest(), Optional.of(vote), Optional.empty());
        }

        static Proposal bySync(long regency, Optional<Certificate> certified) {
            Digest digest = certified.map(Certificate::digest).orElse(Batch.EMPTY.digest());
            return new Proposal(regency, digest, Optional.empty(), certified);
        }

        boolean isBySync() {
            return signed.isEmpty();
        }
    }

    final long sequence;
    final VoteCollector writes = new VoteCollector();
    final VoteCollector accepts = new VoteCollector();
    private final TreeMap<Digest, Batch> batches = new TreeMap<>();
    /**
     * The digests of this replica's WRITEs in all regencies. Peers may be locked on one, and have no other source for
     * its batch.
     */
    private final TreeSet<Digest> written = new TreeSet<>();

    private Optional<Proposal> proposal = Optional.empty();
    private Optional<Vote> ownWrite = Optional.empty();
    private Optional<Vote> ownAccept = Optional.empty();
    private Optional<Certificate> lock = Optional.empty();
    private Optional<Certificate> decision = Optional.empty();
    private List<Digest> named = List.of();
    private long namedMicros;
    private boolean logged;
    private long votedMicros;
    private Optional<Proposal> awaitingTime = Optional.empty();

    ConsensusInstance(long sequence) {
        this.sequence = sequence;
    }

    Optional<Proposal> proposal() {
        return proposal;
    }

    /** The proposal of a regency, if it has one. */
    Optional<Proposal> proposal(long regency) {
        return proposal.filter(made -> made.regency() == regency);
    }

    /** Whether the current proposal is valid, and its WRITE has had to wait for a fresh agreed time. */
    boolean awaitsTime() {
        return awaitingTime.isPresent() && awaitingTime.equals(proposal);
    }

    void awaitTime() {
        awaitingTime = proposal;
    }

    /** The certificate of the value that a SYNC chose. Its signers hold the batch. */
    Optional<Certificate> chosen() {
        return proposal.flatMap(Proposal::certified);
    }

    /** Sets the proposal. That of a later regency replaces an earlier one. */
    void propose(Proposal made) {
        check(
                proposal.isEmpty() || proposal.get().regency() < made.regency(),
                "sequence %s has a proposal in regency %s already",
                sequence,
                made.regency());
        proposal = Optional.of(made);
        named = List.of();
        batches.keySet().removeIf(digest -> !needs(digest) && !written.contains(digest));
    }

    /** The proposal has named these envelopes, and some of them have not arrived. */
    void awaitEnvelopes(List<Digest> digests, long nowMicros) {
        named = digests;
        namedMicros = nowMicros;
    }

    /** The envelopes that the proposal has named; empty once its batch is here. */
    List<Digest> awaitedEnvelopes() {
        return proposal.filter(made -> batch(made.digest()).isEmpty()).isPresent() ? named : List.of();
    }

    long awaitedSinceMicros() {
        return namedMicros;
    }

    /** A certificate whose batch this replica needs and lacks. */
    Optional<Certificate> missing(int quorum) {
        return Stream.of(decision, writes.anyCertificate(quorum), chosen())
                .flatMap(Optional::stream)
                .filter(certificate -> batch(certificate.digest()).isEmpty())
                .findFirst();
    }

    /** Whether a proposal or a certificate names this batch. */
    boolean hasUseFor(Digest digest, int quorum) {
        return needs(digest) || missing(quorum).map(Certificate::digest).equals(Optional.of(digest));
    }

    Optional<Batch> batch(Digest digest) {
        return digest.equals(Batch.EMPTY.digest())
                ? Optional.of(Batch.EMPTY)
                : Optional.ofNullable(batches.get(digest));
    }

    void hold(Batch batch) {
        batches.put(batch.digest(), batch);
    }

    /** The total size of the batches that this instance holds. */
    long bytes() {
        return batches.values().stream().mapToLong(Batch::bytes).sum();
    }

    /** Whether the proposal, the lock or the decision has this digest. Other batches need not be kept. */
    boolean needs(Digest digest) {
        return proposal.filter(made -> made.digest().equals(digest)).isPresent()
                || lock.filter(held -> held.digest().equals(digest)).isPresent()
                || decision.filter(made -> made.digest().equals(digest)).isPresent();
    }

    Optional<Vote> ownWrite() {
        return ownWrite;
    }

    boolean hasWrittenIn(long regency) {
        return ownWrite.isPresent() && ownWrite.get().slot().regency() >= regency;
    }

    /** Whether this replica has sent a WRITE for the batch in any regency, so that its log holds the batch. */
    boolean hasWritten(Batch batch) {
        return written.contains(batch.digest());
    }

    /** The time of this replica's first vote, by its own clock; 0 for votes of an earlier run. */
    long votedMicros() {
        return votedMicros;
    }

    boolean isVotedOn() {
        return ownWrite.isPresent() || ownAccept.isPresent();
    }

    void wroteAt(Vote write, long nowMicros) {
        votedMicros = isVotedOn() ? votedMicros : nowMicros;
        wrote(write);
    }

    private void wrote(Vote write) {
        check(!hasWrittenIn(write.slot().regency()), "sequence %s written twice in %s", sequence, write.slot());
        ownWrite = Optional.of(write);
        written.add(write.digest());
    }

    /**
     * On a new membership: drop all votes, except this replica's own in that membership or a later one. It may have
     * cast those in an earlier run, or before its state was set back.
     */
    void reset(long membership) {
        proposal = Optional.empty();
        ownWrite = ownWrite.filter(vote -> vote.slot().membership() >= membership);
        ownAccept = ownAccept.filter(vote -> vote.slot().membership() >= membership);
        lock = lock.filter(held -> held.slot().membership() >= membership);
        writes.clear();
        accepts.clear();
        ownWrite.ifPresent(writes::add);
        ownAccept.ifPresent(accepts::add);
    }

    /** Restores a WRITE from before a restart. */
    void recallWrite(Vote write) {
        reset(write.slot().membership());
        if (!hasWrittenIn(write.slot().regency())) {
            wrote(write);
            writes.add(write);
        }
    }

    /** Restores an ACCEPT from before a restart, with its lock. */
    void recallAccept(Vote accept, Certificate by) {
        reset(accept.slot().membership());
        if (!hasAcceptedIn(accept.slot().regency())) {
            accepted(accept, by);
            accepts.add(accept);
        }
    }

    /** Notes that the log holds the decision. */
    void logged() {
        logged = true;
    }

    boolean isLogged() {
        return logged;
    }

    Optional<Vote> ownAccept() {
        return ownAccept;
    }

    boolean hasAcceptedIn(long regency) {
        return ownAccept.isPresent() && ownAccept.get().slot().regency() >= regency;
    }

    void acceptedAt(Vote accept, Certificate by, long nowMicros) {
        votedMicros = isVotedOn() ? votedMicros : nowMicros;
        accepted(accept, by);
    }

    private void accepted(Vote accept, Certificate by) {
        check(!hasAcceptedIn(accept.slot().regency()), "sequence %s accepted twice in %s", sequence, accept.slot());
        check(by.digest().equals(accept.digest()), "sequence %s locked on another value", sequence);
        ownAccept = Optional.of(accept);
        lock = Optional.of(by);
    }

    /** The WRITE certificate of the highest regency in which this replica sent an ACCEPT. */
    Optional<Certificate> lock() {
        return lock;
    }

    Optional<Certificate> decision() {
        return decision;
    }

    void decide(Certificate made) {
        Certificate first = decision.orElse(made);
        check(
                first.digest().equals(made.digest()),
                "sequence %s is decided twice, as %s and %s",
                sequence,
                first.digest(),
                made.digest());
        decision = Optional.of(first);
    }

    boolean isDecided() {
        return decision.isPresent();
    }

    Optional<Batch> decidedBatch() {
        return decision.isPresent() ? batch(decision.get().digest()) : Optional.empty();
    }

    /** The decision with its batch, for a lagging peer. */
    Optional<Message.Decided> asDecided() {
        return decidedBatch().map(batch -> new Message.Decided(decision().orElseThrow(), batch));
    }
}
