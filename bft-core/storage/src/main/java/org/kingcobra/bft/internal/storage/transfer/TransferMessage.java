package org.kingcobra.bft.internal.storage.transfer;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.internal.message.Certificate;

/** A message of state transfer. The receiver verifies all content against a certificate. */
public sealed interface TransferMessage {
    /** Requests the receiver's newest stable checkpoint. */
    record AskCheckpoint() implements TransferMessage {}

    /** The sender's newest stable checkpoint; none for the genesis. */
    record NewestCheckpoint(Optional<Certificate> certificate) implements TransferMessage {}

    /** Requests the manifest of a checkpoint's state. */
    record AskManifest(long sequence) implements TransferMessage {}

    /** The manifest of a checkpoint's state. */
    record FoundManifest(long sequence, Manifest manifest) implements TransferMessage {}

    /** Requests one chunk of a checkpoint's state. */
    record AskChunk(long sequence, int index) implements TransferMessage {}

    /** One chunk of a checkpoint's state. */
    record FoundChunk(long sequence, int index, ByteString bytes) implements TransferMessage {}

    /** The sender does not hold the requested checkpoint's state. */
    record Gone(long sequence) implements TransferMessage {}

    /** Asks for the links after the newest configuration that the sender knows. */
    record AskLinks(long known) implements TransferMessage {}

    /** One page of the configuration chain. The receiver verifies its signatures. */
    record FoundLinks(ByteString page) implements TransferMessage {}

    /** The sender's vote for a circuit breaker, or a ruling that holds. The receiver verifies its signatures. */
    record SignedRuling(ByteString bytes) implements TransferMessage {}

    /**
     * Answers a vote for a circuit breaker: the sender has executed that batch. It counts only with equal claims of others.
     *
     * @param breakers how many have opened with the batch
     * @param isCheckpointed whether a stable checkpoint covers the batch. The sender may then not know that number
     */
    record BatchFinished(long sequence, int breakers, boolean isCheckpointed) implements TransferMessage {}
}
