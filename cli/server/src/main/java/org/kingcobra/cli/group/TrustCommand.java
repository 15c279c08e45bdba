package org.kingcobra.cli.group;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.kingcobra.bft.Client;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.UsageException;
import org.kingcobra.http.HttpGateway;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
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

    @Override
    public Integer call() throws UsageException {
        try (Client client = reader.connect(group.load(), Duration.ofMinutes(1))) {
            spec.commandLine().getOut().print(HttpGateway.trustFile(client) + "\n");
            return ExitCode.OK;
        }
    }
}
