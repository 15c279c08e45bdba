package org.kingcobra.bft.internal.runtime.remote;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.model.Address;

class GroupFileTest {
    private static GroupConfig saved(Path file) {
        GroupConfig config = new ChronicleGroup(requireNonNull(file.getParent()), 4)
                .config
                .withAddress(0, Address.parse("[::1]:7400"))
                .withServices(Map.of("cap", "007", "note", "a: #b", "huge", "1e400", "none", ""));
        config.save(file);
        return config;
    }

    @Test
    void aSavedFileLoadsUnchanged(@TempDir Path folder) {
        Path file = folder.resolve(GroupConfig.FILE_NAME);
        assertEquals(saved(file), GroupConfig.load(file));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Interval: 32|Interval: 33|cannot be changed",
                "Interval: 32|Interval: many|whole number",
                "  authority:|  boss:|group id does not match the genesis",
                "]:7400|]|HOST:PORT",
                "services:|replicas:|duplicate key",
                "# A KingCobra|color: red #|unknown fields",
                "replicas:|replica:|mapping"
            })
    void anEditedFileIsRefusedWithTheReason(String before, String after, String expected, @TempDir Path folder)
            throws IOException {
        Path file = folder.resolve(GroupConfig.FILE_NAME);
        var _ = saved(file);
        Files.writeString(file, Files.readString(file).replace(before, after));
        String message = assertThrows(GroupStartException.class, () -> GroupConfig.load(file))
                .toString();
        assertTrue(message.contains(expected), message);
    }
}
