package org.kingcobra.bft.internal.transfer;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.model.Digest;

/** What replicas say to each other about states. Nothing of it is believed that a certificate does not prove. */
public sealed interface TransferMessage {
    /** Which is your newest stable checkpoint? */
    record AskCheckpoint() implements TransferMessage {}

    /** The sender's newest stable checkpoint; none for the genesis. */
    record NewestCheckpoint(Optional<Certificate> certificate) implements TransferMessage {}

    /** What does the state of this checkpoint consist of? */
    record AskManifest(long sequence) implements TransferMessage {}

    /** What it consists of. */
    record FoundManifest(long sequence, Manifest manifest) implements TransferMessage {}

    /** Asks for one chunk of it. */
    record AskChunk(long sequence, int index) implements TransferMessage {}

    /** One chunk of it. */
    record FoundChunk(long sequence, int index, ByteString bytes) implements TransferMessage {}

    /** The sender has not, or no more, the state of this checkpoint, of which it was asked for something. */
    record Gone(long sequence) implements TransferMessage {}

    /** Asks for the archive file with this Merkle root. A replica that lacks it does not reply. */
    record AskFile(Digest root) implements TransferMessage {}

    /** A whole archive file. */
    record FoundFile(Digest root, ByteString bytes) implements TransferMessage {}

    /** Asks for the links after the newest configuration that the sender knows. */
    record AskLinks(long known) implements TransferMessage {}

    /** One page of the chain of configurations. It proves itself. */
    record FoundLinks(ByteString page) implements TransferMessage {}
}
