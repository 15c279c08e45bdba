package org.kingcobra.bft.internal.message;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bft.model.Digest;

/** What replicas say to each other. The link tells who sent it; what must convince others is signed. */
public sealed interface Message {
    /** Whether it only asks for what the sender lacks: all that a replica without memory may say (rule 11). */
    default boolean isFetch() {
        return false;
    }

    /** The leader's value for a sequence. {@code vote} is its PROPOSE over the batch's digest. */
    record Propose(Vote vote, Batch batch) implements Message {

        /** This message, or the same by digests if the batch is larger than this and all its envelopes went to all. */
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

    /** A WRITE or an ACCEPT of the sender's, or one that it passes on. */
    record VoteMessage(Vote vote) implements Message {}

    /** The sender votes in no regency below that of the vote any more. */
    record Stop(Vote vote) implements Message {}

    /** What the sender knows of undecided sequences, for the leader of a new regency. */
    record StopData(SignedStopData data) implements Message {}

    /** The Q STOPDATAs from which everybody computes what the new regency starts with. {@code vote} is its leader's SYNC over them. */
    record Sync(Vote vote, List<SignedStopData> proofs) implements Message {
        public Sync {
            proofs = ImmutableList.copyOf(proofs);
        }

        /** The regency, as slot 0 of it. */
        public Slot slot() {
            return vote.slot();
        }

        /** What its leader signs. */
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

    /** The sender's state after a sequence. */
    record Checkpoint(Vote vote) implements Message {}

    /**
     * Where the sender stands, so that others send again what it has missed (rule 7).
     *
     * @param regency installed
     * @param synced whether the regency has started for it
     * @param stopped the highest regency that it asked for
     * @param deferred the sequences by which deferred checkpoints have extended its log
     */
    record Status(
            long membership, long regency, boolean synced, long stopped, long executed, long stable, long deferred)
            implements Message {
        /** Of a replica that has deferred no checkpoint since its stable one. */
        public Status(long membership, long regency, boolean synced, long stopped, long executed, long stable) {
            this(membership, regency, synced, stopped, executed, stable, 0);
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

    /** The batch that was asked for; it speaks for itself. */
    record FoundBatch(long sequence, Batch batch) implements Message {}

    /** A decision with what proves it. */
    record Decided(Certificate certificate, Batch batch) implements Message {}

    /** The sender's stable checkpoint, for a lagging replica. */
    record StableCheckpoint(Certificate certificate) implements Message {}

    /** The sender waits for its leader, and asks whether that is alive. */
    record Ping(long executed) implements Message {}

    /** The answer to a PING. */
    record Pong() implements Message {}

    /** The sender would leave this regency and all earlier ones. It promises nothing, and goes on voting. */
    record Suspect(long membership, long regency) implements Message {}

    /**
     * A STOPDATA as its sender signed it, to be shown to others.
     *
     * @param vote over the digest of the body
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
