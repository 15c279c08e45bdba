package org.kingcobra.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import tools.jackson.databind.exc.InvalidFormatException;
import tools.jackson.databind.json.JsonMapper;

/** {@link StarterIT} reaches this module only under Spring Boot 4. */
class Jackson3HexTest {
    record Holdings(ClientId owner, Map<Digest, ByteString> files) {}

    @Test
    void keysDigestsAndBytesAreHexadecimalInBothDirections() {
        JsonMapper mapper = JsonMapper.builder().addModule(new Jackson3Hex()).build();
        String json = "{\"owner\":\"" + "ab".repeat(32) + "\",\"files\":{\"" + "cd".repeat(32) + "\":\"00ff\"}}";

        Holdings read = mapper.readValue(json, Holdings.class);

        assertEquals(ByteString.fromHex("ab".repeat(32)), read.owner().key());
        assertEquals(json, mapper.writeValueAsString(read));
        assertThrows(InvalidFormatException.class, () -> mapper.readValue("\"ab\"", ClientId.class));
    }
}
