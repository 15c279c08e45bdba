package org.kingcobra.bft.internal.bftsmart;

import bftsmart.tom.core.messages.TOMMessage;
import bftsmart.tom.core.messages.TOMMessageType;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.kingcobra.bft.model.Digest;

/** A proposed value. Our own decoder, which never throws, parses it before the artifact sees it. */
record ArtifactBatch(List<Slice> slices) {
    /** The artifact's builder reserves four bytes too many and leaves them zero. */
    private static final int PADDING_BYTES = Integer.BYTES;

    /** One envelope within the encoded batch, with the id that its proposer claims for it. */
    static final class Slice {
        private final EnvelopeId id;
        private final byte[] batch;
        private final int offset;
        private final int length;

        private Slice(EnvelopeId id, byte[] batch, int offset, int length) {
            this.id = id;
            this.batch = batch;
            this.offset = offset;
            this.length = length;
        }

        EnvelopeId id() {
            return id;
        }

        byte[] envelope() {
            return Arrays.copyOfRange(batch, offset, offset + length);
        }

        boolean isNoOp() {
            return length == 0;
        }

        boolean holds(byte[] envelope) {
            return Arrays.equals(batch, offset, offset + length, envelope, 0, envelope.length);
        }

        boolean hasCorrectId() {
            return EnvelopeId.of(batch, offset, length).equals(id);
        }
    }

    /** The size limits of a batch. */
    record Limits(int envelopes, int envelopeBytes) {}

    /** Empty if any byte differs from the encoding that the artifact's own builder gives to our requests. */
    static Optional<ArtifactBatch> parse(byte[] value, Limits limits) {
        ByteBuffer in = ByteBuffer.wrap(value);
        try {
            in.getLong(); // The leader's clock is ignored.
            int nonces = in.getInt();
            int count = in.getInt();
            if (nonces != 0 || count < 1 || count > limits.envelopes()) {
                return Optional.empty();
            }
            List<Slice> slices = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                Optional<Slice> slice = slice(value, in, limits.envelopeBytes());
                if (slice.isEmpty()) {
                    return Optional.empty();
                }
                slices.add(slice.get());
            }
            boolean ended = in.remaining() == PADDING_BYTES && in.getInt() == 0;
            return ended ? Optional.of(new ArtifactBatch(slices)) : Optional.empty();
        } catch (BufferUnderflowException e) {
            return Optional.empty();
        }
    }

    private static Optional<Slice> slice(byte[] value, ByteBuffer in, int envelopeBytesMax) {
        int encoded = in.getInt();
        int sender = in.getInt();
        int view = in.getInt();
        int type = in.getInt();
        EnvelopeId id = EnvelopeId.named(sender, in.getInt(), in.getInt(), in.getInt());
        int replyServer = in.getInt();
        int length = in.getInt();
        boolean ours = view == Request.VIEW
                && type == TOMMessageType.ORDERED_REQUEST.toInt()
                && replyServer == Request.NO_REPLY_SERVER
                && length >= 0
                && length <= envelopeBytesMax
                && length <= in.remaining()
                && encoded == Request.HEADER_BYTES + length;
        if (!ours) {
            return Optional.empty();
        }
        int offset = in.position();
        in.position(offset + length);
        return Optional.of(new Slice(id, value, offset, length));
    }

    /** The envelopes to execute, in order. */
    List<byte[]> envelopes() {
        return slices.stream()
                .filter(slice -> !slice.isNoOp())
                .map(Slice::envelope)
                .toList();
    }

    /**
     * The id of an envelope: the first 128 bits of its SHA-256. The artifact identifies a request by sender, session,
     * sequence and operation. All four are cut from this id, so every replica derives the same values without a table.
     */
    record EnvelopeId(long high, long low) {
        static final int DIGEST_BYTES = 32;

        private static final ThreadLocal<MessageDigest> SHA_256 = ThreadLocal.withInitial(Digest::newSha256);

        static EnvelopeId of(byte[] bytes, int offset, int length) {
            MessageDigest digest = SHA_256.get();
            digest.update(bytes, offset, length);
            ByteBuffer sum = ByteBuffer.wrap(digest.digest());
            return new EnvelopeId(sum.getLong(), sum.getLong());
        }

        static EnvelopeId named(int sender, int session, int sequence, int operation) {
            return new EnvelopeId(join(sender, session), join(sequence, operation));
        }

        static EnvelopeId of(TOMMessage request) {
            return named(request.getSender(), request.getSession(), request.getSequence(), request.getOperationId());
        }

        static byte[] sha256(byte[] bytes) {
            return SHA_256.get().digest(bytes);
        }

        int sender() {
            return (int) (high >>> Integer.SIZE);
        }

        int session() {
            return (int) high;
        }

        int sequence() {
            return (int) (low >>> Integer.SIZE);
        }

        int operation() {
            return (int) low;
        }

        private static long join(int upper, int lower) {
            return (long) upper << Integer.SIZE | Integer.toUnsignedLong(lower);
        }
    }

    /** An envelope in the artifact's wire form, encoded once and shared by all replicas of the group. */
    static final class Request {
        /** The header holds sender, view, type, session, sequence, operation, reply server and length. */
        static final int HEADER_BYTES = 8 * Integer.BYTES;

        /** The group is never reconfigured, so it stays in its first view. */
        static final int VIEW = 0;

        static final int NO_REPLY_SERVER = -1;

        /**
         * A new leader proposes this when it has nothing to order, because the artifact cannot decide an empty batch.
         */
        static final Request NO_OP = of(new byte[0]);

        private final EnvelopeId id;
        private final byte[] envelope;
        private final byte[] wire;

        private Request(EnvelopeId id, byte[] envelope, byte[] wire) {
            this.id = id;
            this.envelope = envelope;
            this.wire = wire;
        }

        static Request of(byte[] envelope) {
            EnvelopeId id = EnvelopeId.of(envelope, 0, envelope.length);
            ByteBuffer wire = ByteBuffer.allocate(HEADER_BYTES + envelope.length);
            wire.putInt(id.sender()).putInt(VIEW).putInt(TOMMessageType.ORDERED_REQUEST.toInt());
            wire.putInt(id.session()).putInt(id.sequence()).putInt(id.operation());
            wire.putInt(NO_REPLY_SERVER).putInt(envelope.length).put(envelope);
            return new Request(id, envelope, wire.array());
        }

        boolean isEncodedAs(byte[] bytes) {
            return Arrays.equals(wire, bytes);
        }

        /** The artifact keeps marks in its message objects, so each replica gets its own. */
        TOMMessage message() {
            TOMMessage message = new TOMMessage(
                    id.sender(),
                    id.session(),
                    id.sequence(),
                    id.operation(),
                    envelope,
                    VIEW,
                    TOMMessageType.ORDERED_REQUEST);
            message.serializedMessage = wire;
            return message;
        }
    }

    /**
     * External validity of a proposed value: each envelope is well-formed, has the right id, and is admitted by this
     * replica.
     */
    record Validity(ArtifactBatch.Limits limits, ArtifactPool pool, Predicate<byte[]> admits) {
        boolean holdsFor(byte[] value) {
            Optional<ArtifactBatch> batch = ArtifactBatch.parse(value, limits);
            return batch.isPresent() && batch.get().slices().stream().allMatch(this::holdsFor);
        }

        private boolean holdsFor(ArtifactBatch.Slice slice) {
            return pool.knows(slice) || (slice.hasCorrectId() && (slice.isNoOp() || admits.test(slice.envelope())));
        }
    }
}
