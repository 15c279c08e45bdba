package org.kingcobra.bft.internal.request;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.request.Envelope.EnvelopeReader;
import org.kingcobra.bft.internal.wire.EnvelopeBody;
import org.kingcobra.bft.internal.wire.Operation;
import org.kingcobra.bft.internal.wire.SignedEnvelope;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.SignatureCheck;

/**
 * Checks that bytes are an envelope of this group, signed by the client that it names (rules 2 and 3). Any bytes yield
 * a value or a reason.
 *
 * <p>The wrapping of the signed body has one encoding only. Otherwise a relay could make many valid copies. An
 * operation beyond the client's window is refused too, because its envelope would never be spent.
 */
public final class EnvelopeCheck implements EnvelopeReader {
    private static final ByteString DOMAIN = ByteString.copyFromUtf8("kingcobra envelope 1");

    /** The reason for an envelope whose signature is invalid. */
    public static final String UNSIGNED = "expected a signature of the client that is named";

    private static final byte BODY_TAG = (SignedEnvelope.BODY_FIELD_NUMBER << 3) | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private final Digest group;
    private final SignatureCheck signatures;

    private final int bytesMax;

    /** For a verifier that does not know the group's rules. It accepts the largest envelope that any group may have. */
    public EnvelopeCheck(Digest group, SignatureCheck signatures) {
        this(group, signatures, Limits.ENVELOPE_BYTES_MAX);
    }

    /** @param bytesMax the group's largest envelope */
    public EnvelopeCheck(Digest group, SignatureCheck signatures, int bytesMax) {
        this.bytesMax = Math.min(bytesMax, Limits.ENVELOPE_BYTES_MAX);
        this.group = group;
        this.signatures = signatures;
    }

    /** The digest that a client signs. */
    public static Digest signedDigest(ByteString body) {
        return Digest.hasher().addSized(DOMAIN).add(body).digest();
    }

    /**
     * Whether the bytes can be an envelope of this client and of no other. It copies nothing and checks no signature, so a
     * network thread can ask.
     */
    public static boolean names(ByteString bytes, ClientId client) {
        try {
            ByteString body = lastField(bytes, SignedEnvelope.BODY_FIELD_NUMBER);
            return lastField(body, EnvelopeBody.CLIENT_FIELD_NUMBER).equals(client.key());
        } catch (IOException e) {
            return false;
        }
    }

