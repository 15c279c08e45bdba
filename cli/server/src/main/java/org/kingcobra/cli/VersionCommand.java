package org.kingcobra.cli;

import java.util.List;
import org.kingcobra.bft.Replicas;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "version", description = "Prints the version of KingCobra, and the platform on which it runs.")
public final class VersionCommand extends Subcommand {
    static final String SCHEMA = "kingcobra.version";
    static final int SCHEMA_VERSION = 1;

    @Option(names = "--json", description = "print one JSON object instead of text")
    private boolean json;

    @Override
    public Integer call() {
        show(json ? json() : String.join("\n", new Version().getVersion()));
        return ExitCode.OK;
    }

    private record Json(
            String schema, int version, String kingcobra, String java, String signatures, List<String> engines) {}

    private static String json() {
        return JsonOutput.of(new Json(
                SCHEMA, SCHEMA_VERSION, Version.number(), Version.java(), Version.signatures(), Replicas.engines()));
    }
}
