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

    private static final List<HopKind> KINDS = List.of(HopKind.values());

    /** Reads the record that a proof carries; says nothing about whether the proof leads to a root. */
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
                Integer.toUnsignedLong(field.applyAsInt(SERIAL)),
                field.applyAsInt(KIND_AND_POSITION) & Hop.POSITION_MAX,
                KINDS.get(kind),
                field.applyAsInt(RECEIVER),
                join(field.applyAsInt(SEQUENCE), field.applyAsInt(SEQUENCE + 1)),
                field.applyAsInt(COMMAND),
                field.applyAsInt(ELEMENT),
                join(field.applyAsInt(PREVIOUS), field.applyAsInt(PREVIOUS + 1)));
    }
}
