package org.kingcobra.mac.ledger;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;

/**
 * One step of one coin, as the log of hops keeps it.
 *
 * @param number its record in the log, from 1
 * @param position how often the coin had moved then: 0 where it was minted
 * @param receiver participant number
 * @param sequence the batch of the command
 * @param command the command's place in its batch
 * @param element the coin's place in the command
 * @param previous number of the coin's hop before; 0 for none
 */
public record Hop(
        long number,
        long serial,
        int position,
        HopKind kind,
        int receiver,
        long sequence,
        int command,
        int element,
        long previous) {
    /** Moves that one coin can make. Then it is worn out, and is to be replaced by the mint. */
    public static final int POSITION_MAX = (1 << 24) - 1;

    /** Reads the record that a proof carries; says nothing about whether the proof leads to a root. */
    public static Hop of(RecordProof proof) {
        ByteString bytes = proof.record();
        checkArgument(
                bytes.size() == HopHistory.FIELDS * Integer.BYTES, "expected 36 bytes of a hop, got %s", bytes.size());
        return HopHistory.decode(proof.index() + 1, bytes.asReadOnlyByteBuffer().asIntBuffer()::get);
    }
}
