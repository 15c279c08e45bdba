package org.kingcobra.cli.group;

import java.time.Duration;
import java.util.Optional;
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
final class ReaderOptions {
    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "authenticate with the key file NAME.p12; required if the group serves only listed"
                    + " clients (default for a party: authority)")
    private Optional<String> name = Optional.empty();

    /** The named key, or else the authority's if it is here. */
    Optional<Identity> operator(GroupConfig config) throws UsageException {
        return GroupFileOptions.checked(
                () -> name.or(() -> Optional.of(GroupConfig.AUTHORITY).filter(config.keys()::has))
                        .map(config::identity));
    }

    /** The named key, or else the party's, or else a new one. */
    Identity identity(GroupConfig config) throws UsageException {
        return GroupFileOptions.checked(
                () -> name.or(config::partyKeyName).map(config::identity).orElseGet(Identities::generate));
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
