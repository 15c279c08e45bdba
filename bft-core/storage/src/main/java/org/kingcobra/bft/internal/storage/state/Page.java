package org.kingcobra.bft.internal.storage.state;

import com.google.protobuf.ByteString;
import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.Digest;

/**
 * A piece of a state at one moment. Its bytes are copied only when they are requested, or when that part of the state
 * changes. Its digest is computed once. Pages with equal bytes are equal. Not thread-safe.
 */
public final class Page {
    /** Makes the bytes of a page. */
    @FunctionalInterface
    public interface Source {
        ByteString bytes();

        /** The digest of the bytes. */
        default Digest digest() {
            return Digest.of(bytes());
        }

        /** See {@link Page#unverified}. */
        default byte[] unverified(int offset, int length) {
            return bytes().substring(offset, offset + length).toByteArray();
        }

        /** See {@link Page#storedIndex}. */
        default ByteString storedIndex() {
            return ByteString.EMPTY;
        }

        /** See {@link Page#isLost}. */
        default boolean isLost() {
            return false;
        }
    }

    private @Nullable Source source;
    private @Nullable ByteString copy;
    private @Nullable Digest digest;
    private boolean isHeld;
    private boolean isReadOnDemand;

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
     * A page whose bytes are produced on each request.
     *
     * @param source gives equal bytes until {@link #changing()} is called
     */
    public static Page from(Source source) {
        return new Page(source, null, null);
    }

    /** As {@link #from(Source)}, with bytes that are known already. */
    static Page from(Source source, ByteString copy) {
        return new Page(source, copy, Digest.of(copy));
    }

    /** Frees the bytes if the source can produce them again. */
    void forgetCopy() {
        if (source != null) {
            copy = null;
        }
    }

    boolean isDigested() {
        return digest != null;
    }

    /** The digest of the bytes. It is computed on the first call. */
    public Digest digest() {
        if (digest == null) {
            digest = copy == null && source != null ? source.digest() : Digest.of(bytes());
        }
        return digest;
    }

    /** The bytes of the page. They may be produced anew for each call. */
    public ByteString bytes() {
        return copy != null
                ? copy
                : Objects.requireNonNull(source, "expected a page that a snapshot holds")
                        .bytes();
    }

    /** A copy of some bytes of the page. If they come from a disk, they may be damaged or too few, so the caller must check them. */
    public byte[] unverified(int offset, int length) {
        return source != null
                ? source.unverified(offset, length)
                : bytes().substring(offset, offset + length).toByteArray();
    }

    /** The index that a store keeps beside this page. It is empty unless there is one whose checksum fits this page. */
    public ByteString storedIndex() {
        return source == null ? ByteString.EMPTY : source.storedIndex();
    }

    /** The source of the bytes; null if the page only holds them. A store recognizes its own pages by it. */
    public @Nullable Source source() {
        return source;
    }

    /** Whether the disk is known to have lost the bytes. Reading them throws a {@link LostPageException} until a peer has sent them. */
    public boolean isLost() {
        return source != null && source.isLost();
    }

    /** Declares that a state can be restored without these bytes, and that commands will read them. */
    public void readOnDemand() {
        isReadOnDemand = true;
    }

    /** Whether {@link #readOnDemand} was called. */
    public boolean isReadOnDemand() {
        return isReadOnDemand;
    }

    /** An equal page that holds its own bytes. */
    Page inMemory() {
        return source == null ? this : new Page(null, bytes(), digest);
    }

    /** An immutable copy of a list. It remembers its digest, so a collection returns it for as long as it is unchanged. */
    public static List<Page> listOf(List<Page> pages) {
        return PageList.copyOf(pages);
    }

    /** Marks the page as part of a snapshot, so its bytes must outlive changes of the state. */
    void hold() {
        isHeld = true;
    }

    /** Reports that this part of the state is about to change. The page copies its bytes if a snapshot holds it. */
    public void changing() {
        if (!isHeld) {
            copy = null;
        } else if (copy == null) {
            copy = bytes();
        }
        source = null;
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
