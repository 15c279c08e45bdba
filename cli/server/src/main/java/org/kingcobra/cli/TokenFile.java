package org.kingcobra.cli;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.SecureRandom;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Set;
import org.kingcobra.bft.internal.text.ByteOrderMark;
import org.kingcobra.http.internal.AccessToken;

/** Keeps the token of a gateway or a console from one start to the next, where other users cannot read it. */
public final class TokenFile {
    private static final int RANDOM_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final Set<PosixFilePermission> OF_OTHERS =
            Set.of(PosixFilePermission.OTHERS_READ, PosixFilePermission.OTHERS_WRITE);

    private TokenFile() {}

    /** Reads the token in the file. If the file is missing, it is created with a random token and the mode 0600. */
    public static AccessToken readOrCreate(Path file) {
        try {
            if (Files.notExists(file)) {
                create(file);
            }
            if (file.getFileSystem().supportedFileAttributeViews().contains("posix")
                    && !Collections.disjoint(Files.getPosixFilePermissions(file), OF_OTHERS)) {
                throw new UsageException("every user of this machine has access to the token in " + file
                        + ": delete the file to get a new token, or run 'chmod 600' on it");
            }
            return new AccessToken(ByteOrderMark.strip(Files.readString(file)).strip());
        } catch (IllegalArgumentException e) {
            throw new UsageException(e.getMessage() + " in " + file + ", or delete the file to get a new token");
        } catch (IOException e) {
            throw new UsageException(
                    "cannot read or create the token file " + file + " (" + e + "): choose another with --token-file");
        }
    }

    /** A temporary file has the mode 0600 from the start, and nobody sees it half written under the final name. */
    private static void create(Path file) throws IOException {
        byte[] secret = new byte[RANDOM_BYTES];
        RANDOM.nextBytes(secret);
        Path draft = Files.createTempFile(file.toAbsolutePath().resolveSibling(""), ".token", null);
        try {
            Files.move(Files.writeString(draft, HexFormat.of().formatHex(secret) + "\n"), file);
        } catch (FileAlreadyExistsException e) {
            // Another process has started at the same time, and its token counts.
        } finally {
            Files.deleteIfExists(draft);
        }
    }
}
