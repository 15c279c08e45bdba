package org.kingcobra.bft.internal.order;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.StopDataBody;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Digest;

/**
 * Implements the view change, which Mod-SMaRt calls the synchronization phase.
 *
 * <p><b>Problem.</b> When the group moves to a new regency (view), some replicas may already have decided batches that
 * others have not. The new leader must not replace those batches, even if it is faulty.
 *
 * <p><b>Steps.</b> STOP and STOPDATA together correspond to PBFT's VIEW-CHANGE, and SYNC to its NEW-VIEW.
 *
 * <ol>
 *   <li>A replica broadcasts STOP(r) to request regency (view) r. A replica that receives f+1 such requests joins them.
 *   <li>On a quorum of STOPs, a replica installs r. It sends the new leader a STOPDATA with its decisions and its locks
 *       (prepared certificates).
 *   <li>The new leader broadcasts a quorum of valid STOPDATAs in a signed SYNC.
 *   <li>Each replica verifies the SYNC, and computes from it which batches must be proposed again
 *       ({@link ReproposalChoice}).
 * </ol>
 *
 * <p><b>Invariants.</b> A replica logs STOP(r) before sending it, and never votes in a regency below r afterwards.
 *
 * <p><b>Threads.</b> Only the thread that drives the {@link OrderingReplica} calls it.
 *
 * <p>Sources: Sousa and Bessani, EDCC 2012; the certificates follow Castro and Liskov, OSDI 1999, section 4.4. See rule
 * 5 in {@code docs/internals/protocol.md}.
 */
final class LeaderChange {
    private final OrderState state;
    private final LeaderTimeout timeout;
    private final LeaderTerm term;

    LeaderChange(OrderState state, LeaderTimeout timeout, LeaderTerm term) {
        this.term = term;
        this.state = state;
        this.timeout = timeout;
    }

    /** On a leader that steps down: ask for the next regency. A regency that is passed over needs no STOP. */
    void suspectLeader() {
        if (!state.regencies.isPassingOver()) {
            sendStop(state.regencies.installed() + 1);
        }
    }

    /** On an invalid proposal, or proof against the leader: ask for the next regency. */
    void replaceLeader() {
        term.blame();
        suspectLeader();
    }

    /**
     * Sends STOP for the installed regency, if a SYNC alone has led here. Peers without that SYNC may lack just this
     * STOP.
     */
    void confirmRegency() {
        sendStop(state.regencies.installed());
    }

    /** On proof against a replica: report it. If that replica leads: ask for the next regency (rule 18). */
    void accuse(Evidence evidence) {
        state.report(evidence);
        if (evidence.accused() == state.regencies.leader()) {
            replaceLeader();
        }
    }

    /** STOP promises to vote in no lower regency. The log holds the promise before it is sent (rule 10). */
    void sendStop(long regency) {
        if (regency <= state.regencies.stopped() || !state.takesPart()) {
            return;
        }
        Vote stop = state.sign(SignedKind.STOP, state.membership.slot(regency, 0), Digest.ZERO);
        state.regencies.stop(stop);
        state.emit(new Effect.Append(new LogRecord.Stopped(stop)));
        state.broadcast(new Message.Stop(stop));
        join();
        install();
    }

    /** On STOP: count it. If the leader itself has sent it: ask for the next regency at once (rule 10). */
    void onStop(Vote stop) {
        boolean isStop = stop.kind() == SignedKind.STOP
                && stop.slot().sequence() == 0
                && stop.slot().regency() > 0;
        if (!state.require(isStop, Refusal.MALFORMED) || !state.requireSigned(stop)) {
            return;
        }
        Regencies regencies = state.regencies;
        regencies.addStop(stop);
        if (stop.replica() == regencies.leader() && stop.slot().regency() > regencies.installed()) {
            suspectLeader();
        }
        join();
        install();
    }

    /** On f+1 STOPs for a later regency or beyond: send STOP for it too. One of the senders is correct. */
    private void join() {
        long regency = state.regencies.askedForBy(state.membership.size().oneCorrect());
        if (regency > state.regencies.installed()) {
            sendStop(regency);
        }
    }

