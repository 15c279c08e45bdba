package org.kingcobra.bft.schema;

import com.google.protobuf.WireFormat;
import java.util.Collection;
import java.util.Map;
import org.kingcobra.bft.schema.Shape.Converted;
import org.kingcobra.bft.schema.Shape.Enumeration;
import org.kingcobra.bft.schema.Shape.Scalar;

/** The rules of the wire format that the writer and the reader share. */
final class WireFormatRules {
    /** The deepest nesting of messages. It keeps every stack short, and is below the limit of protobuf's own parsers. */
    static final int DEPTH_MAX = 32;

    private WireFormatRules() {}

    /** The wire type of one value that is neither a list nor an optional. */
    static int wireTypeOf(Shape shape) {
        return switch (shape) {
            case Converted converted -> wireTypeOf(converted.scalar());
            case Scalar scalar ->
                switch (scalar) {
                    case BOOL, INT32, INT64 -> WireFormat.WIRETYPE_VARINT;
                    case FLOAT -> WireFormat.WIRETYPE_FIXED32;
                    case DOUBLE -> WireFormat.WIRETYPE_FIXED64;
                    case STRING, BYTES -> WireFormat.WIRETYPE_LENGTH_DELIMITED;
                };
            case Enumeration _ -> WireFormat.WIRETYPE_VARINT;
            case Shape.Struct _, Shape.Union _, Shape.Generated _, Shape.ListOf _, Shape.OptionalOf _ ->
                WireFormat.WIRETYPE_LENGTH_DELIMITED;
        };
    }

    /** The elements of a collection or the entries of a map, in the order of its class. */
    static Collection<?> contents(Object container) {
        return container instanceof Map<?, ?> map ? map.entrySet() : (Collection<?>) container;
    }

    /** Whether a list of these is packed into one field. */
    static boolean isPacked(Shape element) {
        return wireTypeOf(element) != WireFormat.WIRETYPE_LENGTH_DELIMITED;
    }
}
