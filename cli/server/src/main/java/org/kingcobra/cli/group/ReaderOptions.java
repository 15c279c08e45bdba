package org.kingcobra.cli.group;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.cli.UsageException;
import picocli.CommandLine.Option;

/** The key with which a command reads the group's state. */
public final class ReaderOptions {
    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "authenticate with the key file NAME.p12, which the group must serve. It decides whose data"
                    + " is shown (default: authority, if that key is in the key folder)")
    private Optional<String> name = Optional.empty();

    /** The given name, or else the authority's if its key is here. */
    public Optional<String> name(GroupConfig config) {
        return name.or(() -> Optional.of(GroupConfig.AUTHORITY).filter(config.keys()::has));
    }

    Optional<Identity> operator(GroupConfig config) {
        return GroupFileOptions.checked(() -> name(config).map(config::identity));
    }

    /** The named key, or else the authority's if it is here, or else a new one. */
    public Identity identity(GroupConfig config) {
        return operator(config).orElseGet(Identities::generate);
    }

    /** Like {@link #identity}, for a command that still works if the default key cannot be read. */
    Identity identityOrNew(GroupConfig config, Consumer<String> warnings) {
        try {
            return identity(config);
        } catch (UsageException e) {
            if (name.isPresent()) {
                throw e;
            }
            warnings.accept("continuing without a key: " + e.getMessage());
            return Identities.generate();
        }
    }

    /** Throws a {@link ClientException} if no quorum answers in time, or the group does not serve the key. */
    static Client connect(GroupConfig config, Identity identity, Duration timeout) {
        Client client = Clients.connect(config, identity, ClientOptions.DEFAULT.withTimeout(timeout));
        try {
            client.awaitConnected();
            return client;
        } catch (ClientException e) {
            client.close();
            throw e;
        }
    }
}
