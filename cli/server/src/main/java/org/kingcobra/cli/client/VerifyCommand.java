package org.kingcobra.cli.client;

import com.google.common.io.ByteStreams;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Succession;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.bft.verify.Proven;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.ServiceOptions;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.group.GroupFileOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "verify",
        description = "Verifies a receipt, or a proof that a replica is faulty. It checks the signatures offline"
                + " against the public keys in group.yaml, and explains what the file does and does not prove.")
public final class VerifyCommand extends Subcommand {
    @Parameters(paramLabel = "FILE", description = "a receipt, a proof, or the group.yaml of a recovered group")
    private Path file;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            defaultValue = "${env:KINGCOBRA_CONFIG:-group/group.yaml}",
            description = "a trusted copy of the group's configuration file (default: KINGCOBRA_CONFIG, or"
                    + " group/group.yaml)")
    private Path configFile;

    @Option(names = "--json", description = "print one JSON object instead of text")
    private boolean json;

    @Mixin
    private ServiceOptions services;

    @Override
    public Integer call() {
        GroupConfig config = GroupFileOptions.checked(() -> GroupConfig.load(configFile));
        if (file.toString().endsWith(".yaml")) {
            return checkSuccessor(config);
        }
        List<Mount> mounts = services.isEmpty() && config.services().isEmpty()
                ? List.of()
                : services.mounts(config.services(), config.genesis());
        return check(config)
                .match(
                        proven -> {
                            ProofReport report = new ProofReport(
                                    proven,
                                    config.chain(),
                                    mounts,
                                    new AddressBook(config.keys().names()));
                            out().print(json ? report.json() : report.text());
                            return proven instanceof Proven.NeedsRetiredKeys ? ExitCode.UNPROVEN : ExitCode.OK;
                        },
                        reason -> {
                            out().print(
                                            json
                                                    ? ProofReport.refusalJson(reason)
                                                    : "REFUSED: " + SafeText.line(reason)
                                                            + ".\nThe file proves nothing.\n");
                            return ExitCode.FOUND_WRONG;
                        });
    }

    private int checkSuccessor(GroupConfig trusted) {
        UsageException.check(
                !json && Files.isReadable(file), "expected a readable group.yaml, which is checked without --json");
        Optional<String> reason;
        try {
            GroupConfig next = GroupConfig.load(file);
            reason = next.succession()
                    .map(proof -> proof.reasonAgainst(trusted))
                    .orElse(Optional.of("it is not the successor of any group"));
            if (reason.isEmpty()) {
                Succession proof = next.succession().orElseThrow();
                out().print("VALID: group " + next.genesis().groupId().abbreviated() + " succeeds group "
                        + trusted.genesis().groupId().abbreviated() + ".\nIt continues after batch " + proof.sequence()
                        + ", with the consent of " + proof.authority() + ".\n");
                String unsigned = next.genesis().charter().parties().isEmpty() ? "addresses and settings" : "addresses";
                out().print("Its " + unsigned + " are not signed, so confirm them with the replicas' operators: "
                        + next.addresses() + "\n");
            }
        } catch (GroupStartException e) {
            reason = Optional.of(String.valueOf(e.getMessage()));
        }
        reason.ifPresent(why -> out().print("REFUSED: " + SafeText.line(why) + ".\nKeep your own group.yaml.\n"));
        return reason.isEmpty() ? ExitCode.OK : ExitCode.FOUND_WRONG;
    }

    /** Reads a receipt or a proof, and one byte more than the largest has. A pipe reports no size. */
    public static ByteString read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return ByteString.readFrom(ByteStreams.limit(in, ProofFile.BYTES_MAX + 1L));
        } catch (IOException e) {
            throw new UsageException("cannot read " + SafeText.of(file.toString()));
        }
    }

    private Decoded<Proven> check(GroupConfig config) {
        if (file.toFile().length() > ProofFile.BYTES_MAX) {
            return Decoded.invalid("it has more than " + ProofFile.BYTES_MAX + " bytes, which no receipt or proof has");
        }
        Decoded<Proven> checked = ProofFile.verify(read(file), config.chain());
        Proven proven = checked.toOptional().orElse(null);
        if ((proven instanceof Proven.NeedsRetiredKeys unproven ? unproven.claim() : proven)
                        instanceof Proven.Answered call
                && config.historyId()
                        .filter(only -> !only.equals(call.historyId()))
                        .isPresent()) {
            return Decoded.invalid("it belongs to the history " + call.historyId() + ", and group.yaml accepts only "
                    + config.historyId().orElseThrow());
        }
        return checked;
    }
}
