package org.kingcobra.bft.internal.runtime.embedded;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.schema.Lazy;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.SignatureCheck;

/**
 * The signature check of all replicas of one embedded group. They share a heap, so none of them is safe from a fault of another,
 * and they lose nothing by sharing a verdict. The first replica that asks verifies, and the others wait for it. Replicas on the
 * network never share, even within one JVM.
 */
final class SharedSignatureCheck implements SignatureCheck {
    /** About 2 MB. A replica that lags by more signatures verifies them itself. */
    static final int KEPT_MAX = 1 << 13;

    private final SignatureCheck signatures;

    /** Oldest first. The key is a digest, because a signature may be a view of a large envelope. */
    private final SequencedMap<Digest, Supplier<Boolean>> verdicts = new LinkedHashMap<>();

    SharedSignatureCheck(SignatureCheck signatures) {
        this.signatures = signatures;
    }

    @Override
    public boolean verify(ClientId signer, ByteString message, ByteString signature) {
        Digest question = Digest.hasher()
                .add(signer.key())
                .addSized(message)
                .add(signature)
                .digest();
        Supplier<Boolean> verdict;
        synchronized (verdicts) {
            verdict = verdicts.computeIfAbsent(
                    question, _ -> Lazy.of(() -> signatures.verify(signer, message, signature)));
            if (verdicts.size() > KEPT_MAX) {
                verdicts.pollFirstEntry();
            }
        }
        return verdict.get();
    }
}
