package org.kingcobra.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.KeyFiles;
import org.kingcobra.bft.model.Identity;

/** The keys of an application that embeds a group: its client's, and the authority's. They lie in the group's folder, beside the keys of the replicas. */
final class ApplicationKey {
    static final String FILE = "application.p12";
    static final String AUTHORITY_FILE = "authority.p12";

    /** File permissions protect the key, as they protect those of the replicas. */
    private static final String PASSWORD = "kingcobra";

    private ApplicationKey() {}

    static Identity in(Path folder) {
        return find(folder, FILE)
                .orElseThrow(() -> new SetupException(
                        "The folder " + folder + " holds a group, but not the application's key " + FILE + ".",
                        "Restore that file, or declare the key as a bean of the type Identity."));
    }

    /** Reads a key. The first start creates it, before the group. It is empty if the folder holds a group without that key. */
    static Optional<Identity> find(Path folder, String name) {
        Path file = folder.resolve(name);
        try {
            if (!Files.exists(file)) {
                if (Files.exists(folder.resolve("replica-0"))) {
                    return Optional.empty();
                }
                create(folder, file);
            }
            return Optional.of(KeyFiles.read(file, PASSWORD.toCharArray()));
        } catch (IOException | KeyFiles.KeyFileException e) {
            throw new SetupException(
                    "The application's key " + file + " cannot be used: " + e + ".",
                    "Check kingcobra.embedded.folder.",
                    e);
        }
    }

    /** A crash leaves a whole key or none. */
    private static void create(Path folder, Path file) throws IOException, KeyFiles.KeyFileException {
        Files.createDirectories(folder);
        Identity key = Identities.generate();
        Path draft = folder.resolve(file.getFileName() + "." + key.id().abbreviated());
        KeyFiles.write(draft, key, PASSWORD.toCharArray());
        Files.move(draft, file);
    }
}
