package org.kingcobra.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenFileTest {
    @Test
    void aTokenIsRandomPrivateAndReused(@TempDir Path folder) throws IOException, UsageException {
        Path file = folder.resolve("alice.token");
        String secret = TokenFile.readOrCreate(file).secret();

        assertEquals(List.of(file), MoreFiles.listFiles(folder));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertEquals(secret, TokenFile.readOrCreate(file).secret());
        assertNotEquals(
                secret, TokenFile.readOrCreate(folder.resolve("bob.token")).secret());
    }

    @Test
    void anEditorOnWindowsDoesNotChangeTheToken(@TempDir Path folder) throws IOException, UsageException {
        Path file = folder.resolve("alice.token");
        String secret = TokenFile.readOrCreate(file).secret();

        Files.writeString(file, "\uFEFF" + secret + "\r\n");

        assertEquals(secret, TokenFile.readOrCreate(file).secret());
    }

    @Test
    void aFileThatIsPublicEmptyOrImpossibleIsRefused(@TempDir Path folder) throws IOException, UsageException {
        Path file = folder.resolve("alice.token");
        String secret = TokenFile.readOrCreate(file).secret();

        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertTrue(refusal(file).contains("chmod 600"));
        assertFalse(refusal(file).contains(secret));
        Files.setPosixFilePermissions(Files.writeString(file, ""), PosixFilePermissions.fromString("rw-------"));
        assertTrue(refusal(file).contains("too weak"));
        assertTrue(refusal(folder.resolve("missing/alice.token")).contains("--token-file"));
    }

    private static String refusal(Path file) {
        return assertThrows(UsageException.class, () -> TokenFile.readOrCreate(file))
                .toString();
    }
}
