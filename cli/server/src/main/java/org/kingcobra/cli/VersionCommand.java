package org.kingcobra.cli;

import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.kingcobra.bft.Replicas;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "version",
        description = "Prints the version of KingCobra, and the platform on which it runs.",
        mixinStandardHelpOptions = true)
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the call
public final class VersionCommand implements Callable<Integer> {
    static final String SCHEMA = "kingcobra.version";
    static final int SCHEMA_VERSION = 1;

    @Spec
    private CommandSpec spec;

    @Option(names = "--json", description = "print one JSON object instead of text")
    private boolean json;

    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        out.print(json ? json() : String.join("\n", new Version().getVersion()));
        out.print('\n');
        return ExitCode.OK;
    }

    private record Json(
            String schema, int version, String kingcobra, String java, String signatures, List<String> engines) {}

    private static String json() {
        return JsonOutput.of(new Json(
                SCHEMA, SCHEMA_VERSION, Version.number(), Version.java(), Version.signatures(), Replicas.engines()));
    }
}
