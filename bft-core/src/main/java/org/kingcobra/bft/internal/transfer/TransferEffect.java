package org.kingcobra.bft.internal.transfer;

import org.kingcobra.bft.internal.message.Certificate;

/** What a step of state transfer asks of its surroundings. */
public sealed interface TransferEffect {
    /** To one other replica; may get lost. */
    record Send(int to, TransferMessage message) implements TransferEffect {}

    /** Sends a certificate to all, because at most f announced it. Its signers can then serve the state. */
    record Show(Certificate checkpoint) implements TransferEffect {}

    /** The state of a checkpoint, verified chunk by chunk: it takes the place of the replica's own. */
    record Install(Snapshot state) implements TransferEffect {}

    /** Q replicas were asked, and none has a checkpoint that would help. */
    record NothingNewer() implements TransferEffect {}

    /** A donor sent what the certificate contradicts. It is faulty, but this replica cannot prove that. */
    record Suspect(int donor, String why) implements TransferEffect {}

    /**
     * The operator should hear of this.
     *
     * @param isDamage whether it is about a file that was here, and is damaged or gone
     */
    record Warn(String what, boolean isDamage) implements TransferEffect {}
}
