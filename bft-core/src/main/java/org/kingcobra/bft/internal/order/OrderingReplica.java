package org.kingcobra.bft.internal.order;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.message.Admission;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.message.Routing;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.order.Timers.LeaderTimeout;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Identity;

/**
 * One replica's ordering protocol: {@code step(event) -> effects}. Equal events at equal times give equal effects, bit for bit,
 * in a simulation and in production. One thread at a time.
 */
public final class OrderingReplica {
    private final OrderState state;
    private final LeaderTimeout timeout;
    private final LeaderTerm term;
    private final Timers timers;
    final Admitting admitting;
    final LeaderChange leaderChange;
    final Checkpoints checkpoints;
    final Retransmission fetching;
    final Voting voting;
    final Proposing proposing;
    private final EventHandlers eventHandlers = new EventHandlers();

    final FailureDetector detector;
    private final EarlyMessages early;
    private boolean isAwake;

    /** The regency, and whether it had started, when {@link #followRegency} last acted. */
    private Optional<Slot> followed = Optional.empty();

    private boolean wasSynced;

    /** A planned stop has begun, so this replica passes on each turn that it gets. */
    private boolean isStopping;

    /** A replica with what it brings along. */
    public OrderingReplica(Replica replica, OrderSettings settings, Validation validation, Incarnation incarnation) {
        state = new OrderState(replica, settings, validation, incarnation);
        timeout = new LeaderTimeout(settings);
        admitting = new Admitting(state, timeout);
        term = new LeaderTerm(state, timeout);
        leaderChange = new LeaderChange(state, timeout, term);
        voting = new Voting(state, leaderChange);
        proposing = new Proposing(state, admitting, voting, leaderChange, term);
        checkpoints = new Checkpoints(state, timeout);
        fetching = new Retransmission(state, leaderChange, checkpoints);
        detector = new FailureDetector(state, timeout, leaderChange, term);
        early = new EarlyMessages(state);
        timers = new Timers(state, timeout, fetching, detector, admitting);
    }

    /**
     * What follows from one event.
     *
     * @param nowMicros this replica's monotonic clock
     */
    public List<Effect> step(Event event, long nowMicros) {
        beginAt(nowMicros);
        event.visit(eventHandlers);
        while (wasSynced != state.regencies.isSynced() || !followed.equals(Optional.of(regency()))) {
            followRegency();
        }
        return state.takeEffects();
    }

    /** On a regency that was installed or has started: do at once what would otherwise wait for the status timer. */
    private void followRegency() {
        followed = Optional.of(regency());
        wasSynced = state.regencies.isSynced();
        Optional<Refusal> ofThisStep = state.refusal;
        term.onRegency();
        detector.onRegency();

        early.take().forEach(eventHandlers::received);
        if (wasSynced) {
            fetching.onRegencyStarted();
        }
        stepDownIfStopping();
        state.refusal = ofThisStep;
    }

    private void stepDownIfStopping() {
        if (isStopping && !hasHandedOver() && state.leads()) {
            leaderChange.suspectLeader();
        }
    }

    /** A client brings an envelope. Nothing follows from that but an answer, until the leader's turn comes. */
    public Admission submit(ByteString envelope, long nowMicros) {
        beginAt(nowMicros);
        if (!state.leads() && Routing.of(envelope).filter(Routing::isToLeader).isPresent()) {
            detector.onPrompt();
        }
        return admitting.onRequest(envelope);
    }

    /** Why the message of the last {@link Event.Received} was not used. Empty if it was. */
    public Optional<Refusal> refusal() {
        return state.refusal;
    }

    private void beginAt(long nowMicros) {
        state.nowMicros = nowMicros;
        if (!isAwake) {
            wakeUp();
        }
    }

    /** Before anything else in this run: a leader that led in an earlier one steps down (rule 10). */
    private void wakeUp() {
        isAwake = true;
        state.progressed();
        timeout.startOver(state.nowMicros);
        stepDownIfLedBefore();
    }

    private void stepDownIfLedBefore() {
        if (state.leads() && !state.regencies.mayLead()) {
            leaderChange.suspectLeader();
        }
    }

    /** When it wants a {@link Event.Tick}, by its own clock, unless something else happens before. */
    public long nextWakeMicros() {
        return Math.min(timers.nextWakeMicros(), voting.nextWakeMicros());
    }

