package org.kingcobra.bft.internal.order;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.order.OrderingReplica.Replica;
import org.kingcobra.bft.internal.pool.RequestPool;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/**
 * The mutable state of the ordering protocol at one replica. The classes that implement the protocol's phases, such as
 * {@link Proposer}, {@link Voting} and {@link LeaderChange}, all share one instance.
 */
final class OrderState {
    final int me;
    final OrderSettings settings;
    final Validation validation;
    Membership membership;
    Regencies regencies;
    final ConsensusLog instances;
    final RequestPool pool;
    final LaggingPeers lagging = new LaggingPeers(this);
    final RoundTrips roundTrips;
    final FsyncLatencies fsyncLatencies;
    private final Identity identity;
    private final Digest incarnation;
    private final RegencyHistory past;
    private Roster roster;
    private Optional<Roster> nextRoster;
    private long changeSinceMicros;
    private boolean diverged;
    private boolean isVoter;
    private final TreeMap<Long, Long> firstSequences = new TreeMap<>();
    private final TreeSet<Integer> accused = new TreeSet<>();
    private List<Effect> effects = new ArrayList<>();
    DecisionLog decisions = DecisionLog.NONE;
    long nowMicros;
    Optional<Refusal> refusal = Optional.empty();

    OrderState(Replica replica, OrderSettings settings, Validation validation, Incarnation incarnation) {
        this.me = replica.replicaId();
        this.identity = replica.identity();
        this.settings = settings;
        this.validation = validation;
        this.incarnation = incarnation.nonce();
        this.instances = new ConsensusLog(settings, incarnation.stable());
        this.pool =
                new RequestPool(settings.pendingEnvelopesMax(), settings.batchEnvelopesMax(), settings.batchBytesMax());
        this.past = new RegencyHistory();

        for (LogRecord entry : incarnation.records()) {
            past.add(entry);
            instances.recall(entry);
        }
        this.roster = incarnation.roster();
        this.nextRoster = incarnation.nextRoster();
        this.firstSequences.put(roster.firstSequence(), roster.membership());
        this.membership = replica.membership().of(roster);
        this.regencies = new Regencies(membership, past);
        this.roundTrips = new RoundTrips(settings, () -> membership);
        this.fsyncLatencies = new FsyncLatencies(replica.replicaId(), settings, () -> membership, roundTrips);
        configure();
    }

    private void configure() {
        isVoter = votesIn(membership.configuration());
    }

    private boolean votesIn(Configuration configuration) {
        return configuration.votes(me) && configuration.replicaIdOf(identity.id()) == me;
    }

    /**
     * Whether this replica voted in the last configuration and does not in this one. Lagging peers may still need it
     * (rule 17).
     */
    private boolean isLeaving() {
        return !isVoter
                && membership
                        .chain()
                        .numbered(membership.configuration().number() - 1)
                        .filter(this::votesIn)
                        .isPresent();
    }

    /** Whether this replica signs the checkpoint at a sequence. Only the voters of that sequence do. */
    boolean signsCheckpoint(long sequence) {
        return (takesPart() || isLeaving())
                && votesIn(membership.numbered(membershipOf(sequence)).configuration());
    }

    /** The sequence of the configuration's first checkpoint; 0 for the genesis. */
    long firstCheckpoint() {
        long interval = settings.checkpointInterval();
        return Math.ceilDiv(roster.configuredAt(), interval) * interval;
    }

    /** Whether a checkpoint of this configuration is stable, so that this replica needs no earlier one. */
    boolean isEstablished() {
        return instances.stableSequence() >= firstCheckpoint();
    }

    /**
     * Whether this replica's key holds its id. The first incarnation under a new key waits until it {@link
     * #isEstablished}.
     */
    boolean mayRejoin() {
        return membership.chain().newest().replicaIdOf(identity.id()) == me
                && membership.isOf(identity.id())
                && (!roster.holds(me, Roster.NOT_JOINED) || isEstablished());
    }

    /** On an executed batch: the wait for the configuration's first checkpoint begins anew. */
    void progressed() {
        changeSinceMicros = nextRoster.isPresent() ? changeSinceMicros : nowMicros;
    }

    /** Whether this incarnation is in the current roster. Otherwise it votes for nothing (rule 11). */
    boolean takesPart() {
        return isVoter && roster.holds(me, incarnation);
    }

    /**
     * Whether this replica takes part, and has never entered a later membership. On entering one, it drops its earlier
     * locks and promises. A state from the other branch of a fork can lead it back, and its votes there would convict
     * it (rule 18).
     */
    boolean mayVote() {
        return takesPart() && !past.hasLeft(membership.id());
    }