    /** On Q STOPs for a later regency or beyond: install it, and send STOPDATA to its leader. */
    void install() {
        long regency = state.regencies.askedForBy(state.quorum());
        if (regency > state.regencies.installed() && regency >= state.regencies.stopped()) {
            state.install(regency);
            timeout.reset(state.nowMicros);
            sendStopData();
        }
    }

    /** STOPDATA proves how far this replica has executed, and lists its decisions and locks after that. */
    void sendStopData() {
        if (!state.mayVote()) {
            return;
        }
        state.keepToRegency();
        ByteString body = MessageCodec.encode(ownStopData());
        SignedStopData own = new SignedStopData(state.sign(SignedKind.STOP_DATA, state.slot(0), Digest.of(body)), body);
        if (state.leads()) {
            onStopData(own);
        } else {
            state.send(state.regencies.leader(), new Message.StopData(own));
        }
    }

    private StopDataBody ownStopData() {
        ConsensusLog instances = state.instances;
        List<Certificate> executed = new ArrayList<>();
        List<Certificate> undecided = new ArrayList<>();
        for (ConsensusInstance instance : instances.after(instances.executed() - state.settings.window())) {
            if (instance.sequence <= instances.executed()) {
                instance.decision().ifPresent(executed::add);
            } else {
                // A decision of another membership would make the STOPDATA invalid. It must not hide the lock either.
                instance.decision()
                        .filter(this::isOfThisMembership)
                        .or(() -> instance.lock().filter(this::isOfThisMembership))
                        .ifPresent(undecided::add);
            }
        }
        return new StopDataBody(instances.stable(), executed, undecided);
    }

    private boolean isOfThisMembership(Certificate certificate) {
        return certificate.slot().membership() == state.membership.id();
    }

    /** On STOPDATA, if this replica is to start the regency: verify and keep it. On the Q-th valid one: send SYNC. */
    void onStopData(SignedStopData data) {
        Regencies regencies = state.regencies;
        if (!state.require(data.vote().slot().equals(state.slot(0)), Refusal.OTHER_REGENCY)
                || !state.require(isAwaited(data), Refusal.NOT_NEEDED)
                || !state.require(data.isSigned(state.membership, state.slot(0)), Refusal.INVALID_SIGNATURE)) {
            return;
        }
        regencies.heard(data.replica()); // A body may hold a thousand signatures, so each sender has one try.
        Optional<StopDataBody> body = read(data, this::isContained)
                .filter(read -> read.provesBeyond(regencies.executedByOthers(), state.membership));
        if (state.require(body.isPresent(), Refusal.INVALID_PROOF)) {
            regencies.addStopData(data, body.orElseThrow().executedSequence());
            List<SignedStopData> proofs = regencies.stopData();
            if (proofs.size() >= state.quorum()) {
                sendSync(proofs);
            }
        }
    }

    private boolean isAwaited(SignedStopData data) {
        Regencies regencies = state.regencies;
        return !regencies.isSynced()
                && regencies.stopped() <= regencies.installed()
                && state.leads()
                && regencies.mayLead()
                && !regencies.hasHeard(data.replica());
    }

    /** The body, if it proves how far its sender has executed. Certificates after that are not verified yet. */
    private Optional<StopDataBody> read(SignedStopData data, Predicate<Certificate> isKnown) {
        return MessageCodec.decodeStopData(data.body())
                .filter(body -> body.provesPast(
                        state.membership, state.settings.window(), state.settings.logLength(), isKnown));
    }

    /** This replica's own certificate of the same statement. */
    private Optional<Certificate> own(Certificate received) {
        Optional<Certificate> own = received.kind() == SignedKind.CHECKPOINT
                ? state.instances.stable().filter(stable -> stable.sequence() <= state.instances.executed())
                : state.instances.find(received.sequence()).flatMap(ConsensusInstance::decision);
        return own.filter(known -> known.slot().equals(received.slot())
                && known.digest().equals(received.digest())
                && state.membership.numbered(received.slot().membership()).mayHaveMade(received));
    }

