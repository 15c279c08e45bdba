package org.kingcobra.bft.verify;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.SignatureCheck;
import org.kingcobra.bft.status.ReplicaFault;

/**
 * The result of auditing replicas' folders for a fork, which takes more than f faulty replicas
 * (docs/how-to/handle-an-incident.md).
 *
 * <pre>{@code
 * ForkAudit audit = ForkAudit.of(folders, config.chain());
 * for (ForkAudit.FaultyVoter faulty : audit.faulty()) {
 *     ByteString proof = ProofFile.of(faulty.fault(), audit.chain()).encode();
 * }
 * }</pre>
 *
 * <p>With at most 2f faulty replicas and the folders of all others, it names at least f+1 for each fork that the
 * folders still hold. It blames signed votes only, so no forged or damaged folder can make it name a replica.
 *
 * @param chain the configurations against which it has verified
 * @param comparedBatches the number of batches for which at least two folders hold a decision. It can say nothing about
 *     others
 * @param forks the first fork of each history; empty if the folders show none
 * @param faulty each key once, by ascending replica id
 * @param warnings further limits of the result, in whole sentences
 */
public record ForkAudit(
        ConfigurationChain chain,
        List<AuditedFolder> folders,
        long comparedBatches,
        List<Fork> forks,
        List<FaultyVoter> faulty,
        List<String> warnings) {
    public ForkAudit {
        folders = List.copyOf(folders);
        forks = List.copyOf(forks);
        faulty = List.copyOf(faulty);
        warnings = List.copyOf(warnings);
    }

    /**
     * The claimed contents of one folder. They are not verified.
     *
     * @param firstBatch its first decision; 0 if it holds none
     * @param lastBatch its last decision; 0 if it holds none
     * @param problems its first few damaged files and forgeries, each as a sentence without a full stop
     */
    public record AuditedFolder(Path path, long firstBatch, long lastBatch, List<String> problems) {
        public AuditedFolder {
            problems = List.copyOf(problems);
        }
    }

    /**
     * The first sequence at which the folders hold different batches, each decided by a quorum.
     *
     * @param faultyAtLeast f+1, the number of faulty replicas that a fork takes
     */
    public record Fork(Digest historyId, long sequence, List<Branch> branches, int faultyAtLeast) {
        public Fork {
            branches = List.copyOf(branches);
        }
    }

    /**
     * One of the batches of a fork.
     *
     * @param regency in which it was decided
     * @param folders those whose replica has delivered it. A replica that was led to another branch may be on several
     */
    public record Branch(Digest batch, long regency, List<Path> folders) {
        public Branch {
            folders = List.copyOf(folders);
        }
    }

    /**
     * A key that has signed a vote that no correct replica signs.
     *
     * @param sequence the batch that it voted on
     * @param regency the regency of that vote
     * @param fault of the kind {@code VOTED_TWICE} or {@code HID_A_LOCK}, with the key's party and retirement, and the evidence
     */
    public record FaultyVoter(ClientId key, long sequence, long regency, ReplicaFault fault) {}

    /**
     * As {@link #of(List, ConfigurationChain)}, for the group that the folders name.
     *
     * @throws IOException also if they name no group, or several
     */
    public static ForkAudit of(List<Path> folders) throws IOException {
        return new FolderAudit(folders, Optional.empty(), Ed25519.fastest()).run();
    }

    /**
     * Audits folders. It takes no lock and changes no file, so the replicas may be running.
     *
     * @param folders each is a replica's folder, or holds several
     * @param trusted the group's chain from another source, such as {@code GroupConfig.chain()}. The folders may extend it
     * @throws IOException if a path is no folder that can be listed
     */
    public static ForkAudit of(List<Path> folders, ConfigurationChain trusted) throws IOException {
        return of(folders, trusted, Ed25519.fastest());
    }

    /**
     * As {@link #of(List, ConfigurationChain)}, with another check of signatures.
     *
     * @throws IOException if a path is no folder that can be listed
     */
    public static ForkAudit of(List<Path> folders, ConfigurationChain trusted, SignatureCheck signatures)
            throws IOException {
        return new FolderAudit(folders, Optional.of(trusted), signatures).run();
    }
}
