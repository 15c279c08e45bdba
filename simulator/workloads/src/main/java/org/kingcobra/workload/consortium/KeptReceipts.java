package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.TRUE_RECORDS;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.verify.ProofFile;
import org.kingcobra.bft.verify.Proven;

/** The receipts of one group. Each must verify as long as more than f of its signers vote, and no longer. */
final class KeptReceipts {
    private record Kept(ByteString file, List<ClientId> signers, int f) {}

    private final List<Kept> receipts = new ArrayList<>();

    void keep(ByteString file, Proven.Signers signers) {
        receipts.add(
                new Kept(file, signers.keys(), signers.configuration().size().f()));
    }

    void check(ConfigurationChain chain) {
        Configuration now = chain.newest();
        for (Kept receipt : receipts) {
            long voting = receipt.signers().stream()
                    .map(now::replicaIdOf)
                    .filter(now::votes)
                    .count();
            Proven proven = ProofFile.verify(receipt.file(), chain).toOptional().orElse(null);
            InvariantViolationException.unless(
                    voting > Math.max(receipt.f(), now.size().f())
                            ? proven instanceof Proven.Answered answered
                                    && answered.signers().faultsWithstood() == voting - 1
                            : proven instanceof Proven.NeedsRetiredKeys,
                    TRUE_RECORDS,
                    "a receipt with %s signers that still vote proves %s",
                    voting,
                    String.valueOf(proven));
        }
    }
}
