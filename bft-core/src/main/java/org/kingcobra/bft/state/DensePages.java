package org.kingcobra.bft.state;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.model.Digest;

/**
 * The pages of a collection whose elements have dense indexes: page after page of equal size, the last one perhaps shorter. Whoever
 * changes elements says so {@link #changing before} it does.
 */
public final class DensePages {
    private final IntFunction<ByteString> source;
    /** Those whose elements have not changed since they were made; none beyond the last element. */
    private @Nullable Page[] pages = new @Nullable Page[1];

    private @Nullable Digest root;

    /** @param source gives a copy of a page as it is now */
    public DensePages(IntFunction<ByteString> source) {
        this.source = source;
    }

    /** An element of this page is about to change, or to be appended to it. */
    public void changing(int page) {
        root = null;
        if (page < pages.length && pages[page] != null) {
            pages[page].changing();
            pages[page] = null;
        }
    }

    /** Elements are about to be taken away, or replaced, from one page to another, the latter included. */
    public void changing(int firstPage, int lastPage) {
        for (int page = firstPage; page <= lastPage; page++) {
            changing(page);
        }
    }

    /** All pages as they are now, and stay. */
    public List<Page> all(int count) {
        List<Page> all = current(count);
        all.forEach(Page::hold);
        return all;
    }

    private List<Page> current(int count) {
        makeRoom(count);
        Page[] all = new Page[count];
        for (int i = 0; i < count; i++) {
            all[i] = page(i);
        }
        return Arrays.asList(all);
    }

    private Page page(int index) {
        Page known = pages[index];
        if (known == null) {
            known = Page.from(() -> source.apply(index));
            pages[index] = known;
        }
        return known;
    }

    private void makeRoom(int count) {
        if (count > pages.length) {
            pages = Arrays.copyOf(pages, Math.max(count, pages.length * 2));
        }
    }

    /** The elements are now those of these pages, of which nothing but the digests is kept. */
    public void adopt(List<Page> given) {
        makeRoom(given.size());
        for (int i = 0; i < given.size(); i++) {
            int index = i;
            pages[i] = Page.from(() -> source.apply(index), given.get(i).digest());
        }
    }

    /** The digest of all pages, as {@link ReplicatedCollection#digestOf} gives it. */
    Digest root(int count) {
        if (root == null) {
            root = ReplicatedCollection.digestOf(current(count));
        }
        return root;
    }
}
