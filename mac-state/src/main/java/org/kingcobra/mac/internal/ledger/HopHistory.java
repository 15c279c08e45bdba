package org.kingcobra.mac.internal.ledger;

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

import java.util.List;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.MerkleLog;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.mac.internal.format.HopFields;
import org.kingcobra.mac.ledger.Hop;
import org.kingcobra.mac.ledger.HopKind;
import org.kingcobra.mac.ledger.RecordProof;

/**
 * The log of all moves of all coins. A coin's trail is the chain of its hops. Hop numbers count from 1. Reading an old
 * hop reads the tile store, and may throw an {@link org.kingcobra.bft.state.TileException}.
 */
public final class HopHistory {
    /** The highest hop number, which lasts for 114 years at 20 million hops a second. */
    public static final long HOPS_MAX = (1L << 56) - 1;

    /** The name of the collection in the ledger's state. */
    public static final String COLLECTION = "hops";

    private static final List<HopKind> KINDS = List.of(HopKind.values());

    /** The cost of reading and verifying one block of a tile file. */
    private static final int TILE_STEPS = 512;

    private final RecordLog log;

    /** The hops of a run. They share their stamp, so its columns have one element. */
    private final int[][] columns = new int[FIELDS][TransferRun.COINS_MAX];

    public HopHistory(StateSpace state) {
        log = state.add(COLLECTION, new RecordLog(state.journal(), MerkleLog.withTileFiles(state.journal()), FIELDS));
        columns[SEQUENCE] = new int[1];
        columns[SEQUENCE + 1] = new int[1];
        columns[COMMAND] = new int[1];
    }

    public long size() {
        return log.size();
    }

    /** How many more hops can be appended. */
    public long remaining() {
        return HOPS_MAX - log.size();
    }

    /** Appends a hop and returns its number. */
    public long append(long serial, int receiver, Stamp stamp, int element, Link link) {
        long index = log.append(
                (int) serial,
                receiver,
                high(stamp.sequence()),
                (int) stamp.sequence(),
                stamp.command(),
                HopFields.elementField(serial, element),
                high(link.previous()),
                (int) link.previous(),
                link.kind().code() << KIND_SHIFT | link.position());
        return index + 1;
    }

    /** Appends a hop for each of the first {@code count} transfers of a run, and returns the number of the first. */
    public long appendAll(TransferRun run, int count, Stamp stamp, int firstElement) {
        columns[RECEIVER] = run.receivers;
        columns[SEQUENCE][0] = high(stamp.sequence());
        columns[SEQUENCE + 1][0] = (int) stamp.sequence();
        columns[COMMAND][0] = stamp.command();
        int kind = HopKind.TRANSFERRED.code() << KIND_SHIFT;
        for (int i = 0; i < count; i++) {
            long previous = Coins.hop(run.newest[i]);
            columns[SERIAL][i] = (int) run.serials[i];
            columns[ELEMENT][i] = HopFields.elementField(run.serials[i], firstElement + i);
            columns[PREVIOUS][i] = high(previous);
            columns[PREVIOUS + 1][i] = (int) previous;
            columns[KIND_AND_POSITION][i] = kind | (run.position(i) + 1);
        }
        return log.appendAll(columns, count) + 1;
    }

    private static int high(long number) {
        return (int) (number >>> Integer.SIZE);
    }

    /**
     * The work that the tile store adds to reading a hop, in steps; 0 for a recent hop. It is equal on all replicas, with or
     * without files. Hops that are read in order share it, 32 at a time.
     */
    public int tileSteps(long number) {
        return log.isInTileFile(number - 1) ? TILE_STEPS : 0;
    }

    public Hop hop(long number) {
        return Hop.of(number, field -> log.field(number - 1, field));
    }

    public int receiver(long number) {
        return log.field(number - 1, RECEIVER);
    }

    public long previous(long number) {
        return join(log.field(number - 1, PREVIOUS), log.field(number - 1, PREVIOUS + 1));
    }

    public int position(long number) {
        return log.field(number - 1, KIND_AND_POSITION) & Hop.POSITION_MAX;
    }

    public HopKind kind(long number) {
        return KINDS.get(log.field(number - 1, KIND_AND_POSITION) >>> KIND_SHIFT);
    }

    public long serial(long number) {
        return HopFields.serial(log.field(number - 1, SERIAL), log.field(number - 1, ELEMENT));
    }

    public RecordProof proof(long number) {
        return log.proof(number - 1);
    }

    public Digest root() {
        return log.root();
    }

    /** The batch and the command that made a hop. */
    public record Stamp(long sequence, int command) {}

    /** A hop's link into its trail: the number of the previous hop or 0, and its own position and kind. */
    public record Link(long previous, int position, HopKind kind) {}
}
