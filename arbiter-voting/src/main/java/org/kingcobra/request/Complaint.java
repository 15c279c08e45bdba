package org.kingcobra.request;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.model.ClientId;

/** The command that reports a problem. It names the accused and perhaps a request, and carries evidence. */
public record Complaint(ClientId accused, Optional<RequestId> request, List<ByteString> evidence)
        implements Command<ReportId> {
    public Complaint {
        evidence = List.copyOf(evidence);
        checkArgument(
                evidence.size() <= MarketLimits.EVIDENCE_PIECES,
                "expected at most %s pieces of evidence, got %s",
                MarketLimits.EVIDENCE_PIECES,
                evidence.size());
        long bytes = evidence.stream().mapToLong(ByteString::size).sum();
        checkArgument(
                bytes <= MarketLimits.EVIDENCE_BYTES,
                "expected evidence of at most %s bytes, got %s",
                MarketLimits.EVIDENCE_BYTES,
                bytes);
    }
}
