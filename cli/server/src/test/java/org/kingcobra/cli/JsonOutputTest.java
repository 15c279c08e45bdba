package org.kingcobra.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class JsonOutputTest {
    private record Sample(
            boolean isLast,
            @Nullable String absent,
            Optional<String> empty,
            Optional<Instant> time,
            List<Path> files,
            ByteString bytes,
            JsonOutput.Raw raw) {}

    @Test
    void aRecordKeepsTheNamesAndTheOrderOfItsComponents() {
        Sample sample = new Sample(
                true,
                null,
                Optional.empty(),
                Optional.of(Instant.EPOCH),
                List.of(Path.of("a")),
                ByteString.copyFromUtf8("abc"),
                new JsonOutput.Raw("[1.50]"));
        assertEquals(
                "{'isLast':true,'empty':null,'time':'1970-01-01T00:00:00Z','files':['a'],'bytes':'YWJj','raw':[1.50]}",
                JsonOutput.of(sample).replace('"', '\''));
    }

    @Test
    void namesAndTextsAreEscapedAscii() {
        assertEquals("{\"\\u00E9\":\"\\u001B\\u009B\"}", JsonOutput.of(Map.of("é", "\033\233")));
    }
}
