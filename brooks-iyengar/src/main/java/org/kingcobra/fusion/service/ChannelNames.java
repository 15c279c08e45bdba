package org.kingcobra.fusion.service;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * Gives each service its own namespace of channels, so that nobody can take or imitate a name that it uses.
 *
 * <p>The full name of a service's channel is {@code SERVICE/NAME}, and that of a client's channel is {@code NAME}. A new
 * channel's name has no slash, so it is always in its creator's namespace. A service's short name never falls back to a
 * client's channel, because a rival could then answer for a channel that the service has deleted.
 */
final class ChannelNames {
    private static final char SEPARATOR = '/';
    private static final ByteString OWNER_DOMAIN = ByteString.copyFromUtf8("kingcobra channels of a service");

    private ChannelNames() {}

    static String full(String service, String shortName) {
        return service + SEPARATOR + shortName;
    }

    /** The full name of the channel that a request names. */
    static String resolve(String name, Requester requester) {
        int separator = name.indexOf(SEPARATOR);
        if (separator >= 0) {
            return separator == 0 ? name.substring(1) : name;
        }
        return requester.callerName().map(service -> full(service, name)).orElse(name);
    }

    static Optional<String> serviceOf(String fullName) {
        int separator = fullName.indexOf(SEPARATOR);
        return separator < 0 ? Optional.empty() : Optional.of(fullName.substring(0, separator));
    }

    static String shortOf(String fullName) {
        return fullName.substring(fullName.indexOf(SEPARATOR) + 1);
    }

    static void checkFull(String fullName) {
        serviceOf(fullName).ifPresent(NameValidator::check);
        NameValidator.check(shortOf(fullName));
    }

    /** A nested call acts for the calling service, and never for its client. */
    static ClientId ownerFor(Requester requester) {
        return requester.callerName().map(ChannelNames::idOf).orElseGet(requester::client);
    }

    /** Nobody can sign for this id. */
    static ClientId idOf(String service) {
        return ClientId.keyless(Digest.hasher()
                .addSized(OWNER_DOMAIN)
                .add(ByteString.copyFromUtf8(service))
                .digest());
    }
}
