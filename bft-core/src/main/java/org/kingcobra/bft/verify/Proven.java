package org.kingcobra.bft.verify;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.execution.untyped.NamedRequest;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ReplicaKey;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.status.ReplicaFault;

/** The statement of a {@link ProofFile} that has passed all checks. */
public sealed interface Proven {
    /**
     * Replicas that signed the same thing. Their statement is true unless their keys have leaked.
     *
     * @param configuration the newest known one in which they vote and are enough
     * @param retired those of them that no longer vote in the newest known configuration. Such keys may have leaked
     *     since
     */
    record Signers(Configuration configuration, List<ClientId> keys, List<ClientId> retired) {
        public Signers {
            keys = List.copyOf(keys);
            retired = List.copyOf(retired);
        }

        /** The statement is true even if this many signers that still vote are faulty, and all retired keys have leaked. */
        public int faultsWithstood() {
            return keys.size() - retired.size() - 1;
        }

        /** Whether a correct signer still votes. The larger f counts, so a group that shrinks weakens no receipt. */
        boolean sufficeIn(Configuration newest) {
            return faultsWithstood()
                    >= Math.max(configuration.size().f(), newest.size().f());
        }
    }

    /**
     * A quorum has signed that the group executed a request, with this reply. For a command under a request id, the request
     * and the reply are those of the command itself.
     * @param operation has the key that signed. It is the client's id only if it is that client's first key
     * @param party the caller's in the signed batch; empty if it had none
     * @param service the tag of the service, or {@link Integer#MAX_VALUE} for any typed request
     * @param payload the serialized request; {@link #request} decodes a typed one
     * @param isQuery whether the request was a read, which changed nothing
     * @param sequence the batch that the quorum has signed
     * @param agreedTimeMicros when the group first gave the reply, in microseconds since the epoch; 0 before it knew the time
     * @param historyId the history of the group that holds the batch
     */
    record Answered(
            OperationId operation,
            Optional<String> party,
            int service,
            ByteString payload,
            boolean isQuery,
            Reply reply,
            long sequence,
            long agreedTimeMicros,
            Optional<UnderId> underId,
            Digest historyId,
            Signers signers)
            implements Proven {
        /** The typed request, if it is a valid one of this class. */
        public <T> Optional<T> request(Class<T> type) {
            return service == NamedRequest.TAG ? NamedRequest.decode(payload, type) : Optional.empty();
        }

        /** The group's record of convictions, if the request has asked for that. */
        public Optional<FaultRecord> faultRecord() {
            return service == AuthorityCommands.TAG && payload.equals(AuthorityCommands.faultRecord()) && reply.isDone()
                    ? RecordCodec.of(FaultRecord.class).tryDecode(reply.result())
                    : Optional.empty();
        }
    }

    /**
     * The request id under which a command was sent.
     *
     * @param note the sender's own words, which the group has not checked
     * @param isFinal false if a repeat under this id may get another reply
     * @param firstSequence the batch that first gave the reply
     */
    record UnderId(String id, String note, boolean isFinal, long firstSequence) {}

    /**
     * A receipt that proves nothing by itself. Its signatures are right, but at most f of its signers still vote.
     * Retired keys may have leaked, and can then sign any claim about any batch.
     */
    record NeedsRetiredKeys(Answered claim) implements Proven {}

    /** Replicas have signed something that no correct replica signs. */
    record Faults(List<Culprit> culprits) implements Proven {
        public Faults {
            culprits = List.copyOf(culprits);
        }
    }

    /**
     * One fault of one key.
     *
     * @param accused by the longer of the verifier's chain and the file's. The key may have retired after both
     * @param sequence the batch that it signed about
     */
    record Culprit(ReplicaKey accused, ReplicaFault.Kind kind, long sequence) {}
}
