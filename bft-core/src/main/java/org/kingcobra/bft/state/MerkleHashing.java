package org.kingcobra.bft.state;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.security.DigestException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import org.kingcobra.bft.model.Digest;

/**
 * Hashes the nodes of a {@link MerkleLog}. A first byte distinguishes leaves from inner nodes (RFC 6962, 2.1). Not
 * thread-safe.
 */
public final class MerkleHashing {
    private static final byte LEAF = 0;
    private static final byte NODE = 1;

    private final MessageDigest sha256 = Digest.newSha256();
    private final byte[] children = new byte[1 + 2 * Digest.BYTES];

    public MerkleHashing() {
        children[0] = NODE;
    }

    /** The leaf of the block that fills the first {@code length} bytes. */
    public Digest leaf(byte[] block, int length) {
        byte[] leaf = new byte[Digest.BYTES];
        leaf(block, length, leaf, 0);
        return new Digest(UnsafeByteOperations.unsafeWrap(leaf));
    }

    void leaf(byte[] block, int length, byte[] nodes, int to) {
        sha256.update(LEAF);
        sha256.update(block, 0, length);
        finish(nodes, to);
    }

    /** The node that a path of siblings leads to, from the node at an index of its level. */
    public Digest climb(Digest start, long index, List<Digest> path) {
        byte[] pair = Arrays.copyOf(start.bytes().toByteArray(), 2 * Digest.BYTES);
        long position = index;
        for (Digest sibling : path) {
            sibling.bytes().copyTo(pair, Digest.BYTES);
            int left = (int) (position & 1) * Digest.BYTES;
            node(pair, left, Digest.BYTES - left, 0);
            position >>= 1;
        }
        return new Digest(ByteString.copyFrom(pair, 0, Digest.BYTES));
    }

    void node(byte[] nodes, int left, int right, int to) {
        System.arraycopy(nodes, left, children, 1, Digest.BYTES);
        System.arraycopy(nodes, right, children, 1 + Digest.BYTES, Digest.BYTES);
        sha256.update(children);
        finish(nodes, to);
    }

    private void finish(byte[] nodes, int to) {
        try {
            sha256.digest(nodes, to, Digest.BYTES);
        } catch (DigestException e) {
            throw new AssertionError("a SHA-256 has 32 bytes", e);
        }
    }
}
