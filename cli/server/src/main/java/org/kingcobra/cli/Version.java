package org.kingcobra.cli;

import java.util.Optional;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.crypto.Ed25519;
import picocli.CommandLine.IVersionProvider;

/** The version of this build, and its platform. */
final class Version implements IVersionProvider {
    /** The version in the jar's manifest. */
    static String number() {
        return Optional.ofNullable(Version.class.getPackage().getImplementationVersion())
                .orElse("unpackaged");
    }

    static String java() {
        return Runtime.version().toString();
    }

    /** The provider of Ed25519 signatures. */
    static String signatures() {
        return Ed25519.fastest().providerName();
    }

    @Override
    public String[] getVersion() {
        return new String[] {
            "kingcobra " + number(),
            "java " + java(),
            "signatures " + signatures(),
            "engines " + String.join(", ", Replicas.engines())
        };
    }
}
