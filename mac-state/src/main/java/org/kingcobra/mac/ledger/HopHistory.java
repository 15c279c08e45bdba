package org.kingcobra.mac.ledger;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.List;
import java.util.function.IntUnaryOperator;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.MerkleLog;
import org.kingcobra.bft.state.StateSpace;

/**
 * Every step that any coin ever took, in order; a coin's trail is the chain of its hops. Hop numbers count from 1.
 * Reading an old hop reads the archive, and may throw an {@link org.kingcobra.bft.state.ArchiveException}.
 */
public final class HopHistory {
    /** Hops that can be numbered: 114 years of 20 million a second. */
    public static final long HOPS_MAX = (1L << 56) - 1;

    /** Name of the collection whose root proofs of hops lead to. */
    public static final String COLLECTION = "hops";

    static final int FIELDS = 9;

    // the fields of a record; a sequence and a hop number take two
    private static final int SERIAL = 0;
    private static final int RECEIVER = 1;
    private static final int SEQUENCE = 2;
    private static final int COMMAND = 4;
    private static final int ELEMENT = 5;
    private static final int PREVIOUS = 6;
    private static final int KIND_AND_POSITION = 8;

    private static final int KIND_SHIFT = 24;
    private static final List<HopKind> KINDS = List.of(HopKind.values());

    /** To read and verify one block of an archive file. */
    private static final int ARCHIVE_STEPS = 512;

    private final RecordLog log;

    /** The hops of a run. They share their stamp, so its columns have one element. */
    private final int[][] columns = new int[FIELDS][CoinRun.COINS_MAX];

    public HopHistory(StateSpace state) {
        log = state.add(COLLECTION, new RecordLog(state.journal(), MerkleLog.archived(state.journal()), FIELDS));
        columns[SEQUENCE] = new int[1];
        columns[SEQUENCE + 1] = new int[1];
        columns[COMMAND] = new int[1];
    }

    public long size() {
        return log.size();
    }

    /** Hops that can still be appended. */
    public long room() {
        return HOPS_MAX - log.size();
    }

    /** Appends a hop and returns its number. */
    public long append(int serial, int receiver, Stamp stamp, int element, Link link) {
        long index = log.append(
                serial,
                receiver,
                high(stamp.sequence()),
                (int) stamp.sequence(),
                stamp.command(),
                element,
                high(link.previous()),
                (int) link.previous(),
                link.kind().code() << KIND_SHIFT | link.position());
        return index + 1;
    }

    /** Appends a hop for each of the first so many transfers of a run, and returns the number of the first. */
    public long appendAll(CoinRun run, int count, Stamp stamp, int firstElement) {
        columns[RECEIVER] = run.receivers;
        columns[SEQUENCE][0] = high(stamp.sequence());
        columns[SEQUENCE + 1][0] = (int) stamp.sequence();
        columns[COMMAND][0] = stamp.command();
        int kind = HopKind.TRANSFERRED.code() << KIND_SHIFT;
        for (int i = 0; i < count; i++) {
            long previous = Coins.hop(run.newest[i]);
            columns[SERIAL][i] = run.indexes[i] + 1;
            columns[ELEMENT][i] = firstElement + i;
            columns[PREVIOUS][i] = high(previous);
            columns[PREVIOUS + 1][i] = (int) previous;
            columns[KIND_AND_POSITION][i] = kind | (run.position(i) + 1);
        }
        return log.appendAll(columns, count) + 1;
    }

    private static int high(long number) {
        return (int) (number >>> Integer.SIZE);
    }

    private static long join(int high, int low) {
        return (long) high << Integer.SIZE | Integer.toUnsignedLong(low);
    }

    static Hop decode(long number, IntUnaryOperator field) {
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

    /**
     * The work that the archive adds to reading a hop, in steps; 0 for a recent hop. It is equal on all replicas, with or
     * without files. Hops that are read in order share it, 32 at a time.
     */
    public int archiveSteps(long number) {
        return log.isArchived(number - 1) ? ARCHIVE_STEPS : 0;
    }

    public Hop hop(long number) {
        return decode(number, field -> log.field(number - 1, field));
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

    public int serial(long number) {
        return log.field(number - 1, SERIAL);
    }

    public RecordProof proof(long number) {
        return log.proof(number - 1);
    }

    public Digest root() {
        return log.root();
    }

    /** Where in the group's order a hop was made. */
    public record Stamp(long sequence, int command) {}

    /** A hop's place in its trail: the number of the hop before, or 0, and its own position and kind. */
    public record Link(long previous, int position, HopKind kind) {}
}
