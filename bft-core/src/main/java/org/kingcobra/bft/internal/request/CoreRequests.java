package org.kingcobra.bft.internal.request;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.util.Optional;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.util.wire.AccusationProto;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.util.wire.OrderedRead;
import org.kingcobra.bft.internal.util.wire.RecallProto;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.ClientId;

/** Builds and recognizes the requests that the executor handles itself, such as ordered reads and accusations. */
public final class CoreRequests {
    /** The tag of these commands. */
    public static final int TAG = AuthorityCommands.TAG;

    /** The most fields of a command. The largest announcement has half as many. */
    public static final int FIELDS_MAX = 1 << 15;

    /** A larger operation is no recall. */
    public static final int RECALL_BYTES_MAX = 32;

    /** The tags and lengths around the evidence of an accusation, rounded up. */
    private static final int ACCUSATION_OVERHEAD_BYTES = 16;

    private CoreRequests() {}

    /** The command by which a client orders a read, after the unordered read has failed (rule 15). */
    public static ByteString read(int service, ByteString query) {
        return CoreCommandProto.newBuilder()
                .setRead(OrderedRead.newBuilder().setService(service).setQuery(query))
                .build()
                .toByteString();
    }

    /** The command by which a client has an executed envelope answered again, in a batch of its own (rule 16). */
    public static ByteString recall(long firstOperation, int operations) {
        return CoreCommandProto.newBuilder()
                .setRecall(RecallProto.newBuilder()
                        .setFirstOperation(firstOperation)
                        .setOperations(operations))
                .build()
                .toByteString();
    }

    /** The envelope that an operation recalls; empty for every other operation. */
    public static Optional<RecallProto> recallOf(RequestedOperation operation) {
        return operation.service() == TAG && operation.payload().size() <= RECALL_BYTES_MAX
                ? parse(operation.payload()).filter(CoreCommandProto::hasRecall).map(CoreCommandProto::getRecall)
                : Optional.empty();
    }

    /** The command that accuses a replica of its votes (rule 20). The evidence is an encoded {@code Evidence}. */
    public static ByteString accuseOfVotes(ByteString evidence) {
        return accuse(AccusationProto.newBuilder().setVotes(evidence));
    }

    /** The command that accuses a replica of a reply. Above {@code bytesMax}, only the reply's signed root is sent. */
    public static ByteString accuseOfReply(SignedReply reply, int bytesMax) {
        SignedReply known = reply.toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build();
        boolean fits = known.getSerializedSize() <= bytesMax - ACCUSATION_OVERHEAD_BYTES;
        return accuse(AccusationProto.newBuilder()
                .setReply((fits ? known : SignedReplies.withoutLeaf(reply)).toByteString()));
    }

    /** The command by which a client reports a replica's false answer to an unordered read. */
    public static ByteString reportFalseRead(ClientId replica) {
        return CoreCommandProto.newBuilder()
                .setReportFalseRead(replica.key())
                .build()
                .toByteString();
    }

    /** Whether the operation is a command of the authority that adds, replaces, moves or removes a replica. */
    public static boolean changesReplicas(RequestedOperation operation) {
        return operation.service() == TAG
                && parse(operation.payload())
                        .map(CoreCommandProto::getAuthority)
                        .filter(command -> command.hasReconfigure() || command.getReplicasCount() > 0)
                        .isPresent();
    }

    /** Whether the operation is an ACCUSE. */
    public static boolean isAccusation(RequestedOperation operation) {
        return kindOf(operation) == CoreCommandProto.CommandCase.ACCUSE;
    }

    private static ByteString accuse(AccusationProto.Builder accusation) {
        return CoreCommandProto.newBuilder().setAccuse(accusation).build().toByteString();
    }

    /**
     * Whether the deadline of its envelope binds the operation. The other core commands only read, bring proof, or keep the group
     * running. They must work while agreed time is unknown or old.
     */
    public static boolean hasDeadline(RequestedOperation operation) {
        return operation.service() != TAG || kindOf(operation) == CoreCommandProto.CommandCase.AUTHORITY;
    }

    /** Not set for an operation of a service, and for malformed bytes. */
    public static CoreCommandProto.CommandCase kindOf(RequestedOperation operation) {
        return operation.service() == TAG
                ? parse(operation.payload())
                        .map(CoreCommandProto::getCommandCase)
                        .orElse(CoreCommandProto.CommandCase.COMMAND_NOT_SET)
                : CoreCommandProto.CommandCase.COMMAND_NOT_SET;
    }

    /** Empty for malformed bytes. */
    public static Optional<CoreCommandProto> parse(ByteString payload) {
        try {
            return Optional.of(decode(payload));
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    public static CoreCommandProto decode(ByteString payload) throws InvalidProtocolBufferException {
        return CoreCommandProto.parseFrom(
                BoundedProtoParser.bounded(CoreCommandProto.getDefaultInstance(), payload, FIELDS_MAX));
    }
}