    /** Where it stands, for reports. */
    @Override
    public String toString() {
        Regencies regencies = state.regencies;
        return "replica " + state.me + " in regency " + regencies.installed()
                + (regencies.isSynced() ? "" : " not started")
                + ", stopped " + regencies.stopped() + ", executed " + state.instances.executed()
                + ", stable " + state.instances.stableSequence() + ", waiting " + state.pool.size();
    }

    private void executed(Event.Executed done) {
        term.onExecuted(state.waitingSinceMicros());
        state.instances.execute(done.sequence());
        detector.onExecuted();

        state.instances
                .find(done.sequence())
                .flatMap(Instance::decidedBatch)
                .ifPresent(batch -> admitting.onExecuted(done.sequence(), batch, done.work()));
        state.progressed();
        done.nextRoster().ifPresent(state::follow);
        if (state.moveOn()) {
            timers.mayRejoin(); // It has executed the change, so it knows the roster.
            timeout.startOver(state.nowMicros);
            stepDownIfLedBefore();
            checkpoints.signWhatIsNotStable();
        }
    }

    /** The state is now that of a checkpoint. Later decisions follow. */
    private void restored(Event.Restored done) {
        timers.mayRejoin();
        Certificate checkpoint = done.checkpoint();
        if (checkpoint.sequence() > state.instances.executed() || state.isDiverged()) {
            state.instances.restore(checkpoint);
            state.settle(done.roster(), done.nextRoster());
            admitting.forgetSpent();
            state.pool.startOver(); // what this replica proposed may have found no room
            timeout.startOver(state.nowMicros);
            checkpoints.onRestored(checkpoint);
            fetching.onRestored();
            stepDownIfLedBefore();
        }
    }

    /** How far this replica has voted and executed, for the answer to a fast read; nothing where it must not answer. */
    public Optional<ReadMark> readMark() {
        return state.readMark();
    }

    /** The regency that is installed, as slot 0 of it. */
    public Slot regency() {
        return state.slot(0);
    }

    /** The id of the replica that leads now, or is about to, as far as this one knows. */
    public int leader() {
        return state.membership.leader(state.regencies.current());
    }

    /** How many terms have ended in this run without a suspicion of a fault: on time, or by a planned stop. */
    public long completedTerms() {
        return term.completed();
    }

    /** How many leaders were left in this run because this replica suspected them of a fault. */
    public long replacedLeaders() {
        return term.replaced();
    }

    /** Whether it takes part and would keep a proposal for the sequence by the leader of its regency, having none. */
    public boolean keepsProposal(long sequence) {
        return state.takesPart()
                && state.instances.isOpen(sequence)
                && state.isToBeProposed(sequence)
                && proposed(sequence).isEmpty();
    }

    private Optional<Instance.Proposal> proposed(long sequence) {
        return state.instances.find(sequence).flatMap(instance -> instance.proposal(state.regencies.installed()));
    }

    /** Whether it would judge it at once, too: it may vote on it, and has neither voted nor seen a decision. */
    public boolean judgesProposal(long sequence) {
        long regency = state.regencies.installed();
        return keepsProposal(sequence)
                && state.regencies.isActive()
                && state.isInWindow(sequence)
                && state.instances
                        .find(sequence)
                        .filter(instance -> instance.isDecided() || instance.hasWrittenIn(regency))
                        .isEmpty();
    }

    /** The membership that decides the next sequence, with all known configurations. */
    public Membership membership() {
        return state.membership;
    }

    /** Takes a verified chain. It must reach the configuration of a roster before an event names that roster. */
    public void learn(ConfigurationChain chain) {
        Configuration known = state.membership.chain().newest();
        if (chain.newest().number() > known.number()) {
            early.forgetReplaced(known, chain.newest());
            state.membership = state.membership.knowing(chain);
        }
    }

    /** The sequence of the current configuration's first checkpoint; 0 for the genesis. */
    public long firstCheckpoint() {
        return state.firstCheckpoint();
    }

