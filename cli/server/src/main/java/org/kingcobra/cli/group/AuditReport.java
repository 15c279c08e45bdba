package org.kingcobra.cli.group;

import com.google.common.base.Joiner;
import com.google.common.collect.Lists;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.membership.ReplicaKey;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.bft.verify.ForkAudit;
import org.kingcobra.bft.verify.ForkAudit.AuditedFolder;
import org.kingcobra.bft.verify.ForkAudit.Branch;
import org.kingcobra.bft.verify.ForkAudit.FaultyVoter;
import org.kingcobra.bft.verify.ForkAudit.Fork;
import org.kingcobra.cli.JsonOutput;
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

    private record Json(
            String schema,
            int version,
            Digest group,
            long comparedBatches,
            List<FolderJson> folders,
            List<ForkJson> forks,
            List<FaultyJson> faulty,
            List<String> warnings) {}

    private record FolderJson(Path path, long firstBatch, long lastBatch, List<String> problems) {}

    private record ForkJson(Digest history, long sequence, int faultyAtLeast, List<BranchJson> branches) {}

    private record BranchJson(Digest batch, long regency, List<Path> folders) {}

    private record FaultyJson(
            int replica,
            ClientId key,
            String party,
            boolean knownRetired,
            String kind,
            long sequence,
            long regency,
            @Nullable Path proof) {}

    void printJson(PrintWriter out) {
        Json json = new Json(
                "kingcobra.find-fork",
                1,
                audit.chain().groupId(),
                audit.comparedBatches(),
                Lists.transform(
                        audit.folders(),
                        each -> new FolderJson(each.path(), each.firstBatch(), each.lastBatch(), each.problems())),
                Lists.transform(audit.forks(), AuditReport::forkJson),
                Lists.transform(audit.faulty(), this::faultyJson),
                audit.warnings());
        out.print(JsonOutput.of(json) + "\n");
    }

    private static ForkJson forkJson(Fork fork) {
        return new ForkJson(
                fork.historyId(),
                fork.sequence(),
                fork.faultyAtLeast(),
                Lists.transform(fork.branches(), each -> new BranchJson(each.batch(), each.regency(), each.folders())));
    }

    private FaultyJson faultyJson(FaultyVoter faulty) {
        return new FaultyJson(
                faulty.fault().replica(),
                faulty.key(),
                faulty.fault().accused().party(),
                faulty.fault().accused().isRetired(),
                faulty.fault().kind().name(),
                faulty.sequence(),
                faulty.regency(),
                proofs.get(faulty.key()));
    }
}
