package org.kingcobra.cli.group;

import org.kingcobra.bft.Mount;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.ProtoFile;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Services;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.ServiceOptions;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "schema",
        description = "Prints the Protocol Buffers schema (.proto file) of your services. Use it to generate types for"
                + " other languages. It reads the classes of --service; for a running group, use 'client schema'.")
public final class SchemaCommand extends Subcommand {
    @Mixin
    private ServiceOptions services;

    @Option(
            names = "--service-version",
            paramLabel = "N",
            description = "print the schema of this version of the service (default: the newest)")
    private int version = RecordCodec.NEWEST;

    @Option(
            names = "--package",
            paramLabel = "NAME",
            description = "the package name in the .proto file (default: ${DEFAULT-VALUE})")
    private String packageName = ProtoFile.DEFAULT_PACKAGE;

    @Override
    public Integer call() {
        if (services.isEmpty() || version < Mount.FIRST_VERSION) {
            throw new UsageException(
                    "no service, or an invalid version: give --service CLASS, and a --service-version of at least 1");
        }
        ApiSchema schema = Services.schema(services.named(), version);
        UsageException.check(
                !schema.entries().isEmpty(),
                "nothing to print: specify a typed service with a command, a query or an event");
        out().print(GroupFileOptions.checked(() -> ProtoFile.print(schema, packageName)));
        return ExitCode.OK;
    }
}
