package org.kingcobra.arbiter;

import java.util.List;
import org.kingcobra.bft.EvidenceClass;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * A case that is not decided.
 *
 * @param deadlineMicros agreed time at which the stage ends; {@link #CLOCK_UNKNOWN} while there is no agreed time
 * @param digest of the file as it was closed for evidence; {@link Digest#ZERO} before
 * @param panel in order of being drawn; empty before
 * @param later what services found after the file was closed: for another case, if this one convicts nobody
 */
public record OpenCase(
        CaseFile file, CaseStage stage, long deadlineMicros, Digest digest, List<ClientId> panel, List<Exhibit> later) {
    public static final long CLOCK_UNKNOWN = 0;

    public OpenCase {
        panel = List.copyOf(panel);
        later = List.copyOf(later);
    }

    /** A case that gathers evidence. */
    static OpenCase begin(CaseFile file) {
        return new OpenCase(file, CaseStage.GATHERING, CLOCK_UNKNOWN, Digest.ZERO, List.of(), List.of());
    }

    public CaseId id() {
        return file.id();
    }

    boolean isStatistical() {
        return file.charge().evidenceClass() == EvidenceClass.STATISTICAL;
    }

    boolean isStatisticsInSession() {
        return isStatistical() && stage != CaseStage.GATHERING;
    }

    OpenCase with(CaseFile newFile) {
        return new OpenCase(newFile, stage, deadlineMicros, digest, panel, later);
    }

    OpenCase withLater(List<Exhibit> found) {
        return new OpenCase(file, stage, deadlineMicros, digest, panel, found);
    }

    OpenCase at(CaseStage newStage, long newDeadlineMicros) {
        return new OpenCase(file, newStage, newDeadlineMicros, digest, panel, later);
    }

    OpenCase closedForEvidence(CaseFile closed, Digest ofFile) {
        return new OpenCase(closed, stage, deadlineMicros, ofFile, panel, later);
    }

    OpenCase judgedBy(List<ClientId> drawn) {
        return new OpenCase(file, stage, deadlineMicros, digest, drawn, later);
    }
}
