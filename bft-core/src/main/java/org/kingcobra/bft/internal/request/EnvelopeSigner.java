package org.kingcobra.bft.internal.request;

import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.message.Routing;
import org.kingcobra.bft.internal.wire.EnvelopeBody;
import org.kingcobra.bft.internal.wire.Operation;
import org.kingcobra.bft.internal.wire.SignedEnvelope;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;

/** The client's half of {@link EnvelopeCheck}. */
public final class EnvelopeSigner {
    /** Agreed time begins at 0. */
    private static final long WITHDRAWN_MICROS = -1;

    private final Digest group;
    private final Identity identity;
    private final long instance;
    private final long deadlineMicros;

    /** A signer for instance 0. */
    public EnvelopeSigner(Digest group, Identity identity) {
        this(group, identity, 0);
    }

    public EnvelopeSigner(Digest group, Identity identity, long instance) {
        this(group, identity, instance, Limits.ENVELOPE_LIFETIME_MICROS);
    }

    private EnvelopeSigner(Digest group, Identity identity, long instance, long deadlineMicros) {
        this.deadlineMicros = deadlineMicros;
        this.instance = instance;
        this.group = group;
        this.identity = identity;
    }

    /** A signer whose deadlines count from an agreed time that the group has reached. Without this call they count from 0. */
    public EnvelopeSigner at(long epochMicros) {
        return until(LongMath.saturatedAdd(epochMicros, Limits.ENVELOPE_LIFETIME_MICROS));
    }

    EnvelopeSigner until(long epochMicros) {
        return new EnvelopeSigner(group, identity, instance, epochMicros);
    }

    /**
     * Signs sent commands again, with a deadline that has always passed. If the group orders this envelope before the first one, it refuses
     * them for good. The result is empty if an operation has no deadline, and would run all the same.
     */
    public Optional<ByteString> signWithdrawal(long firstOperation, long floor, List<RequestedOperation> operations) {
        return operations.stream().allMatch(CoreRequests::hasDeadline)
                ? Optional.of(until(WITHDRAWN_MICROS).sign(firstOperation, floor, operations))
                : Optional.empty();
    }

    /** Whether the envelope is a {@link #signWithdrawal withdrawal}, so that it runs no handler. */
    public static boolean isWithdrawal(Envelope envelope) {
        return envelope.deadlineMicros() == WITHDRAWN_MICROS
                && envelope.operations().stream().allMatch(CoreRequests::hasDeadline);
    }

    /** Signs operations with consecutive numbers; the bytes are what replicas order. */
    public ByteString sign(long firstOperation, long floor, List<RequestedOperation> operations) {
        return sign(firstOperation, floor, operations, Optional.empty());
    }

    /** Signs operations together with the envelope's routing. */
    public ByteString sign(
            long firstOperation, long floor, List<RequestedOperation> operations, Optional<Routing> routing) {
        EnvelopeBody.Builder body = EnvelopeBody.newBuilder()
                .setGroup(group.bytes())
                .setClient(identity.id().key())
                .setFirstOperation(firstOperation)
                .setFloor(floor)
                .setInstance(instance);
        if (operations.stream().anyMatch(CoreRequests::hasDeadline)) {
            body.setDeadlineMicros(deadlineMicros);
        }
        routing.ifPresent(route -> body.setLeader(route.leader()).setRepliers(route.repliers()));
        for (RequestedOperation operation : operations) {
            body.addOperations(
                    Operation.newBuilder().setService(operation.service()).setPayload(operation.payload()));
        }
        ByteString bytes = body.build().toByteString();
        return SignedEnvelope.newBuilder()
                .setBody(bytes)
                .setSignature(identity.sign(EnvelopeCheck.signedDigest(bytes)))
                .build()
                .toByteString();
    }
}
