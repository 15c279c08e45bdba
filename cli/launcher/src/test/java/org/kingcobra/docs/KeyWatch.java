package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.interfaces.EdECPrivateKey;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Searches all files of the parties' tutorial for the private keys of other parties, also for those that were deleted since. */
final class KeyWatch {
    private final Path root;

    /** The owner of each key file, and of its seed as bytes, in hexadecimal and in Base64. */
    private final Map<String, String> owners = new HashMap<>();

    private int count;

    KeyWatch(Path root) {
        this.root = root;
    }

    int count() {
        return count;
    }

    void check() {
        Map<Path, String> files = new TreeMap<>();
        try {
            for (File file : com.google.common.io.Files.fileTraverser().breadthFirst(root.toFile())) {
                if (file.isFile()) {
                    read(file.toPath(), files);
                }
            }
        } catch (IOException | GeneralSecurityException e) {
            throw new AssertionError(
                    "each key file must open with the password of the party in whose folder it lies", e);
        }
        files.forEach((file, text) -> owners.forEach((secret, owner) ->
                assertFalse(!owner.equals(ownerOf(file)) && text.contains(secret), file + " holds a key of " + owner)));
    }

    private void read(Path file, Map<Path, String> files) throws IOException, GeneralSecurityException {
        try {
            files.put(file, Files.readString(file, StandardCharsets.ISO_8859_1));
        } catch (NoSuchFileException e) {
            return; // A replica has just cut its log.
        }
        if (file.toString().endsWith(".p12") && owners.putIfAbsent(files.get(file), ownerOf(file)) == null) {
            char[] password = ("secret-of-" + ownerOf(file)).toCharArray();
            KeyStore store = KeyStore.getInstance(file.toFile(), password);
            byte[] seed = ((EdECPrivateKey) store.getKey(store.aliases().nextElement(), password))
                    .getBytes()
                    .orElseThrow();
            for (String form : List.of(
                    new String(seed, StandardCharsets.ISO_8859_1),
                    HexFormat.of().formatHex(seed),
                    Base64.getEncoder().encodeToString(seed))) {
                assertNull(owners.put(form, ownerOf(file)), file + " repeats the key of another file");
            }
            count++;
        }
    }

    private String ownerOf(Path file) {
        return root.relativize(file).getName(0).toString();
    }
}