    /** Whether this incarnation is in the current roster or the next one. */
    boolean isMember() {
        return roster.holds(me, incarnation)
                || nextRoster.filter(next -> next.holds(me, incarnation)).isPresent();
    }

    /** Whether this replica's key is a standby's, and the roster holds this incarnation. */
    boolean isStandby() {
        Configuration current = membership.configuration();
        return current.isStandby(me) && current.replicaIdOf(identity.id()) == me && roster.holds(me, incarnation);
    }

    Digest incarnation() {
        return incarnation;
    }

    /** The last sequence that the membership decides, once that is known. */
    Optional<Long> lastOfMembership() {
        return nextRoster.map(next -> next.firstSequence() - 1);
    }

    /** The membership that decides a sequence, as far as this replica knows. */
    long membershipOf(long sequence) {
        Map.Entry<Long, Long> term = firstSequences.floorEntry(sequence);
        return term == null ? membership.id() : term.getValue();
    }

    /** Whether this replica may now propose and vote for the sequence, under the current membership. */
    boolean isInWindow(long sequence) {
        return !diverged
                && mayVote()
                && instances.isInWindow(sequence)
                && (nextRoster.isEmpty() || sequence < nextRoster.get().firstSequence());
    }

    /** Whether the leader of the installed regency may still make a useful proposal for the sequence. */
    boolean isToBeProposed(long sequence) {
        return regencies.isSynced()
                && sequence > regencies.lastChosen()
                && sequence > instances.executed()
                && membershipOf(sequence) == membership.id();
    }

    /** Whether a quorum has certified another state. A diverged replica neither votes nor executes. */
    boolean isDiverged() {
        return diverged;
    }

    void setDiverged(boolean isDiverged) {
        diverged = isDiverged;
    }

    Optional<ReadMark> readMark() {
        if (!takesPart() || diverged) {
            return Optional.empty();
        }
        return Optional.of(new ReadMark(membership.id(), lastAccepted(), instances.executed()));
    }

    long lastAccepted() {
        long accepted = instances.executed();
        for (ConsensusInstance instance : instances.after(accepted)) {
            accepted = instance.ownAccept().isPresent() ? instance.sequence : accepted;
        }
        return accepted;
    }

    /**
     * The start of this replica's longest wait: for a request, for a sequence that it has voted on, or for the end of a
     * membership.
     */
    OptionalLong waitingSinceMicros() {
        long since = pool.waitingSinceMicros().orElse(Long.MAX_VALUE);
        for (ConsensusInstance instance : instances.after(instances.executed())) {
            since = instance.isVotedOn() ? Math.min(since, instance.votedMicros()) : since;
        }
        boolean isChanging = nextRoster.isPresent() || instances.executed() < firstCheckpoint();
        since = isChanging ? Math.min(since, changeSinceMicros) : since;
        return since == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(since);
    }

    /** On an executed command that has ordered another membership: remember it as the next one. */
    void follow(Roster next) {
        check(
                Membership.countOf(next.membership()) == Membership.countOf(roster.membership()) + 1,
                "membership %s after %s",
                next,
                roster);
        nextRoster = Optional.of(next);
        changeSinceMicros = nowMicros;
    }

    /** Enters the next membership if it decides the next sequence, and returns whether it did. */
    boolean enterNextMembership() {
        boolean isOver = nextRoster
                .filter(next -> next.firstSequence() == instances.executed() + 1)
                .isPresent();
        if (isOver) {
            settle(nextRoster.orElseThrow(), Optional.empty());
        }
        return isOver;
    }

    /** Adopts these memberships. A new current membership resets the regencies, the open instances and the pool. */
    void settle(Roster current, Optional<Roster> next) {
        boolean isOther = current.membership() != roster.membership();
        roster = current;
        nextRoster = next;
        changeSinceMicros = nowMicros;
        if (isOther) {
            membership = membership.of(current);
            configure();
            regencies = regencies.continuedIn(membership);
            instances.reset(current.membership());
            firstSequences.put(current.firstSequence(), current.membership());
            pool.reset();
            accused.clear();
            if (takesPart() || past.hasAny()) {
                emit(new Effect.Append(new LogRecord.Entered(
                        slot(0)))); // The record follows the decisions or the state that led here.
            }
        }
    }

    /**
     * Forgets the memberships before a stable checkpoint. Any transferred state is at least as new, so they cannot
     * return.
     */
    void forgetBefore(Certificate checkpoint) {
        past.forgetBefore(checkpoint.slot().membership());
        Optional.ofNullable(firstSequences.floorKey(checkpoint.sequence()))
                .ifPresent(first -> firstSequences.headMap(first).clear());
    }

