package org.kingcobra.cli;

import static java.util.Objects.requireNonNullElse;

import java.util.List;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.util.Release;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Option;

@Command(name = "version", description = "Prints the version of KingCobra, and the platform on which it runs.")
public final class VersionCommand extends Subcommand implements IVersionProvider {
    static final String SCHEMA = "kingcobra.version";
    static final int SCHEMA_VERSION = 1;

    @Option(names = "--json", description = "print one JSON object instead of text")
    private boolean json;

    @Override
    public Integer call() {
        show(json ? JsonOutput.of(build()) : String.join("\n", getVersion()));
        return ExitCode.OK;
    }

    @Override
    public String[] getVersion() {
        Build build = build();
        return new String[] {
            "kingcobra " + build.kingcobra(),
            "release " + build.release(),
            "java " + build.java(),
            "signatures " + build.signatures(),
            "engines " + String.join(", ", build.engines())
        };
    }

    /**
     * The version of this build, and its platform.
     *
     * @param kingcobra the version in the jar's manifest
     * @param release the number for the group setting {@code release}
     * @param signatures the provider of Ed25519 signatures
     */
    private record Build(
            String schema,
            int version,
            String kingcobra,
            int release,
            String java,
            String signatures,
            List<String> engines) {}

    private static Build build() {
        String number = requireNonNullElse(VersionCommand.class.getPackage().getImplementationVersion(), "unpackaged");
        String signatures = Ed25519.fastest().providerName();
        return new Build(
                SCHEMA,
                SCHEMA_VERSION,
                number,
                Release.NUMBER,
                Runtime.version().toString(),
                signatures,
                Replicas.engines());
    }
}
