package org.kingcobra.cli.group;

import com.google.common.base.Joiner;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.membership.ReplicaKey;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.bft.verify.ForkAudit;
import org.kingcobra.bft.verify.ForkAudit.AuditedFolder;
import org.kingcobra.bft.verify.ForkAudit.Branch;
import org.kingcobra.bft.verify.ForkAudit.FaultyVoter;
import org.kingcobra.bft.verify.ForkAudit.Fork;
import org.kingcobra.cli.JsonObject;
import org.kingcobra.cli.RetiredKeyCaveat;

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
                            ? "Nothing was compared, because no two folders hold the same batch. Specify"
                                    + " the folders of several replicas."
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
        lines.add("The history " + fork.historyId().abbreviated() + " has FORKED. These folders first show it at batch "
                + fork.sequence() + ", for which quorums have decided different contents:");
        for (Branch branch : fork.branches()) {
            lines.add("  digest " + branch.batch().abbreviated() + " in regency " + branch.regency() + ", "
                    + (branch.folders().isEmpty()
                            ? "known from a leader change only"
                            : "held by " + Joiner.on(", ").join(branch.folders())));
        }
        lines.add("A fork requires at least " + fork.faultyAtLeast() + " faulty replicas.");
        return lines;
    }

    private List<String> describe(FaultyVoter faulty) {
        String action = faulty.fault().kind() == ReplicaFault.Kind.HID_A_LOCK
                ? "it accepted batch " + faulty.sequence() + " in regency " + faulty.regency()
                        + ", and denied that in a later leader change."
                : "it signed two different votes for batch " + faulty.sequence() + " in regency " + faulty.regency()
                        + ".";
        ReplicaKey accused = faulty.fault().accused();
        String line = RetiredKeyCaveat.subject(accused) + " (key "
                + faulty.key().abbreviated() + ") is proven FAULTY: " + action;
        String retirement = "  " + RetiredKeyCaveat.of(accused);
        return proofs.containsKey(faulty.key())
                ? List.of(line, "  proof: " + proofs.get(faulty.key()), retirement)
                : List.of(line, retirement);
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

    JsonObject json() {
        return JsonObject.document("kingcobra.find-fork", 1)
                .with("group", audit.chain().groupId())
                .with("comparedBatches", audit.comparedBatches())
                .withEach("folders", audit.folders(), AuditReport::folderJson)
                .withEach("forks", audit.forks(), AuditReport::forkJson)
                .withEach("faulty", audit.faulty(), this::faultyJson)
                .with("warnings", audit.warnings());
    }

    private static JsonObject folderJson(AuditedFolder folder) {
        return new JsonObject()
                .with("path", folder.path())
                .with("firstBatch", folder.firstBatch())
                .with("lastBatch", folder.lastBatch())
                .with("problems", folder.problems());
    }

    private static JsonObject forkJson(Fork fork) {
        return new JsonObject()
                .with("history", fork.historyId())
                .with("sequence", fork.sequence())
                .with("faultyAtLeast", fork.faultyAtLeast())
                .withEach(
                        "branches",
                        fork.branches(),
                        each -> new JsonObject()
                                .with("batch", each.batch())
                                .with("regency", each.regency())
                                .with("folders", each.folders()));
    }

    private JsonObject faultyJson(FaultyVoter faulty) {
        return RetiredKeyCaveat.json(faulty.fault().accused())
                .with("kind", faulty.fault().kind().name())
                .with("sequence", faulty.sequence())
                .with("regency", faulty.regency())
                .withPresent("proof", Optional.ofNullable(proofs.get(faulty.key())));
    }
}
