package org.kingcobra.cli.group;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Describe;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.UsageException;
import org.kingcobra.http.HttpGateway;
import org.kingcobra.http.internal.OpenApi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "trust",
        description = {
            "Prints the file by which the callers of 'gateway --relay' verify their answers.",
            "Run it with your own group.yaml, and never take the file from a gateway."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the call
public final class TrustCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private GroupFileOptions group;

    @Mixin
    private ReaderOptions reader;

    @Option(names = "--openapi", description = "print the OpenAPI document instead, to generate types")
    private boolean printsOpenApi;

    @Override
    public Integer call() throws UsageException {
        try (Client client = reader.connect(group.load(), Duration.ofMinutes(1))) {
            String text = printsOpenApi ? OpenApi.of(Describe.ask(client)) : HttpGateway.trustFile(client);
            spec.commandLine().getOut().print(text + "\n");
            return ExitCode.OK;
        }
    }
}
