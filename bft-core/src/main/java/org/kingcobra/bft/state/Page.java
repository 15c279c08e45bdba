package org.kingcobra.bft.state;

import com.google.protobuf.ByteString;
import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.Digest;

/**
 * A piece of a state as it was at one moment. Its bytes stay where they are until the state changes there or somebody asks for them;
 * its digest is computed once. Pages with equal bytes are equal. One thread at a time.
 */
public final class Page {
    /** Makes the bytes of a page. */
    @FunctionalInterface
    public interface Source {
        ByteString bytes();

        default Digest digest() {
            return Digest.of(bytes());
        }

        /** The memory that it takes beside the state itself. */
        default long copiedBytes() {
            return 0;
        }
    }

    private @Nullable Source source;
    private @Nullable ByteString copy;
    private @Nullable Digest digest;
    private boolean isHeld;
    private boolean isReplaced;

    private Page(@Nullable Source source, @Nullable ByteString copy, @Nullable Digest digest) {
        this.source = source;
        this.copy = copy;
        this.digest = digest;
    }

    /** A page that holds its own bytes. */
    public static Page of(ByteString bytes) {
        return new Page(null, bytes, null);
    }

    /**
     * A page whose bytes are made each time from what it was made of.
     *
     * @param source gives equal bytes until {@link #changing()} is called
     */
    public static Page from(Source source) {
        return new Page(source, null, null);
    }

    /** Spares hashing a page whose bytes are those of another. */
    void adoptDigest(Page equal) {
        digest = equal.digest();
    }

    /** As {@link #from(Source)}, where the bytes are at hand. */
    static Page from(Source source, ByteString copy) {
        return new Page(source, copy, Digest.of(copy));
    }

    /** Gives back the memory of bytes that can be made again. */
    void forgetCopy() {
        if (source != null) {
            copy = null;
        }
    }

    boolean isDigested() {
        return digest != null;
    }

    public Digest digest() {
        if (digest == null) {
            digest = copy == null && source != null ? source.digest() : Digest.of(bytes());
        }
        return digest;
    }

    public ByteString bytes() {
        return copy != null
                ? copy
                : Objects.requireNonNull(source, "expected a page that somebody keeps")
                        .bytes();
    }

    /** Somebody keeps this page: its bytes must outlive the state that they are of. */
    void hold() {
        isHeld = true;
    }

    /** The state is about to change where this page's bytes are. Copies them if somebody keeps the page. */
    public void changing() {
        if (!isHeld) {
            copy = null;
        } else if (copy == null) {
            copy = bytes();
        }
        source = null;
        isReplaced = true;
    }

    /** The memory that this page takes beside the state itself, in bytes. */
    public long copiedBytes() {
        if (source != null) {
            return source.copiedBytes();
        }
        return isReplaced && copy != null ? copy.size() : 0;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || (other instanceof Page page && digest().equals(page.digest()));
    }

    @Override
    public int hashCode() {
        return digest().hashCode();
    }

    @Override
    public String toString() {
        return "page " + digest().abbreviated();
    }

    /** Pages that remember their common digest, so that an unchanged collection costs a checkpoint no hashing. */
    static final class PageList extends AbstractList<Page> implements RandomAccess {
        private final Page[] pages;
        private @Nullable Digest digest;

        PageList(Page... pages) {
            this.pages = pages;
        }

        @Override
        public Page get(int index) {
            return pages[index];
        }

        @Override
        public int size() {
            return pages.length;
        }

        static PageList copyOf(List<Page> pages) {
            return pages instanceof PageList same ? same : new PageList(pages.toArray(new Page[0]));
        }

        Digest digest() {
            if (digest == null) {
                Digest.Hasher hasher = Digest.hasher().add(pages.length);
                for (Page page : pages) {
                    hasher.add(page.digest());
                }
                digest = hasher.digest();
            }
            return digest;
        }
    }
}