    /** A parser takes the last occurrence of a field, so this does too. It gives up on far more fields than an envelope has. */
    private static ByteString lastField(ByteString message, int number) throws IOException {
        CodedInputStream input = message.newCodedInput();
        input.enableAliasing(true);
        ByteString found = ByteString.EMPTY;
        int fields = 0;
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            int wireType = WireFormat.getTagWireType(tag);
            if (++fields > 2 * Limits.ENVELOPE_OPERATIONS_MAX) {
                return ByteString.EMPTY;
            } else if (WireFormat.getTagFieldNumber(tag) == number
                    && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                found = input.readBytes();
            } else if (wireType == WireFormat.WIRETYPE_START_GROUP || !input.skipField(tag)) {
                return ByteString.EMPTY;
            }
        }
        return found;
    }

    /**
     * Whether the bytes are well-formed and name a client that has not signed them. A signed proposal of such bytes
     * convicts the leader.
     */
    public boolean isForged(ByteString bytes) {
        return check(bytes).match(envelope -> false, UNSIGNED::equals);
    }

    @Override
    public Decoded<Envelope> check(ByteString bytes, Digest digest) {
        return form(bytes, digest)
                .match(
                        form -> isSigned(form) ? Decoded.valid(form.envelope()) : Decoded.invalid(UNSIGNED),
                        Decoded::invalid);
    }

    /** Parses an envelope that was verified earlier, without checking its signature. */
    public Optional<Envelope> parse(ByteString bytes, Digest digest) {
        return form(bytes, digest).toOptional().map(Form::envelope);
    }

    public boolean isWithinSize(ByteString bytes) {
        return bytes.size() <= bytesMax;
    }

    private boolean isSigned(Form form) {
        Digest signed = signedDigest(form.signed().getBody());
        return signatures.verify(form.envelope().client(), signed, form.signed().getSignature());
    }

    /** A well-formed envelope whose signature is not checked yet. */
    private record Form(SignedEnvelope signed, Envelope envelope) {}

    private Decoded<Form> form(ByteString bytes, Digest digest) {
        if (!isWithinSize(bytes)) {
            return Decoded.invalid("expected at most " + bytesMax + " bytes, got " + bytes.size());
        }
        try {
            CodedInputStream input = BoundedProtoParser.bounded(SignedEnvelope.getDefaultInstance(), bytes)
                    .newCodedInput();
            input.enableAliasing(true); // The bytes are immutable, so they need no copy.
            SignedEnvelope signed = SignedEnvelope.parseFrom(input);
            if (!isOnlyEncoding(signed, bytes)) {
                return Decoded.invalid("expected the only encoding of a SignedEnvelope");
            }
            EnvelopeBody body = EnvelopeBody.parseFrom(
                    BoundedProtoParser.bounded(EnvelopeBody.getDefaultInstance(), signed.getBody()));
            String reason = reasonAgainst(body);
            return reason.isEmpty()
                    ? Decoded.valid(new Form(signed, envelope(bytes, digest, body)))
                    : Decoded.invalid(reason);
        } catch (IOException e) {
            return Decoded.invalid("expected a SignedEnvelope: " + e.getMessage());
        }
    }

    /**
     * Whether the bytes are the canonical encoding: each of the two fields once, in its shortest form, with the body
     * first.
     */
    private static boolean isOnlyEncoding(SignedEnvelope signed, ByteString bytes) {
        return signed.getUnknownFields().getSerializedSize() == 0
                && signed.getSerializedSize() == bytes.size()
                && !signed.getBody().isEmpty()
                && bytes.byteAt(0) == BODY_TAG;
    }

    private static Envelope envelope(ByteString bytes, Digest digest, EnvelopeBody body) {
        ClientInstance sender = new ClientInstance(new ClientId(body.getClient()), body.getInstance());
        return new Envelope(
                bytes,
                digest,
                sender,
                body.getFirstOperation(),
                body.getFloor(),
                body.getDeadlineMicros(),
                operations(body));
    }

    /** The first defect of the body; empty if it is well-formed. */
    private String reasonAgainst(EnvelopeBody body) {
        int count = body.getOperationsCount();
        if (!body.getGroup().equals(group.bytes())) {
            return "expected an envelope for group " + group.abbreviated();
        }
        if (body.getClient().size() != ClientId.BYTES) {
            return "expected a public key of 32 bytes, got " + body.getClient().size();
        }
        if (count < 1 || count > Limits.ENVELOPE_OPERATIONS_MAX) {
            return "expected 1 to " + Limits.ENVELOPE_OPERATIONS_MAX + " operations, got " + count;
        }
        if (body.getFirstOperation() < 1 || body.getFirstOperation() > Long.MAX_VALUE - count) {
            return "expected operation numbers from 1, got " + body.getFirstOperation();
        }
        if (body.getFloor() < 1 || body.getFloor() > body.getFirstOperation()) {
            return "expected a floor from 1 to the first operation, got " + body.getFloor();
        }
        if (body.getFirstOperation() + count - body.getFloor() > Limits.WINDOW_OPERATIONS) {
            return "expected operations within the window that the floor " + body.getFloor() + " opens, got up to "
                    + (body.getFirstOperation() + count - 1);
        }
        return "";
    }

    private static List<RequestedOperation> operations(EnvelopeBody body) {
        ImmutableList.Builder<RequestedOperation> operations =
                ImmutableList.builderWithExpectedSize(body.getOperationsCount());
        for (Operation operation : body.getOperationsList()) {
            operations.add(new RequestedOperation(operation.getService(), operation.getPayload()));
        }
        return operations.build();
    }
}
