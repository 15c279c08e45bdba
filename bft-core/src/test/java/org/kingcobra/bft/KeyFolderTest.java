package org.kingcobra.bft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.model.ClientId;

class KeyFolderTest {
    private static final ClientId BOB = Identities.wellKnown("bob").id();

    @Test
    void aNameFileMayHaveAByteOrderMarkAndAWindowsLineBreak(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("bob.id"), "\uFEFF" + BOB.toHex() + "\r\n");

        assertEquals(Map.of("bob", BOB), new KeyFolder(folder).names());
    }

    @Test
    void theRefusalOfAnotherEncodingNamesTheRightOne(@TempDir Path folder) throws IOException {
        Files.writeString(folder.resolve("bob.id"), BOB.toHex(), StandardCharsets.UTF_16);

        String message = String.valueOf(assertThrows(GroupStartException.class, new KeyFolder(folder)::names)
                .getMessage());

        assertTrue(message.contains("bob.id") && message.contains("UTF-8"), message);
    }
}
