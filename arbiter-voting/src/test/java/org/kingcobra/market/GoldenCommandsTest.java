package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.common.io.Resources;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.service.Declaration;
import org.kingcobra.bft.service.Services;

/** Signed commands are kept as evidence, so the meaning of their bytes must never change unnoticed. */
class GoldenCommandsTest {
    private final Map<String, ByteString> commands = GoldenCommands.all();

    @Test
    void everyCommandKeepsItsBytes() throws IOException {
        String golden = Resources.toString(
                Resources.getResource(GoldenCommandsTest.class, "golden-commands.txt"), StandardCharsets.UTF_8);
        String written = commands.entrySet().stream()
                .map(command -> command.getKey() + " "
                        + HexFormat.of().formatHex(command.getValue().toByteArray()) + "\n")
                .collect(Collectors.joining());
        assertEquals(golden, written);
    }

    @Test
    void everyCommandHasAnExample() {
        Set<String> missing = Services.declarations(MarketService.mount(MarketBench.AUTHORITY.id())).stream()
                .filter(declared ->
                        declared.kind() == Declaration.Kind.COMMAND || declared.kind() == Declaration.Kind.QUERY)
                .map(Declaration::name)
                .collect(Collectors.toCollection(TreeSet::new));
        assertFalse(missing.isEmpty());
        commands.values()
                .forEach(command -> missing.remove(
                        NamedRequest.decode(command).orElseThrow().name()));
        assertEquals(Set.of(), missing);
    }

    @Test
    void everyExampleIsUnderstood() {
        assertUnderstood(commands);
    }

    /** Their types have gained fields since, so they have other hashes today. */
    @ParameterizedTest
    @ValueSource(strings = {"trade-commands-1.txt", "messaging-commands-2.txt"})
    void theCommandsOfEarlierReleasesAreUnderstood(String file) throws IOException {
        Map<String, ByteString> released =
                Resources.readLines(Resources.getResource(GoldenCommandsTest.class, file), StandardCharsets.UTF_8)
                        .stream()
                        .map(line -> line.split(" ", 2))
                        .collect(Collectors.toMap(words -> words[0], words -> ByteString.fromHex(words[1])));
        assertFalse(released.isEmpty());
        assertUnderstood(released);
    }

    private static void assertUnderstood(Map<String, ByteString> examples) {
        MarketBench bench = MarketBench.withSally();
        examples.forEach((name, command) -> {
            Reply reply = bench.harness.execute(MarketBench.BORIS, NamedRequest.TAG, command);
            assertFalse(
                    reply.is(CoreStatus.MALFORMED_COMMAND)
                            || reply.is(CoreStatus.UNKNOWN_REQUEST)
                            || reply.is(CoreStatus.TYPES_DIFFER),
                    () -> name + ": " + reply.text());
        });
    }
}
