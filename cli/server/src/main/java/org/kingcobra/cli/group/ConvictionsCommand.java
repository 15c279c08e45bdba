package org.kingcobra.cli.group;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.JsonObject;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.cli.OutputFile;
import org.kingcobra.cli.Subcommand;
import org.kingcobra.cli.UsageException;
import org.kingcobra.console.Assessment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "convictions",
        description = "Lists the replicas that the group has proven to be faulty. A replica is convicted when its own"
                + " signature proves a fault, such as a false answer. Each entry shows the offense, the time and"
                + " the evidence.")
public final class ConvictionsCommand extends Subcommand {
    @Mixin
    private GroupFileOptions group;

    @Mixin
    private ReaderOptions reader;

    @Option(names = "--json", description = "print one JSON object, with the evidence in Base64")
    private boolean isJson;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "how long to wait for the group, in seconds (default: 60)")
    private int timeoutSeconds = 60;

    @Option(
            names = "--proofs",
            paramLabel = "FOLDER",
            description = "write conviction-N.cbor to this folder for each conviction, for 'kingcobra verify'")
    private Optional<Path> proofs = Optional.empty();

    @Override
    public Integer call() {
        UsageException.checkRange("--timeout", timeoutSeconds, 1, 86_400, " seconds");
        GroupConfig config = group.load();
        try (Client client =
                ReaderOptions.connect(config, reader.identity(config), Duration.ofSeconds(timeoutSeconds))) {
            FaultRecord record = client.faultRecord();
            Map<Conviction, ByteString> evidence = new LinkedHashMap<>();
            record.convictions().forEach(each -> evidence.put(each, client.evidenceOf(each)));
            if (proofs.isPresent()) {
                writeProofs(proofs.get(), client, record, new GroupAuthority(client).chain(config.chain()));
            }
            out().print(isJson ? JsonOutput.of(json(record, evidence)) + "\n" : text(record, evidence));
            return record.convictedVoters().isEmpty() ? ExitCode.OK : ExitCode.FOUND_WRONG;
        }
    }

    private void writeProofs(Path folder, Client client, FaultRecord record, ConfigurationChain chain) {
        try {
            Files.createDirectories(folder);
        } catch (IOException e) {
            throw new UsageException("cannot write to the folder " + SafeText.of(folder.toString()));
        }
        for (Conviction conviction : record.convictions()) {
            Path file = folder.resolve("conviction-" + conviction.number() + ProofFile.EXTENSION);
            OutputFile.write(file, ProofFile.fetch(client, conviction, chain).toByteArray());
            warn("wrote " + file);
        }
    }

    private static String text(FaultRecord record, Map<Conviction, ByteString> evidence) {
        StringBuilder text = new StringBuilder(evidence.isEmpty() ? "No replica has been convicted.\n" : "");
        evidence.forEach((conviction, bytes) -> text.append(String.join(
                "\n",
                "conviction " + conviction.number() + ": " + summary(record, conviction),
                "  key       " + conviction.key().toHex(),
                "  when      " + conviction.time() + ", in batch " + conviction.sequence(),
                "  accuser   " + accuser(record, conviction.accuser()),
                "  evidence  " + ground(conviction) + "; " + bytes.size() + " bytes, SHA-256 "
                        + Digest.of(bytes).abbreviated(),
                "")));
        record.advice().ifPresent(advice -> text.append(advice).append('\n'));
        return text.toString();
    }

    /** One line: the replica, its offense and the consequence. */
    private static String summary(FaultRecord record, Conviction conviction) {
        return SafeText.line(record.accused(conviction).name() + " " + conviction.describeOffense() + "; "
                + conviction
                        .lift()
                        .map(lift -> "lifted at " + lift.time() + ": " + lift.reason())
                        .orElse(Assessment.consequence(record, conviction)));
    }

    private static String accuser(FaultRecord record, ClientId key) {
        return record.replicas().stream()
                        .filter(each -> each.key().equals(key))
                        .findFirst()
                        .map(each -> "replica " + each.id() + ", ")
                        .orElse("")
                + "key " + key.abbreviated();
    }

    private static String ground(Conviction conviction) {
        return switch (conviction.offense()) {
            case CONTRADICTS_ITS_BATCH -> "its signed reply, which the group's own history refutes";
            case SIGNED_NONSENSE -> "its signed reply";
            case PROPOSED_A_FORGERY -> "its signed proposal";
            default -> "two of its signed messages, which contradict each other";
        };
    }

    private static JsonObject json(FaultRecord record, Map<Conviction, ByteString> evidence) {
        return JsonObject.document("kingcobra.convictions", 1)
                .withEach("replicas", record.replicas(), ConvictionsCommand::replicaJson)
                .withEach(
                        "convictions",
                        record.convictions(),
                        each -> json(record, each).with("evidence", requireNonNull(evidence.get(each))))
                .with("replacementsLeft", record.replacementsLeft())
                .with("advice", record.advice());
    }

    private static JsonObject replicaJson(FaultRecord.Entry replica) {
        return new JsonObject()
                .with("id", replica.id())
                .with("key", replica.key())
                .with("party", replica.party())
                .with("role", replica.role().name().toLowerCase(Locale.ROOT))
                .with("convicted", replica.isConvicted())
                .with("skipped", replica.isSkipped())
                .with("presentIntervals", replica.availability().present())
                .with("intervals", replica.availability().intervals());
    }

    private static JsonObject json(FaultRecord record, Conviction conviction) {
        Optional<JsonObject> lifted = conviction
                .lift()
                .map(lift -> new JsonObject()
                        .with("batch", lift.sequence())
                        .with("time", lift.time())
                        .with("reason", lift.reason()));
        return new JsonObject()
                .with("number", conviction.number())
                .with("replica", conviction.replica())
                .with("key", conviction.key())
                .with("party", conviction.party())
                .with("retired", record.accused(conviction).isRetired())
                .with("offense", conviction.offense().name())
                .with("offenseBatch", conviction.offenseSequence())
                .with("accuser", conviction.accuser())
                .with("batch", conviction.sequence())
                .with("time", conviction.time())
                .with("replacedBy", conviction.replacedBy())
                .with("lift", lifted);
    }
}
