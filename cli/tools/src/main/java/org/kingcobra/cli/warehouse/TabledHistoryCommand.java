package org.kingcobra.cli.warehouse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Mount;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.history.HistoryCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code history}, with the option {@code --tables}. */
@Command(name = "history")
public final class TabledHistoryCommand extends HistoryCommand {
    @Option(
            names = "--tables",
            paramLabel = "FOLDER",
            description = "export commands, events and maps as Parquet files into this new folder, instead of"
                    + " listing them. Not available in the standalone server distribution")
    private Optional<Path> folder = Optional.empty();

    @Override
    protected boolean writesTables() {
        return folder.isPresent();
    }

    @Override
    protected Optional<Tables> openTables(List<Mount> mounts) throws IOException {
        if (folder.filter(Files::exists).isPresent()) {
            throw new UsageException(folder.get() + " exists: specify a new folder with --tables");
        }
        return folder.isPresent() ? Optional.of(new HistoryTables(folder.get(), mounts)) : Optional.empty();
    }
}
