package com.example.wallets;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.KeyFiles;
import org.kingcobra.bft.crypto.KeyFiles.KeyFileException;
import org.kingcobra.bft.model.Identity;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/** The key that reads all accounts of our party, and can change nothing. The first start generates it. */
@Component
class Viewer {
    private final Identity key;

    Viewer(@Value("${wallets.viewer-key}") String path, @Value("${KINGCOBRA_KEY_PASSWORD:kingcobra}") String password)
            throws IOException, KeyFileException {
        Path file = Path.of(path).toAbsolutePath();
        if (!Files.exists(file)) {
            Path draft = Files.createDirectories(file.getParent()).resolve(UUID.randomUUID() + ".tmp");
            KeyFiles.write(draft, Identities.generate(), password.toCharArray());
            Files.move(draft, file); // A crash leaves no partial key file.
        }
        key = KeyFiles.read(file, password.toCharArray());
    }

    Identity key() {
        return key;
    }
}
