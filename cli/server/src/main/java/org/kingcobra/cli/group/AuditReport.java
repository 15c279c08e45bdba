package org.kingcobra.cli.group;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.common.base.Joiner;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.verify.ForkAudit;
import org.kingcobra.bft.verify.ForkAudit.AuditedFolder;
import org.kingcobra.bft.verify.ForkAudit.Branch;
import org.kingcobra.bft.verify.ForkAudit.FaultyVoter;
import org.kingcobra.bft.verify.ForkAudit.Fork;

/**
 * An audit in plain words, or as JSON.
 *
 * @param proofs the file that was written against each key
 */
record AuditReport(ForkAudit audit, Map<ClientId, Path> proofs) {
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add("Audit of group " + audit.chain().groupId().abbreviated());
        for (AuditedFolder folder : audit.folders()) {
            lines.add("  " + folder.path() + ": "
                    + (folder.lastBatch() == 0
                            ? "no decisions"
                            : "batches " + folder.firstBatch() + " to " + folder.lastBatch()));
            folder.problems().forEach(problem -> lines.add("    " + problem));
        }
        lines.addAll(audit.warnings());
        lines.add("");
        if (audit.forks().isEmpty()) {
            lines.add(
                    audit.comparedBatches() == 0
                            ? "Nothing was compared, because no two folders hold the same batch. Name the folders of several replicas."
                            : "No fork is proven in the " + audit.comparedBatches()
                                    + " batches that at least two folders hold.");
        }
        audit.forks().forEach(fork -> lines.addAll(describe(fork)));
        lines.add("");
        audit.faulty().forEach(faulty -> lines.addAll(describe(faulty)));
        lines.addAll(advice());
        return lines;
    }

    private static List<String> describe(Fork fork) {
        List<String> lines = new ArrayList<>();
        lines.add("The history " + fork.history().abbreviated() + " has FORKED. These folders first show it at batch "
                + fork.sequence() + ", for which quorums have decided different contents:");
        for (Branch branch : fork.branches()) {
            lines.add("  digest " + branch.batch().abbreviated() + " in regency " + branch.regency() + ", "
                    + (branch.folders().isEmpty()
                            ? "known from a leader change only"
                            : "held by " + Joiner.on(", ").join(branch.folders())));
        }
        lines.add("That takes at least " + fork.faultyAtLeast() + " faulty replicas.");
        return lines;
    }

    private List<String> describe(FaultyVoter faulty) {
        String action = faulty.fault().kind() == ReplicaFault.Kind.HID_A_LOCK
                ? "it accepted batch " + faulty.sequence() + " in regency " + faulty.regency()
                        + ", and denied that in a later leader change."
                : "it signed two different votes for batch " + faulty.sequence() + " in regency " + faulty.regency()
                        + ".";
        String line = "Replica " + faulty.fault().replica() + " (key "
                + faulty.key().abbreviated() + ") is proven FAULTY: " + action;
        return proofs.containsKey(faulty.key()) ? List.of(line, "  proof: " + proofs.get(faulty.key())) : List.of(line);
    }

    private List<String> advice() {
        List<String> lines = new ArrayList<>();
        if (audit.faulty().isEmpty()) {
            lines.add("No replica is proven faulty.");
        } else {
            lines.add("A replica signs such votes if its code or key is compromised, or if it was started from "
                    + "an old copy of its folder.");
            lines.add(
                    proofs.isEmpty()
                            ? "Add --out DIR to get proofs that anybody can check."
                            : "Anybody can check a proof with 'kingcobra verify FILE --config group.yaml'.");
        }
        if (audit.forks().stream().anyMatch(fork -> audit.faulty().size() < fork.faultyAtLeast())) {
            lines.add("More replicas are faulty than these folders prove. Add the folders of the other replicas.");
        }
        if (!audit.forks().isEmpty()) {
            lines.add("Clients may have received answers from each branch. Stop the group, choose a branch, and "
                    + "run 'kingcobra recover' on one of its folders.");
        }
        return lines;
    }

    void printJson(PrintWriter out) throws IOException {
        try (JsonGenerator json = new JsonFactory().createGenerator(out)) {
            json.disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET).setHighestNonEscapedChar('~');
            json.writeStartObject();
            json.writeStringField("group", audit.chain().groupId().toString());
            json.writeNumberField("comparedBatches", audit.comparedBatches());
            json.writeArrayFieldStart("folders");
            for (AuditedFolder folder : audit.folders()) {
                json.writeStartObject();
                json.writeStringField("path", folder.path().toString());
                json.writeNumberField("firstBatch", folder.firstBatch());
                json.writeNumberField("lastBatch", folder.lastBatch());
                writeTexts(json, "problems", folder.problems());
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeArrayFieldStart("forks");
            for (Fork fork : audit.forks()) {
                write(json, fork);
            }
            json.writeEndArray();
            json.writeArrayFieldStart("faulty");
            for (FaultyVoter faulty : audit.faulty()) {
                write(json, faulty);
            }
            json.writeEndArray();
            writeTexts(json, "warnings", audit.warnings());
            json.writeEndObject();
        }
        out.print("\n");
    }

    private static void write(JsonGenerator json, Fork fork) throws IOException {
        json.writeStartObject();
        json.writeStringField("history", fork.history().toString());
        json.writeNumberField("sequence", fork.sequence());
        json.writeNumberField("faultyAtLeast", fork.faultyAtLeast());
        json.writeArrayFieldStart("branches");
        for (Branch branch : fork.branches()) {
            json.writeStartObject();
            json.writeStringField("batch", branch.batch().toString());
            json.writeNumberField("regency", branch.regency());
            writeTexts(json, "folders", branch.folders());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeEndObject();
    }

    private void write(JsonGenerator json, FaultyVoter faulty) throws IOException {
        json.writeStartObject();
        json.writeNumberField("replica", faulty.fault().replica());
        json.writeStringField("key", HexFormat.of().formatHex(faulty.key().key().toByteArray()));
        json.writeStringField("kind", faulty.fault().kind().name());
        json.writeNumberField("sequence", faulty.sequence());
        json.writeNumberField("regency", faulty.regency());
        if (proofs.containsKey(faulty.key())) {
            json.writeStringField("proof", String.valueOf(proofs.get(faulty.key())));
        }
        json.writeEndObject();
    }

    private static void writeTexts(JsonGenerator json, String field, List<?> values) throws IOException {
        json.writeArrayFieldStart(field);
        for (Object value : values) {
            json.writeString(value.toString());
        }
        json.writeEndArray();
    }
}
