package org.kingcobra.sim.internal.byzantine;

import java.util.Optional;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.Vote;

/** The signed statement inside a message. */
public final class Votes {
    private Votes() {}

    public static Optional<Vote> in(Message message) {
        if (message instanceof Message.Propose propose) {
            return Optional.of(propose.vote());
        }
        if (message instanceof Message.ProposeDigests propose) {
            return Optional.of(propose.vote());
        }
        if (message instanceof Message.VoteMessage cast) {
            return Optional.of(cast.vote());
        }
        if (message instanceof Message.Stop stop) {
            return Optional.of(stop.vote());
        }
        if (message instanceof Message.Checkpoint checkpoint) {
            return Optional.of(checkpoint.vote());
        }
        if (message instanceof Message.StopData stopData) {
            return Optional.of(stopData.data().vote());
        }
        if (message instanceof Message.Sync sync) {
            return Optional.of(sync.vote());
        }
        return Optional.empty();
    }

    /** The message with another vote in it. A message without a vote is returned unchanged. */
    static Message replaced(Message message, Vote vote) {
        if (message instanceof Message.Propose propose) {
            return new Message.Propose(vote, propose.batch());
        }
        if (message instanceof Message.ProposeDigests propose) {
            return new Message.ProposeDigests(vote, propose.envelopes());
        }
        if (message instanceof Message.VoteMessage) {
            return new Message.VoteMessage(vote);
        }
        if (message instanceof Message.Stop) {
            return new Message.Stop(vote);
        }
        if (message instanceof Message.Checkpoint) {
            return new Message.Checkpoint(vote);
        }
        if (message instanceof Message.StopData stopData) {
            return new Message.StopData(new SignedStopData(vote, stopData.data().body()));
        }
        if (message instanceof Message.Sync sync) {
            return new Message.Sync(vote, sync.proofs());
        }
        return message;
    }
}