    /** The newest decision or stable checkpoint here that holds a signature of this peer. */
    public Optional<Certificate> newestSignedBy(int peer) {
        return Stream.concat(
                        Lists.reverse(state.instances.after(0)).stream()
                                .flatMap(instance -> instance.decision().stream()),
                        state.instances.stable().stream())
                .filter(certificate -> certificate.signatures().containsKey(peer))
                .findFirst();
    }

    /** A decision with its batch, if this replica still holds both. */
    public Optional<Message.Decided> decision(long sequence) {
        return state.instances.find(sequence).flatMap(Instance::asDecided).or(() -> state.retained.decision(sequence));
    }

    /** The highest sequence that it has executed, or sent an ACCEPT for. */
    public long lastAccepted() {
        return state.lastAccepted();
    }

    /** Envelopes that wait for their order. */
    public int pendingEnvelopes() {
        return state.pool.size();
    }

    /** Sequences of which it keeps anything. */
    public int openSequences() {
        return state.instances.size();
    }

    /** Everything up to here was executed. */
    public long executed() {
        return state.instances.executed();
    }

    /** Nothing up to here is kept any more. */
    public long stableSequence() {
        return state.instances.stableSequence();
    }

    /** The last sequence of which it keeps votes and decisions. */
    public long logEnd() {
        return state.instances.logEnd();
    }

    /** Whether its state has turned out to be wrong and was not replaced yet. */
    public boolean isDiverged() {
        return state.isDiverged();
    }

    /** Whether this incarnation is in the current roster. */
    public boolean takesPart() {
        return state.takesPart();
    }

    /** Whether it is a standby with a sound state, and could vote as the incarnation that it is. */
    public boolean isStandingBy() {
        return state.isStandby() && !state.isDiverged();
    }

    /** Whether the group goes on without this replica as well as it can: another one leads, or none could. */
    public boolean hasHandedOver() {
        return state.membership.size().f() == 0
                || !state.takesPart()
                || (leader() != state.me && state.regencies.isSynced() && !state.regencies.isPassingOver());
    }

    /** The size of the replicated state. It limits the decisions that are retained for lagging peers. */
    public void setStateBytes(long bytes) {
        state.retained.setStateBytes(bytes);
    }

    private final class EventHandlers implements Event.Visitor {
        @Override
        public void received(Event.Received event) {
            state.refusal = Optional.empty();
            event.message().visit(new MessageHandlers(OrderingReplica.this, event.from()));
            boolean mayBeEarly = state.refusal
                    .filter(why -> why == Refusal.OTHER_REGENCY || why == Refusal.NOT_NEEDED)
                    .isPresent();
            if (mayBeEarly) {
                early.offer(event.from(), event.message());
            }
            voting.advanceAll();
        }

        @Override
        public void executed(Event.Executed event) {
            OrderingReplica.this.executed(event);
            fetching.onProgress();
            voting.advanceAll();
        }

        @Override
        public void reached(Event.Reached event) {
            checkpoints.onReached(event.sequence(), event.state());
            fetching.onProgress();
        }

        @Override
        public void deferred(Event.Deferred event) {
            checkpoints.onDeferred(event.sequence());
            fetching.onProgress();
            voting.advanceAll();
        }

        @Override
        public void restored(Event.Restored event) {
            OrderingReplica.this.restored(event);
            voting.advanceAll();
        }

        @Override
        public void upToDate(Event.UpToDate event) {
            timers.mayRejoin();
        }

        @Override
        public void linked(Event.Linked event) {
            detector.onLink(event.peer(), true);
            fetching.onLinked(event.peer());
        }

        @Override
        public void unlinked(Event.Unlinked event) {
            detector.onLink(event.peer(), false);
        }

        @Override
        public void handOver(Event.HandOver event) {
            isStopping = true;
            stepDownIfStopping();
        }

        @Override
        public void settled(Event.Settled event) {
            if (state.isLeaderVacant()) {
                leaderChange.suspectLeader();
            }
            voting.onSettled();
            proposing.proposePending();
        }

        /** Also for shells that never say that nothing waits. */
        @Override
        public void tick(Event.Tick event) {
            timers.tick();
            voting.advanceAll();
            proposing.proposePending();
        }
    }

    /**
     * Who a replica is.
     *
     * @param membership the group's first, from its genesis
     * @param replicaId where in the membership it sits, from 0
     */
    public record Replica(Membership membership, int replicaId, Identity identity) {}
}
