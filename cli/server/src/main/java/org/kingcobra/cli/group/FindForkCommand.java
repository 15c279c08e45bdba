package org.kingcobra.cli.group;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.verify.ForkAudit;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.cli.OutputFile;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "find-fork",
        description = "Detects a fork by comparing the data folders of several replicas. A fork means that replicas"
                + " decided different commands for the same position in the log, which requires more faulty"
                + " replicas than the group tolerates. The command also identifies the replicas that signed"
                + " conflicting votes.",
        footer = {
            "",
            "The folders are only read, so the replicas may be running. Pass as many folders as you can.",
            "",
            "Exit status: 0 if no fault is found, 1 for a fork or a faulty replica,%n2 for invalid usage"
                    + " or if there is nothing to compare."
        })
public final class FindForkCommand extends Subcommand {
    @Parameters(
            arity = "1..*",
            paramLabel = "FOLDER",
            description = "a replica's data folder, or a folder that contains several")
    private List<Path> folders;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "the group.yaml with the trusted keys (default: the group to which all folders belong)")
    private Optional<Path> configFile = Optional.empty();

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "write a proof against each faulty replica to this folder, for 'kingcobra verify'")
    private Optional<Path> proofFolder = Optional.empty();

    @Option(names = "--json", description = "print one JSON object instead of text")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        Optional<GroupConfig> config = GroupFileOptions.checked(() -> configFile.map(GroupConfig::load));
        ForkAudit audit;
        try {
            if (proofFolder.isPresent()) {
                Files.createDirectories(proofFolder.get());
            }
            audit = config.isPresent() ? ForkAudit.of(folders, config.get().chain()) : ForkAudit.of(folders);
        } catch (IOException e) {
            throw new UsageException("nothing was audited: " + RecoverCommand.describe(e));
        }
        AuditReport report = new AuditReport(audit, writeProofs(audit));
        if (json) {
            show(JsonOutput.of(report.json()));
        } else {
            report.lines().forEach(line -> show(SafeText.line(line)));
        }
        if (!audit.forks().isEmpty() || !audit.faulty().isEmpty()) {
            return ExitCode.FOUND_WRONG;
        }
        return audit.comparedBatches() > 0 ? ExitCode.OK : ExitCode.USAGE;
    }

    /** A file is named after its content, so a later audit replaces no other proof. */
    private Map<ClientId, Path> writeProofs(ForkAudit audit) {
        Map<ClientId, Path> files = new LinkedHashMap<>();
        if (proofFolder.isPresent()) {
            for (ForkAudit.FaultyVoter faulty : audit.faulty()) {
                ByteString proof = ProofFile.of(faulty.fault(), audit.chain()).encode();
                Path file = proofFolder
                        .get()
                        .resolve("replica-" + faulty.fault().replica() + "-"
                                + Digest.of(proof).abbreviated() + ProofFile.EXTENSION);
                OutputFile.write(file, proof.toByteArray());
                files.put(faulty.key(), file);
            }
        }
        return files;
    }
}
