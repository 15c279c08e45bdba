package org.kingcobra.bft.internal.schema;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;

/** Finds the bytes by which the encoding sorts a set or a map. The codec of records and the JSON encoder share this rule. */
public final class ElementKeys {
    private ElementKeys() {}

    /**
     * An element of a set, or the key of a map's entry, without its tag and length. A key that is left out as zero is empty.
     *
     * @param element as it follows its tag
     * @param isPacked whether it is a number or a constant, which has no length
     */
    public static ByteString of(ByteString element, boolean isEntry, boolean isPacked) {
        if (isPacked) {
            return element;
        }
        try {
            CodedInputStream input = element.newCodedInput();
            input.readRawVarint32();
            if (!isEntry) {
                return element.substring(input.getTotalBytesRead());
            }
            int tag = input.readTag();
            if (WireFormat.getTagFieldNumber(tag) != 1) {
                return ByteString.EMPTY;
            } else if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                return input.readBytes();
            }
            int start = input.getTotalBytesRead();
            input.skipField(tag);
            return element.substring(start, input.getTotalBytesRead());
        } catch (IOException e) {
            throw new IllegalStateException("expected an element that was just encoded", e);
        }
    }
}
