package org.kingcobra.bft.internal.bytes;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.Optional;

/** Parses protocol buffers from untrusted senders, with memory in proportion to their length. */
public final class BoundedProtoParser {
    /** The number of fields that any message may have, nested ones included. */
    private static final int FREE_FIELDS = 1 << 16;
    /** A message may have one further field for each run of this many bytes. */
    private static final int BYTES_PER_FIELD = 16;
    /** A parser spends more memory on a field that it does not know. */
    private static final int UNKNOWN_FIELD_WEIGHT = 8;

    private static final int DEPTH_MAX = 16;
    private static final int NUMBER_BYTES_MAX = 10;

    private BoundedProtoParser() {}

    /**
     * Parses a message without copying: its byte fields are slices of the input, and keep all of it in memory.
     *
     * @param type any message of the expected type
     * @throws InvalidProtocolBufferException if the bytes are malformed, not {@link #bounded}, or hold more than the result
     *     shows: an unknown field, a field twice, or two cases of a {@code oneof}
     */
    public static <M extends Message> M parse(M type, ByteString bytes) throws InvalidProtocolBufferException {
        return parseExactly(type, bounded(type, bytes));
    }

    /** As {@link #parse(Message, ByteString)}, for a message that never needs more than this many fields. */
    public static <M extends Message> M parse(M type, ByteString bytes, int fieldsMax)
            throws InvalidProtocolBufferException {
        return parseExactly(type, bounded(type, bytes, fieldsMax));
    }

    /** As {@link #parse(Message, ByteString)}; empty if that throws. */
    public static <M extends Message> Optional<M> tryParse(M type, ByteString bytes) {
        try {
            return Optional.of(parse(type, bytes));
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    @SuppressWarnings("unchecked") // A message's parser returns messages of its class.
    private static <M extends Message> M parseExactly(M type, ByteString bytes) throws InvalidProtocolBufferException {
        CodedInputStream input = bytes.newCodedInput();
        input.enableAliasing(true);
        M message = (M) DiscardUnknownFieldsParser.wrap(type.getParserForType()).parseFrom(input);
        if (message.getSerializedSize() != bytes.size()) {
            throw new InvalidProtocolBufferException("expected a message without padding, of "
                    + message.getSerializedSize() + " bytes, got " + bytes.size());
        }
        return message;
    }

    /**
     * Returns the bytes if a parser may be given them. An empty field takes two bytes on the wire and an object in memory.
     *
     * @throws InvalidProtocolBufferException if they hold more than 65,536 fields plus one for every 16 bytes, or a number
     *     that versions of Protocol Buffers read differently
     */
    public static ByteString bounded(Message type, ByteString bytes) throws InvalidProtocolBufferException {
        return scanned(type, bytes, FREE_FIELDS + bytes.size() / BYTES_PER_FIELD, /* countsPacked= */ false);
    }

    /**
     * As {@link #bounded(Message, ByteString)}, with this limit. The scan stops there, and counts as {@link
     * #fieldsLeft(Message, ByteString, int)} does.
     */
    public static ByteString bounded(Message type, ByteString bytes, int fieldsMax)
            throws InvalidProtocolBufferException {
        return scanned(type, bytes, fieldsMax, /* countsPacked= */ true);
    }

    private static ByteString scanned(Message type, ByteString bytes, int fieldsMax, boolean countsPacked)
            throws InvalidProtocolBufferException {
        try {
            if (fieldsLeft(type.getDescriptorForType(), bytes.newCodedInput(), fieldsMax, 0, countsPacked) >= 0) {
                return bytes;
            }
        } catch (IOException e) {
            throw new InvalidProtocolBufferException(e);
        }
        throw new InvalidProtocolBufferException(
                "expected at most " + fieldsMax + " fields in " + bytes.size() + " bytes");
    }

    /**
     * The rest of a budget of fields after those of an encoded message; negative if it holds more. Each byte of packed
     * numbers counts as a field.
     */
    public static int fieldsLeft(Message type, ByteString bytes, int budget) throws IOException {
        return fieldsLeft(type.getDescriptorForType(), bytes.newCodedInput(), budget, 0, /* countsPacked= */ true);
    }

    /** Negative as soon as the budget is exceeded. */
    private static int fieldsLeft(Descriptor type, CodedInputStream input, int budget, int depth, boolean countsPacked)
            throws IOException {
        int left = depth > DEPTH_MAX ? -1 : budget;
        while (left >= 0 && !input.isAtEnd()) {
            int tag = input.readTag();
            int wireType = WireFormat.getTagWireType(tag);
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            left -= field == null ? UNKNOWN_FIELD_WEIGHT : 1;
            if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED
                    && field != null
                    && field.getType() == FieldDescriptor.Type.MESSAGE) {
                int outer = input.pushLimit(input.readRawVarint32());
                left = fieldsLeft(field.getMessageType(), input, left, depth + 1, countsPacked);
                input.popLimit(outer);
            } else if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED && field != null && field.isPackable()) {
                int length = input.readRawVarint32();
                left -= countsPacked ? length : 0;
                skipPacked(field, length, input);
            } else if (wireType == WireFormat.WIRETYPE_VARINT) {
                skipNumber(input);
            } else if (wireType == WireFormat.WIRETYPE_START_GROUP || !input.skipField(tag)) {
                throw new InvalidProtocolBufferException("expected no group fields");
            }
        }
        return left;
    }

    private static void skipPacked(FieldDescriptor field, int length, CodedInputStream input) throws IOException {
        if (field.getLiteType().getWireType() == WireFormat.WIRETYPE_VARINT) {
            int outer = input.pushLimit(length);
            while (!input.isAtEnd()) {
                skipNumber(input);
            }
            input.popLimit(outer);
        } else {
            input.skipRawBytes(length);
        }
    }

    /** Protocol Buffers 3.25 sets the highest bit for any tenth byte, and version 4 only for an odd one. */
    private static void skipNumber(CodedInputStream input) throws IOException {
        for (int i = 1; i < NUMBER_BYTES_MAX; i++) {
            if (input.readRawByte() >= 0) {
                return;
            }
        }
        if (input.readRawByte() != 1) {
            throw new InvalidProtocolBufferException("expected 1 as the tenth byte of a number");
        }
    }
}
