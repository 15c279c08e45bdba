package org.kingcobra.cli.client;

import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kingcobra.cli.TokenFile;
import org.kingcobra.cli.UsageException;
import org.kingcobra.http.internal.AccessToken;
import picocli.CommandLine.Option;

/** Where the gateway gets the token that its HTTP and TCP callers must send. */
final class TokenOptions {
    static final String VARIABLE = "KINGCOBRA_HTTP_TOKEN";

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "the file with the token that HTTP and TCP callers must send; a missing file is created with"
                    + " a random token (default: the token in " + VARIABLE + ", or else NAME.token in the key folder,"
                    + " with the NAME of --as)")
    private @Nullable Path file;

    boolean isGiven(Map<String, String> environment) {
        return file != null || environment.containsKey(VARIABLE);
    }

    /** The listener learns where the token is, and never the token. */
    AccessToken read(Map<String, String> environment, ConnectionOptions connection, Consumer<String> log) {
        String secret = environment.get(VARIABLE);
        if (file == null && secret != null) {
            return UsageException.checked("invalid " + VARIABLE + ": ", () -> new AccessToken(secret));
        }
        Path source = file == null ? connection.tokenFile() : file;
        AccessToken token = TokenFile.readOrCreate(source);
        log.accept("callers must send the token in " + source);
        return token;
    }
}
