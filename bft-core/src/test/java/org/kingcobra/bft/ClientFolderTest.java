package org.kingcobra.bft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientFolderTest {
    private static final ByteString ONE = ByteString.copyFromUtf8("a reading");
    private static final ByteString TWO = ByteString.copyFromUtf8("another reading");
    private static final int ONE_BYTES = 8 + ONE.size();

    @TempDir
    private Path folder;

    private Path file() {
        return folder.resolve("signed");
    }

    private List<ByteString> reopened() throws IOException {
        try (ClientFolder memory = ClientFolder.in(folder)) {
            return memory.read();
        }
    }

    private void write(ByteString... entries) throws IOException {
        try (ClientFolder memory = ClientFolder.in(folder)) {
            memory.read();
            Arrays.asList(entries).forEach(memory::append);
        }
    }

    @Test
    void entriesSurviveARestart() throws IOException {
        write(ONE);
        write(TWO);
        assertEquals(List.of(ONE, TWO), reopened());
    }

    /** A crash may leave any part of the last entry, or allocate its space without its bytes. */
    @Test
    void anEntryThatACrashCutShortWasNeverWritten() throws IOException {
        write(ONE, TWO);
        byte[] whole = Files.readAllBytes(file());
        for (int length = ONE_BYTES; length < whole.length; length++) {
            Files.write(file(), Arrays.copyOf(whole, length));
            assertEquals(List.of(ONE), reopened());
            Files.write(file(), Arrays.copyOf(Arrays.copyOf(whole, length), whole.length));
            assertEquals(List.of(ONE), reopened());
        }
        write(TWO);
        assertEquals(List.of(ONE, TWO), reopened());
    }

    @Test
    void damageBeforeTheEndIsAnError() throws IOException {
        write(ONE, TWO);
        byte[] whole = Files.readAllBytes(file());
        for (int at = 0; at < ONE_BYTES; at++) {
            byte[] damaged = whole.clone();
            damaged[at] ^= 1;
            Files.write(file(), damaged);
            assertThrows(UncheckedIOException.class, this::reopened);
        }
    }

    @Test
    void entriesAreReplacedAsAWhole() throws IOException {
        try (ClientFolder memory = ClientFolder.in(folder)) {
            memory.append(ONE);
            memory.replace(List.of(TWO));
            memory.append(ONE);
        }
        assertEquals(List.of(TWO, ONE), reopened());
    }

    @Test
    void twoMemoriesDoNotShareAFolder() throws IOException {
        try (ClientFolder open = ClientFolder.in(folder)) {
            assertThrows(IOException.class, () -> ClientFolder.in(folder));
            open.append(ONE);
        }
        assertEquals(List.of(ONE), reopened());
    }
}
