package org.kingcobra.mac.ledger;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.mac.internal.format.HopFields.COMMAND;
import static org.kingcobra.mac.internal.format.HopFields.ELEMENT;
import static org.kingcobra.mac.internal.format.HopFields.FIELDS;
import static org.kingcobra.mac.internal.format.HopFields.KIND_AND_POSITION;
import static org.kingcobra.mac.internal.format.HopFields.KIND_SHIFT;
import static org.kingcobra.mac.internal.format.HopFields.PREVIOUS;
import static org.kingcobra.mac.internal.format.HopFields.RECEIVER;
import static org.kingcobra.mac.internal.format.HopFields.SEQUENCE;
import static org.kingcobra.mac.internal.format.HopFields.SERIAL;
import static org.kingcobra.mac.internal.format.HopFields.join;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.kingcobra.mac.internal.format.HopFields;

/**
 * The ledger's permanent record of one transfer of one coin. Each hop refers to the coin's previous hop, so the hops
 * form the coin's chain of custody.
 *
 * @param number its number in the log, from 1
 * @param position how often the coin had moved after this hop; 0 for its issue
 * @param receiver the receiver's participant number
 * @param sequence the sequence number of the command's batch
 * @param command the command's index in its batch
 * @param element the coin's index in the command
 * @param previous the number of the coin's previous hop, or 0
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
    /** The most moves of one coin. The last one is kept for handing the worn coin in. */
    public static final int POSITION_MAX = (1 << 24) - 1;

    private static final List<HopKind> KINDS = List.of(HopKind.values());

    /**
     * Decodes the record of a proof, without verifying the proof.
     *
     * @throws IllegalArgumentException if the record is not a hop
     */
    public static Hop of(RecordProof proof) {
        ByteString bytes = proof.record();
        checkArgument(bytes.size() == FIELDS * Integer.BYTES, "expected 36 bytes of a hop, got %s", bytes.size());
        return of(proof.index() + 1, bytes.asReadOnlyByteBuffer().asIntBuffer()::get);
    }

    /**
     * Decodes a record that is given field by field.
     *
     * @param field returns the 32-bit field at an index from 0 to 8
     * @throws IllegalArgumentException if the kind is unknown
     */
    public static Hop of(long number, IntUnaryOperator field) {
        int kind = field.applyAsInt(KIND_AND_POSITION) >>> KIND_SHIFT;
        checkArgument(kind < KINDS.size(), "expected a kind of hop, got %s", kind);
        return new Hop(
                number,
                HopFields.serial(field.applyAsInt(SERIAL), field.applyAsInt(ELEMENT)),
                field.applyAsInt(KIND_AND_POSITION) & Hop.POSITION_MAX,
                KINDS.get(kind),
                field.applyAsInt(RECEIVER),
                join(field.applyAsInt(SEQUENCE), field.applyAsInt(SEQUENCE + 1)),
                field.applyAsInt(COMMAND),
                field.applyAsInt(ELEMENT) & ((1 << HopFields.ELEMENT_BITS) - 1),
                join(field.applyAsInt(PREVIOUS), field.applyAsInt(PREVIOUS + 1)));
    }
}
