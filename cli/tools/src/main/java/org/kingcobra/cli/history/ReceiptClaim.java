package org.kingcobra.cli.history;

import com.google.common.io.ByteStreams;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.internal.execution.BatchEntry;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.history.HistoryReplay;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.bft.verify.Proven;

/**
 * What a receipt says about one batch. Its keys may be retired, or those of a predecessor, so only a replay can confirm it.
 *
 * @param entry covers the group, the batch, the request, the time and the reply
 */
record ReceiptClaim(Proven.Answered call, BatchEntry entry) {
    /** Invalid unless the file is a well-formed receipt, which keys of the group or of a predecessor have signed. */
    static Decoded<ReceiptClaim> read(Path path, GroupConfig trusted) throws IOException {
        ByteString bytes;
        try (InputStream in = Files.newInputStream(path)) {
            bytes = ByteString.readFrom(ByteStreams.limit(in, ProofFile.BYTES_MAX + 1L));
        }
        Optional<ProofFile> file = ProofFile.decode(bytes).toOptional();
        GroupConfig group = HistoryReplay.lineage(trusted).stream()
                .filter(each -> file.map(ProofFile::group)
                        .equals(Optional.of(each.genesis().groupId())))
                .findFirst()
                .orElse(trusted);
        return ProofFile.verify(bytes, group.chain())
                .match(
                        proven -> (proven instanceof Proven.NeedsRetiredKeys unproven ? unproven.claim() : proven)
                                        instanceof Proven.Answered call
                                ? Decoded.valid(new ReceiptClaim(
                                        call,
                                        BatchEntry.decode(
                                                file.orElseThrow().parts().get(1))))
                                : Decoded.invalid("it is a proof against a replica, which kingcobra verify checks"),
                        Decoded::invalid);
    }

    /** The request's digest covers its group, so an equal answer cannot be that of another group. */
    boolean isIn(Execution batch) {
        return batch.sequence() == entry.sequence()
                && batch.leaves().stream()
                        .anyMatch(leaf -> leaf.request().equals(entry.request())
                                && leaf.agreedTimeMicros() == entry.agreedTimeMicros()
                                && leaf.leaf().equals(entry.leaf()));
    }

    boolean isAbout(AuditedCall other) {
        return other.batch() == entry.sequence() && other.signed().operation().equals(call.operation());
    }
}