    /** Returns the condition. If it is false, the current message is refused for this reason. */
    boolean require(boolean condition, Refusal otherwise) {
        if (!condition && refusal.isEmpty()) {
            refusal = Optional.of(otherwise);
        }
        return condition;
    }

    boolean requireOpen(long sequence) {
        return require(instances.isOpen(sequence), Refusal.OUTSIDE_THE_LOG);
    }

    boolean requireSigned(Vote vote) {
        return require(vote.slot().membership() == membership.id(), Refusal.OTHER_REGENCY)
                && require(membership.verifies(vote), Refusal.INVALID_SIGNATURE);
    }

    /** The certificate may be of any membership. */
    boolean requireValid(Certificate certificate, SignedKind kind) {
        return require(membership.knows(certificate.slot().membership()), Refusal.OTHER_REGENCY)
                && require(membership.accepts(certificate, kind), Refusal.INVALID_PROOF);
    }

    Vote sign(SignedKind kind, Slot slot, Digest digest) {
        check(
                takesPart() || (kind == SignedKind.CHECKPOINT && isLeaving()),
                "an incarnation outside the roster must not sign %s",
                kind);
        return membership.sign(me, identity, kind, slot, digest);
    }

    boolean leads() {
        return takesPart() && regencies.leader() == me;
    }

    /**
     * Logs that this replica leads, before its first PROPOSE or SYNC. After a restart it must not lead this regency
     * again.
     */
    void beginToLead() {
        if (regencies.beginToLead()) {
            emit(new Effect.Append(new LogRecord.Led(slot(0))));
        }
    }

    /** Installs a later regency. It starts when its SYNC arrives. */
    void install(long regency) {
        regencies.install(regency);
        pool.reset();
    }

    /**
     * Logs the regency that a SYNC has started. After a restart this replica must not vote in a lower one. Every SYNC
     * is logged, because a faulty leader may send another one after a restart.
     */
    void enter(Message.Sync sync) {
        if (takesPart()) {
            emit(new Effect.Append(new LogRecord.Entered(sync)));
        }
    }

    /** Logs the installed regency, unless a record already keeps this replica from voting in a lower one. */
    void keepToRegency() {
        if (Math.max(regencies.stopped(), past.regency(membership.id())) < regencies.installed()) {
            emit(new Effect.Append(new LogRecord.Entered(slot(0))));
        }
    }

    /** A decision with its batch, if this replica still holds both. */
    Optional<Message.Decided> decision(long sequence) {
        return instances.find(sequence).flatMap(ConsensusInstance::asDecided).or(() -> decisions.read(sequence));
    }

    /** The size of the batch that {@link #decision} would return, without reading the disk. */
    OptionalLong decidedBytes(long sequence) {
        return instances
                .find(sequence)
                .flatMap(ConsensusInstance::decidedBatch)
                .map(batch -> OptionalLong.of(batch.bytes()))
                .orElseGet(() -> decisions.batchBytes(sequence));
    }

    /** The oldest sequence from which this replica holds all executed batches. */
    long firstHeld() {
        long stable = instances.stableSequence();
        return decisions.batchBytes(stable).isPresent() ? decisions.firstSequence() : stable + 1;
    }

    /** As {@link #firstHeld}, but {@link Long#MAX_VALUE} while this replica sends no decisions. */
    long firstServed() {
        return takesPart() || isLeaving() ? firstHeld() : Long.MAX_VALUE;
    }

    int quorum() {
        return membership.size().quorum();
    }

    Slot slot(long sequence) {
        return membership.slot(regencies.installed(), sequence);
    }

    void emit(Effect effect) {
        if (effect instanceof Effect.Append append) {
            past.add(append.entry());
        }
        effects.add(effect);
    }

    void send(int to, Message message) {
        if (to != me && (takesPart() || message.isFetch() || isLeaving())) {
            emit(new Effect.Send(to, message));
        }
    }

    void broadcast(Message message) {
        if (takesPart() || message.isFetch() || isLeaving()) {
            emit(new Effect.Broadcast(message));
        }
    }

    /** Reports each replica once a membership. One proof convicts. */
    void report(Evidence evidence) {
        if (accused.add(evidence.accused())) {
            emit(new Effect.Report(evidence));
        }
    }

    List<Effect> takeEffects() {
        List<Effect> taken = effects;
        effects = new ArrayList<>();
        return taken;
    }

    /** Whether the batch is within the group's limits. A single envelope is bound only by the limit for envelopes. */
    boolean fits(Batch batch) {
        int envelopes = batch.envelopes().size();
        return envelopes <= settings.batchEnvelopesMax()
                && batch.envelopes().stream().allMatch(validation::isWithinSize)
                && (envelopes <= 1 || batch.bytes() <= settings.batchBytesMax());
    }
}
