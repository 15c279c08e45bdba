package org.kingcobra.mac.internal.ledger;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.function.IntToLongFunction;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.state.MerkleLog;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.bft.state.WorkMeter;
import org.kingcobra.mac.internal.format.HopFields;

/**
 * The last states of reaped coins, from which their trails begin. They lie in the tile store, one block for each
 * {@link CoinLocator roll}.
 *
 * <p>Rolls end in any order, so finding one needs an index, and that must not grow with history either. The index is a tree with 32
 * children to a node. A node stays in a map while a roll below it is in use. Then it goes to the tile store too, and its parent
 * points to it. So the map holds only the paths to the rolls in use.
 */
final class Tombstones {
    private static final int CHILDREN = CoinLocator.COINS;
    private static final int FIELDS = 4;

    /** The cost of reading one block of the tile store, or one node of the map. */
    private static final int BLOCK_STEPS = 512;

    /** The children of a node of level 1 are rolls. */
    private record NodeId(int level, long number) {}

    private final WorkMeter work;
    private final RecordLog log;

    /** For each child, the index of its first record plus 1; 0 while it is in use. */
    private final ServiceMap<NodeId, ByteString> openNodes;

    // The roll that was found last. It is valid within one command, so all replicas count the same work.
    private long foundCommand;
    private long foundRoll = -1;
    private long foundRecord;

    Tombstones(Definition service) {
        StateSpace space = service.space();
        work = space.work();
        log = space.add("tombstones", new RecordLog(space.journal(), MerkleLog.withTileFiles(space.journal()), FIELDS));
        openNodes = service.map("tombstones.index", NodeId.class, ByteString.class);
    }

    /** @param words gives the two words of each coin of the roll, by their index from 0 */
    void add(long roll, IntToLongFunction words) {
        foundRoll = -1;
        add(1, roll, words);
    }

    private void add(int level, long child, IntToLongFunction words) {
        NodeId id = new NodeId(level, child / CHILDREN);
        long[] children = openNodes.get(id).map(Varints::unpack).orElseGet(() -> new long[CHILDREN]);
        children[(int) (child % CHILDREN)] = log.size() + 1;
        for (int i = 0; i < CHILDREN; i++) {
            long first = words.applyAsLong(2 * i);
            long second = words.applyAsLong(2 * i + 1);
            log.append((int) (first >>> Integer.SIZE), (int) first, (int) (second >>> Integer.SIZE), (int) second);
        }
        if (Longs.contains(children, 0)) {
            openNodes.put(id, Varints.pack(children));
        } else {
            openNodes.remove(id);
            add(level + 1, id.number, i -> i % 2 == 0 ? children[i / 2] : 0);
        }
    }

    /** Word 0 or 1 of a coin whose roll was added. */
    long word(long serial, int word) {
        long roll = CoinLocator.of(serial);
        if (roll != foundRoll || work.command() != foundCommand) {
            foundRecord = firstRecord(1, roll);
            foundRoll = roll;
            foundCommand = work.command();
        }
        return read(foundRecord + CoinLocator.offset(serial), word);
    }

    private long firstRecord(int level, long child) {
        work.spend(BLOCK_STEPS);
        int at = (int) (child % CHILDREN);
        Optional<ByteString> open = openNodes.get(new NodeId(level, child / CHILDREN));
        return (open.isPresent()
                        ? Varints.unpack(open.get())[at]
                        : read(firstRecord(level + 1, child / CHILDREN) + at, 0))
                - 1;
    }

    private long read(long record, int word) {
        return HopFields.join(log.field(record, 2 * word), log.field(record, 2 * word + 1));
    }
}
