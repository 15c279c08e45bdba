package org.kingcobra.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.UsageException;
import picocli.CommandLine;

class TokenOptionsTest {
    private static final String SECRET = "sixteen-or-more-characters";

    private final List<String> log = new ArrayList<>();
    private final Path folder;

    TokenOptionsTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private String tokenOf(String signer, Map<String, String> environment, String... options) throws UsageException {
        ConnectionOptions connection = CommandLine.populateCommand(
                new ConnectionOptions(), "--config=" + folder.resolve(GroupConfig.FILE_NAME), "--as=" + signer);
        return CommandLine.populateCommand(new TokenOptions(), options)
                .read(environment, connection, log::add)
                .secret();
    }

    @Test
    void eachKeyGetsItsOwnTokenWhichIsNeverLogged() throws IOException, UsageException {
        CommandRun.succeed("init", "--dir=" + folder, "--replicas=1");
        String secret = tokenOf("alice", Map.of());

        assertEquals(secret + "\n", Files.readString(folder.resolve("alice.token")));
        assertEquals(List.of("callers must send the token in " + folder.resolve("alice.token")), log);
        assertNotEquals(secret, tokenOf("bob", Map.of()));
        assertThrows(UsageException.class, () -> tokenOf("nobody", Map.of()));
        assertFalse(Files.exists(folder.resolve("nobody.token")));
    }

    @Test
    void theOptionOverridesTheVariable() throws IOException, UsageException {
        Map<String, String> environment = Map.of(TokenOptions.VARIABLE, SECRET);
        Path file = folder.resolve("token");

        assertEquals(SECRET, tokenOf("alice", environment));
        assertEquals(tokenOf("alice", environment, "--token-file=" + file) + "\n", Files.readString(file));
        assertThrows(UsageException.class, () -> tokenOf("alice", Map.of(TokenOptions.VARIABLE, "")));
    }
}
