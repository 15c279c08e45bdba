package org.kingcobra.bft.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.WireFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.schema.Shape.Converted;
import org.kingcobra.bft.schema.Shape.Enumeration;
import org.kingcobra.bft.schema.Shape.ListOf;
import org.kingcobra.bft.schema.Shape.OptionalOf;
import org.kingcobra.bft.schema.Shape.Scalar;

/** The rules of the wire format that the writer and the reader share. */
final class Values {
    /** The deepest nesting of messages. It keeps every stack short, and is below the limit of protobuf's own parsers. */
    static final int DEPTH_MAX = 32;

    private Values() {}

    /** The value of a field that is left out; null for a shape that is always written. */
    static @Nullable Object zeroOf(Shape shape) {
        if (shape instanceof Scalar scalar) {
            return switch (scalar) {
                case BOOL -> (Object) false;
                case INT32 -> (Object) 0;
                case INT64 -> (Object) 0L;
                case FLOAT -> (Object) 0f;
                case DOUBLE -> (Object) 0d;
                case STRING -> "";
                case BYTES -> ByteString.EMPTY;
            };
        } else if (shape instanceof Enumeration enumeration) {
            return enumeration.constants().get(0);
        } else if (shape instanceof Converted converted && converted.scalar() == Scalar.INT32) {
            return converted.fromScalar().apply(0);
        } else if (shape instanceof ListOf) {
            return List.of();
        }
        return shape instanceof OptionalOf ? Optional.empty() : null;
    }

    /** The wire type of one value that is neither a list nor an optional. */
    static int wireTypeOf(Shape shape) {
        Shape plain = shape instanceof Converted converted ? converted.scalar() : shape;
        if (plain instanceof Scalar scalar) {
            return switch (scalar) {
                case BOOL, INT32, INT64 -> WireFormat.WIRETYPE_VARINT;
                case FLOAT -> WireFormat.WIRETYPE_FIXED32;
                case DOUBLE -> WireFormat.WIRETYPE_FIXED64;
                case STRING, BYTES -> WireFormat.WIRETYPE_LENGTH_DELIMITED;
            };
        }
        return plain instanceof Enumeration ? WireFormat.WIRETYPE_VARINT : WireFormat.WIRETYPE_LENGTH_DELIMITED;
    }

    /** Whether a list of these is packed into one field. */
    static boolean isPacked(Shape element) {
        return wireTypeOf(element) != WireFormat.WIRETYPE_LENGTH_DELIMITED;
    }
}
