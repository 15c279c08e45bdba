package org.kingcobra.mac.ledger;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bft.model.Digest;

/**
 * Perfect Merkle trees over a growing row of leaves, largest first, as many as the leaf count has binary ones (Todd, "Merkle
 * mountain ranges"). Appending never changes a node; truncating forgets nodes.
 */
final class MerkleMountainRange {
    private static final int CHUNK_NODES = 128;

    /** All nodes in the order in which they were made, without an object for each. */
    private final List<byte[]> chunks = new ArrayList<>();

    private final ProofHashing hashing = new ProofHashing();
    private int leaves;

    int leaves() {
        return leaves;
    }

    void append(Digest leaf) {
        Digest node = leaf;
        put(position(0, leaves), node);
        for (int level = 0; (leaves >> level & 1) == 1; level++) {
            node = hashing.node(node(level, (leaves >> level) - 1), node);
            put(position(level + 1, leaves >> (level + 1)), node);
        }
        leaves++;
    }

    /** A node is made right after its last leaf and the nodes between the two. */
    private static int position(int level, int place) {
        int lastLeaf = ((place + 1) << level) - 1;
        return 2 * lastLeaf - Integer.bitCount(lastLeaf) + level;
    }

    private void put(int position, Digest node) {
        if (position / CHUNK_NODES == chunks.size()) {
            chunks.add(new byte[CHUNK_NODES * Digest.BYTES]);
        }
        node.bytes().copyTo(chunks.get(position / CHUNK_NODES), position % CHUNK_NODES * Digest.BYTES);
    }

    private Digest node(int level, int place) {
        int position = position(level, place);
        return new Digest(ByteString.copyFrom(
                chunks.get(position / CHUNK_NODES), position % CHUNK_NODES * Digest.BYTES, Digest.BYTES));
    }

    void truncate(int kept) {
        check(kept >= 0 && kept <= leaves, "cannot keep %s leaves of %s", kept, leaves);
        leaves = kept;
    }

    /** The roots of the trees, the largest tree first. */
    List<Digest> peaks() {
        List<Digest> peaks = new ArrayList<>();
        for (int level = Integer.SIZE - 1; level >= 0; level--) {
            if ((leaves >> level & 1) == 1) {
                peaks.add(node(level, (leaves >> level) - 1));
            }
        }
        return peaks;
    }

    /** The siblings on the way from a leaf up to its peak. */
    List<Digest> path(int leaf) {
        check(leaf >= 0 && leaf < leaves, "leaf %s of %s", leaf, leaves);
        List<Digest> path = new ArrayList<>();
        for (int level = 0; ((leaf >> level) ^ 1) < leaves >> level; level++) {
            path.add(node(level, (leaf >> level) ^ 1));
        }
        return path;
    }
}
