package org.kingcobra.cli.group;

import java.time.Duration;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.http.HttpGateway;
import org.kingcobra.http.internal.OpenApi;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "trust",
        description = {
            "Prints the trust file with which HTTP clients verify the group's answers. Callers of"
                    + " 'gateway --relay' check the replicas' signatures against this file, so they need not trust"
                    + " the gateway.",
            "Generate it from your own group.yaml. Never accept it from a gateway, which could substitute"
                    + " its own keys."
        })
public final class TrustCommand extends Subcommand {
    @Mixin
    private GroupFileOptions group;

    @Mixin
    private ReaderOptions reader;

    @Option(names = "--openapi", description = "print the OpenAPI document instead, to generate client types")
    private boolean printsOpenApi;

    @Override
    public Integer call() {
        GroupConfig config = group.load();
        try (Client client = ReaderOptions.connect(config, reader.identity(config), Duration.ofMinutes(1))) {
            String text = printsOpenApi ? OpenApi.of(Describe.ask(client)) : HttpGateway.trustFile(client);
            out().print(text + "\n");
            return ExitCode.OK;
        }
    }
}
