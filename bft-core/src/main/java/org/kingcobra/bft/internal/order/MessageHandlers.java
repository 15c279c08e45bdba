package org.kingcobra.bft.internal.order;

import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;

/** The index of the protocol: the rule that each message triggers. */
final class MessageHandlers implements Message.Visitor {
    private final OrderingReplica replica;
    private final int from;

    MessageHandlers(OrderingReplica replica, int from) {
        this.replica = replica;
        this.from = from;
    }

    @Override
    public void forward(Message.Forward message) {
        replica.admitting.onForward(from, message.envelope());
    }

    @Override
    public void propose(Message.Propose message) {
        replica.proposing.onPropose(message);
    }

    @Override
    public void proposeDigests(Message.ProposeDigests message) {
        replica.proposing.onProposeDigests(message);
    }

    @Override
    public void vote(Message.VoteMessage message) {
        if (message.vote().kind() == SignedKind.PROPOSE) {
            replica.proposing.onRelayedProposal(message.vote());
        } else {
            replica.voting.onVote(from, message.vote());
        }
    }

    @Override
    public void stop(Message.Stop message) {
        replica.leaderChange.onStop(message.vote());
        replica.detector.countSuspicions();
    }

    @Override
    public void stopData(Message.StopData message) {
        replica.leaderChange.onStopData(message.data());
    }

    @Override
    public void sync(Message.Sync message) {
        replica.leaderChange.onSync(message);
    }

    @Override
    public void checkpoint(Message.Checkpoint message) {
        replica.checkpoints.onCheckpoint(message.vote());
    }

    @Override
    public void stableCheckpoint(Message.StableCheckpoint message) {
        replica.checkpoints.onStableCheckpoint(message.certificate());
    }

    @Override
    public void ping(Message.Ping message) {
        replica.detector.onPing(from, message);
    }

    @Override
    public void pong(Message.Pong message) {
        replica.detector.onPong(from);
    }

    @Override
    public void suspect(Message.Suspect message) {
        replica.detector.onSuspect(from, message);
    }

    @Override
    public void status(Message.Status message) {
        replica.fetching.onStatus(from, message);
    }

    @Override
    public void fetchBatch(Message.FetchBatch message) {
        replica.fetching.onFetchBatch(from, message);
    }

    @Override
    public void foundBatch(Message.FoundBatch message) {
        replica.fetching.onFoundBatch(message);
    }

    @Override
    public void decided(Message.Decided message) {
        replica.fetching.onDecided(message);
    }
}
