package org.kingcobra.bft.internal.bytes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.SourceCodeInfo;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BoundedProtoParserTest {
    private static final Message TYPE = SourceCodeInfo.getDefaultInstance();

    /** The prefixes are those of an unknown field, a nested number, and a nested packed number. */
    @ParameterizedTest
    @ValueSource(strings = {"10", "0a0b08", "0a0c0a0a"})
    void aNumberOfTenBytesMustEndInOne(String prefix) throws InvalidProtocolBufferException {
        ByteString negative = ByteString.fromHex(prefix + "ff".repeat(9) + "01");
        assertEquals(negative, BoundedProtoParser.bounded(TYPE, negative));

        for (String last : new String[] {"00", "02", "03", "7f"}) {
            ByteString padded = ByteString.fromHex(prefix + "85" + "80".repeat(8) + last);
            assertThrows(InvalidProtocolBufferException.class, () -> BoundedProtoParser.bounded(TYPE, padded));
            assertThrows(InvalidProtocolBufferException.class, () -> BoundedProtoParser.bounded(TYPE, padded, 100));
        }
    }
}