    /**
     * A SYNC need not prove a statement for which this replica holds its own certificate. Verifying it would prolong
     * the pause.
     */
    private boolean isKnown(Certificate received) {
        return own(received).isPresent();
    }

    /**
     * A leader relays STOPDATAs to replicas that may know less. So it skips verification only if a certificate contains
     * its own.
     */
    private boolean isContained(Certificate received) {
        return own(received)
                .filter(known -> received.signatures()
                        .entrySet()
                        .containsAll(known.signatures().entrySet()))
                .isPresent();
    }

    private void sendSync(List<SignedStopData> proofs) {
        Message.Sync sync =
                new Message.Sync(state.sign(SignedKind.SYNC, state.slot(0), Message.Sync.digest(proofs)), proofs);
        state.beginToLead();
        state.broadcast(sync);
        onSync(sync);
    }

    /**
     * On SYNC, if its leader has signed Q valid STOPDATAs and this replica has asked for no later regency: compute the
     * {@link ReproposalChoice} and start the regency with it.
     */
    void onSync(Message.Sync sync) {
        Regencies regencies = state.regencies;
        long regency = sync.slot().regency();
        boolean isNew = regency > regencies.installed() || (regency == regencies.installed() && !regencies.isSynced());
        if (!state.require(isNew && regency >= regencies.stopped(), Refusal.OTHER_REGENCY) || !isWellFormed(sync)) {
            return;
        }
        List<StopDataBody> bodies = validBodies(sync.proofs());
        if (!state.require(bodies.size() == sync.proofs().size(), Refusal.INVALID_PROOF)) {
            return;
        }
        if (regency > regencies.installed()) {
            state.install(regency);
            timeout.reset(state.nowMicros);
        }
        ReproposalChoice choice = ReproposalChoice.of(bodies);
        regencies.start(sync, choice);
        state.enter(sync);
        bodies.forEach(this::adopt);
        choice.values().forEach(this::choose);
    }

    private boolean isWellFormed(Message.Sync sync) {
        Vote vote = sync.vote();
        long distinct =
                sync.proofs().stream().map(SignedStopData::replica).distinct().count();
        boolean isIntact = vote.kind() == SignedKind.SYNC
                && vote.slot().sequence() == 0
                && vote.digest().equals(Message.Sync.digest(sync.proofs()));
        return state.require(isIntact, Refusal.MALFORMED)
                && state.require(distinct == sync.proofs().size() && distinct >= state.quorum(), Refusal.INVALID_PROOF)
                && state.requireSigned(vote)
                && state.require(
                        vote.replica() == state.membership.leader(vote.slot().regency()), Refusal.NOT_THE_LEADER)
                && state.require(
                        sync.proofs().stream().allMatch(proof -> proof.isSigned(state.membership, sync.slot())),
                        Refusal.INVALID_PROOF);
    }

    private List<StopDataBody> validBodies(List<SignedStopData> proofs) {
        List<StopDataBody> bodies = new ArrayList<>();
        proofs.forEach(proof -> read(proof, this::isKnown).ifPresent(bodies::add));
        long executed = ReproposalChoice.executedBy(bodies);
        bodies.removeIf(body -> !body.provesBeyond(executed, state.membership));
        return bodies;
    }

    /**
     * Adopts the decisions that a STOPDATA proves. Its sender may be the only replica that holds their certificates.
     */
    private void adopt(StopDataBody body) {
        for (Certificate decision : body.executed()) {
            if (state.instances.isOpen(decision.sequence())) {
                state.instances.at(decision.sequence()).decide(decision);
            }
        }
    }

    /** A chosen value is the regency's proposal. A replica whose log ends before it fetches the decision later. */
    private void choose(long sequence, Optional<Certificate> certified) {
        if (state.instances.isOpen(sequence)) {
            ConsensusInstance instance = state.instances.at(sequence);
            instance.propose(ConsensusInstance.Proposal.bySync(state.regencies.installed(), certified));
            certified.filter(known -> known.kind() == SignedKind.ACCEPT).ifPresent(instance::decide);
        }
    }
}
