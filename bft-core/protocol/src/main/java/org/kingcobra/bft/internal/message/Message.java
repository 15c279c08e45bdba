package org.kingcobra.bft.internal.message;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bft.model.Digest;

/**
 * A message that replicas exchange in the ordering protocol.
 *
 * <p>PROPOSE, WRITE and ACCEPT correspond to PBFT's PRE-PREPARE, PREPARE and COMMIT. STOP and STOPDATA correspond to
 * VIEW-CHANGE, and SYNC to NEW-VIEW. The connection authenticates the sender of every message. Messages that a third
 * party must be able to verify, such as votes, are also signed.
 */
public sealed interface Message {
    /** Whether the message only requests missing data or measures a link. An amnesiac replica may send no other kind (rule 11). */
    default boolean isFetch() {
        return false;
    }

    /** The leader's value for a sequence. {@code vote} is its PROPOSE over the batch's digest. */
    record Propose(Vote vote, Batch batch) implements Message {

        /**
         * Returns this message, or its form by digests if the batch exceeds the limit and every replica got all its
         * envelopes.
         */
        public Message inlineUpTo(int bytesMax) {
            boolean needsBodies = batch.bytes() <= bytesMax
                    || batch.envelopes().stream()
                            .flatMap(envelope -> Routing.of(envelope).stream())
                            .anyMatch(Routing::isToLeader);
            return needsBodies ? this : new ProposeDigests(vote, batch.digests());
        }
    }

    /** A PROPOSE that names its envelopes by digest. Their clients have sent them to every replica already. */
    record ProposeDigests(Vote vote, List<Digest> envelopes) implements Message {
        public ProposeDigests {
            envelopes = ImmutableList.copyOf(envelopes);
        }
    }

    /** The sender's WRITE or ACCEPT, or a leader's PROPOSE vote that the sender relays. */
    record VoteMessage(Vote vote) implements Message {}

    /** The sender promises not to vote in any regency below that of this vote. */
    record Stop(Vote vote) implements Message {}

    /** The sender's decisions and locks, for the leader of a new regency. */
    record StopData(SignedStopData data) implements Message {}

    /**
     * The Q STOPDATAs from which every replica computes the first values of a new regency. {@code vote} is the leader's
     * signature over them.
     */
    record Sync(Vote vote, List<SignedStopData> proofs) implements Message {
        public Sync {
            proofs = ImmutableList.copyOf(proofs);
        }

        /** The regency, as slot 0 of it. */
        public Slot slot() {
            return vote.slot();
        }

        /** The digest that the leader signs. */
        public static Digest digest(List<SignedStopData> proofs) {
            Digest.Hasher hasher = Digest.hasher().add(proofs.size());
            for (SignedStopData proof : proofs) {
                hasher.add(proof.vote().replica())
                        .add(proof.vote().digest())
                        .addSized(proof.vote().signature());
            }
            return hasher.digest();
        }
    }

    /** The digest of the sender's state after a sequence. */
    record Checkpoint(Vote vote) implements Message {}

    /**
     * The sender's progress, so that its peers retransmit the messages that it has missed (rule 7).
     *
     * @param regency the installed regency
     * @param synced whether that regency has started at the sender
     * @param stopped the highest regency for which the sender has sent STOP
     * @param deferred the sequences by which deferred checkpoints have extended its log
     * @param firstServed the oldest sequence whose decision it serves; {@link Long#MAX_VALUE} if it serves none
     * @param isFarBehind whether the group is beyond the end of its log, so that it has no use for new proposals and votes
     */
    record Status(
            long membership,
            long regency,
            boolean synced,
            long stopped,
            long executed,
            long stable,
            long deferred,
            long firstServed,
            boolean isFarBehind)
            implements Message {
        /** The status of a replica that has deferred no checkpoint since its stable one, and serves nothing before it. */
        public Status(long membership, long regency, boolean synced, long stopped, long executed, long stable) {
            this(membership, regency, synced, stopped, executed, stable, 0, stable + 1, /* isFarBehind= */ false);
        }

        @Override
        public boolean isFetch() {
            return true;
        }
    }

    /** A client's envelope that the leader seems to lack. */
    record Forward(ByteString envelope) implements Message {}

    /** The sender has a certificate for a digest and lacks the batch. */
    record FetchBatch(long sequence, Digest digest) implements Message {

        @Override
        public boolean isFetch() {
            return true;
        }
    }

    /** The answer to a FETCH. The receiver verifies the batch by its digest. */
    record FoundBatch(long sequence, Batch batch) implements Message {}

    /** A decided batch with its certificate. */
    record Decided(Certificate certificate, Batch batch) implements Message {}

    /** The sender holds a body of this size, which the receiver seems to lack. */
    record Have(MessageBodyId body, int bytes) implements Message {}

    /** The answer to one HAVE: the receiver is to send that body. */
    record Want(MessageBodyId body) implements Message {
        @Override
        public boolean isFetch() {
            return true;
        }
    }

    /** The sender measures its round trip to the receiver. The time is by its own clock. */
    record Probe(long sentMicros) implements Message {
        @Override
        public boolean isFetch() {
            return true;
        }
    }

    /**
     * The answer to a PROBE.
     *
     * @param syncMicros how long a sync of the sender's disk takes
     */
    record Echo(long sentMicros, long syncMicros) implements Message {
        /** The sync time of a replica that takes no other message, because it cannot write. */
        public static final long PAUSED = Long.MAX_VALUE;

        @Override
        public boolean isFetch() {
            return true;
        }
    }

    /** The sender's stable checkpoint, for a lagging replica. */
    record StableCheckpoint(Certificate certificate) implements Message {}

    /** The sender waits for its leader, and asks whether the leader is alive. */
    record Ping(long executed) implements Message {}

    /** The answer to a PING. */
    record Pong() implements Message {}

    /** The sender wants to leave this regency and all earlier ones. It promises nothing, and keeps voting. */
    record Suspect(long membership, long regency) implements Message {}

    /**
     * A STOPDATA with its sender's signature, so that a leader can relay it.
     *
     * @param vote the signature over the digest of the body
     * @param body an encoded {@link StopDataBody}, kept and verified as received
     */
    record SignedStopData(Vote vote, ByteString body) {
        public int replica() {
            return vote.replica();
        }

        public boolean isSigned(Membership membership, Slot regency) {
            return vote.kind() == SignedKind.STOP_DATA
                    && vote.slot().equals(regency)
                    && vote.digest().equals(Digest.of(body))
                    && membership.verifies(vote);
        }
    }
}
