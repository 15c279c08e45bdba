package org.kingcobra.cli;

import static java.util.Objects.requireNonNullElse;

import com.google.common.base.Joiner;
import java.util.List;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.storage.Release;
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
        JsonObject build = JsonObject.document(SCHEMA, SCHEMA_VERSION).withAll(facts());
        show(json ? JsonOutput.of(build) : String.join("\n", getVersion()));
        return ExitCode.OK;
    }

    @Override
    public String[] getVersion() {
        return facts().entrySet().stream()
                .map(fact -> fact.getKey() + " "
                        + (fact.getValue() instanceof List<?> all
                                ? Joiner.on(", ").join(all)
                                : fact.getValue()))
                .toArray(String[]::new);
    }

    /** The version in the jar's manifest, the number for the group setting {@code release}, and the platform. */
    private static JsonObject facts() {
        String number = requireNonNullElse(VersionCommand.class.getPackage().getImplementationVersion(), "unpackaged");
        return new JsonObject()
                .with("kingcobra", number)
                .with("release", Release.NUMBER)
                .with("java", Runtime.version().toString())
                .with("signatures", Ed25519.fastest().providerName())
                .with("engines", Replicas.engines());
    }
}
