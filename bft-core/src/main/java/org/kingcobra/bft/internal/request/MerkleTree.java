package org.kingcobra.bft.internal.request;

import static org.kingcobra.bft.model.Invariants.check;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.model.Digest;

/**
 * The Merkle tree of RFC 9162, section 2.1, over a batch's entries. A last node without a sibling moves up as it is, which
 * gives the RFC's shape. The root does not fix the number of leaves, so a signature must cover that number too.
 */
public final class MerkleTree {
    private static final ByteString LEAF = ByteString.copyFrom(new byte[] {0});
    private static final ByteString INNER = ByteString.copyFrom(new byte[] {1});

    private final List<List<Digest>> levels = new ArrayList<>();
    private final Digest root;

    public MerkleTree(List<ByteString> leaves) {
        List<Digest> level = new ArrayList<>(leaves.size());
        for (ByteString leaf : leaves) {
            level.add(leaf(leaf));
        }
        levels.add(level);
        while (level.size() > 1) {
            List<Digest> above = new ArrayList<>((level.size() + 1) / 2);
            for (int i = 0; i + 1 < level.size(); i += 2) {
                above.add(inner(level.get(i), level.get(i + 1)));
            }
            if (level.size() % 2 == 1) {
                above.add(level.getLast());
            }
            levels.add(above);
            level = above;
        }
        root = level.isEmpty() ? Digest.of(ByteString.EMPTY) : level.getFirst();
    }

    public int leafCount() {
        return levels.getFirst().size();
    }

    public Digest root() {
        return root;
    }

    /** The siblings of a leaf, from the leaf upwards. */
    public List<Digest> path(int leaf) {
        check(leaf >= 0 && leaf < leafCount(), "leaf %s of %s", leaf, leafCount());
        List<Digest> path = new ArrayList<>();
        int index = leaf;
        for (List<Digest> level : levels) {
            int sibling = index ^ 1;
            if (sibling < level.size()) {
                path.add(level.get(sibling));
            }
            index >>= 1;
        }
        return path;
    }

    /** The root that a leaf and its path lead to; empty if the path does not fit a tree of {@code leafCount} leaves. */
    public static Optional<Digest> rootOf(ByteString leaf, int leafIndex, int leafCount, List<Digest> path) {
        if (leafIndex < 0 || leafIndex >= leafCount) {
            return Optional.empty();
        }
        Digest node = leaf(leaf);
        int used = 0;
        int index = leafIndex;
        for (int width = leafCount; width > 1; width = width / 2 + width % 2) {
            int sibling = index ^ 1;
            if (sibling < width) {
                if (used == path.size()) {
                    return Optional.empty();
                }
                Digest other = path.get(used++);
                node = index % 2 == 0 ? inner(node, other) : inner(other, node);
            }
            index >>= 1;
        }
        return used == path.size() ? Optional.of(node) : Optional.empty();
    }

    /** As {@link #rootOf}, for a path as it was received. */
    public static Optional<Digest> rootOfEncoded(ByteString leaf, int leafIndex, int leafCount, List<ByteString> path) {
        List<Digest> siblings = new ArrayList<>();
        for (ByteString sibling : path) {
            if (sibling.size() != Digest.BYTES) {
                return Optional.empty();
            }
            siblings.add(new Digest(sibling));
        }
        return rootOf(leaf, leafIndex, leafCount, siblings);
    }

    private static Digest leaf(ByteString bytes) {
        return Digest.hasher().add(LEAF).add(bytes).digest();
    }

    private static Digest inner(Digest left, Digest right) {
        return Digest.hasher().add(INNER).add(left).add(right).digest();
    }
}
