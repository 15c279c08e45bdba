package org.kingcobra.bft.internal.node.replica;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.Optional;
import org.kingcobra.bft.internal.util.wire.BootRecord;
import org.kingcobra.bft.internal.util.wire.BootRecord.Verdict;
import org.kingcobra.bft.model.Digest;

/**
 * Creates and reads the boot record, which is the state that {@link Startup} keeps in a replica's folder between
 * starts.
 */
public final class BootRecords {
    /**
     * The contents of a folder of this replica.
     *
     * @param record empty if the folder has none, or a damaged one
     * @param wasUsed whether it has a damaged record, a log, or files that were quarantined
     * @param loggedHistoryId the history that its log names. It is needed only if the record names none
     */
    public record Folder(Optional<BootRecord> record, boolean wasUsed, Optional<Digest> loggedHistoryId) {}

    private BootRecords() {}

    /**
     * The record to store and to start with. Only an unused folder of a voter of the genesis may be a first boot. A
     * recovered folder has no record yet, and a damaged record has lost the history, so the log names it there.
     *
     * @param nonce 32 random bytes, for the token of a new record
     */
    public static BootRecord atStart(Startup.Settings self, Folder folder, ByteString nonce) {
        BootRecord.Builder record = folder.record().map(BootRecord::toBuilder).orElseGet(() -> {
            boolean mayBeFirst = !folder.wasUsed()
                    && self.isInGenesis(self.replicaId(), self.identity().id());
            return BootRecord.newBuilder()
                    .setVerdict(mayBeFirst ? Verdict.PENDING : Verdict.LATER)
                    .setToken(BootToken.sign(nonce, self.genesis(), self.identity()))
                    .addAllWitnessed(Collections.nCopies(self.genesis().size().n(), ByteString.EMPTY));
        });
        if (record.getHistory().isEmpty()) {
            folder.loggedHistoryId().ifPresent(historyId -> record.setHistory(historyId.bytes()));
        }
        boolean isOpen = record.getHistory().isEmpty() && self.hasSigned(record.getToken());
        if (record.getVerdict() == Verdict.PENDING && !isOpen) {
            record.setVerdict(Verdict.LATER);
        }
        return record.build();
    }

    /** The reason why the replica must not start from this record; empty if it may. */
    public static Optional<String> refusal(Startup.Settings self, BootRecord record) {
        return historyId(record)
                .flatMap(held -> self.namedHistoryId()
                        .filter(named -> !named.equals(held))
                        .map(named -> "it holds history " + held + ", but group.yaml specifies " + named
                                + ". The folder was not changed: use the correct folder, or move this one away"));
    }

    /** The history that the folder belongs to; empty until the replica has bootstrapped or joined one. */
    public static Optional<Digest> historyId(BootRecord record) {
        return record.getHistory().isEmpty() ? Optional.empty() : Optional.of(new Digest(record.getHistory()));
    }

    /** How that history began, if the replica has seen the proof. */
    public static Optional<BootstrapProof> proof(BootRecord record) {
        return record.hasBootstrap() ? BootstrapProof.decode(record.getBootstrap()) : Optional.empty();
    }
}
