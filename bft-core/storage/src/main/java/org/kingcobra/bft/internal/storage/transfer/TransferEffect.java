package org.kingcobra.bft.internal.storage.transfer;

import org.kingcobra.bft.internal.message.Certificate;

/**
 * An output of {@link StateTransfer}, such as a message to send. The protocol does no I/O itself, so its caller
 * performs these actions.
 */
public sealed interface TransferEffect {
    /** Sends a message to one other replica. It may get lost. */
    record Send(int to, TransferMessage message) implements TransferEffect {}

    /** Sends a certificate to all, because at most f announced it. Its signers can then serve the state. */
    record Show(Certificate checkpoint) implements TransferEffect {}

    /** Replaces the replica's state with a checkpoint's, of which every chunk is verified. */
    record Install(Snapshot state) implements TransferEffect {}

    /** Q replicas were asked, and none has a checkpoint that would help. */
    record NothingNewer() implements TransferEffect {}

    /** A donor has sent data that contradicts the certificate. It is faulty, but this replica cannot prove that. */
    record Suspect(int donor, String why) implements TransferEffect {}

    /** Warns the operator that pages on this replica's disk are damaged or gone. */
    record ReportDamage(String what) implements TransferEffect {}
}
