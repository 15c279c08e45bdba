package org.kingcobra.bft.internal.storage.state;

/** The place where a replica keeps pages that need not stay in its heap. Services do not use it. */
@FunctionalInterface
public interface PageStore {
    /** A replica without a folder keeps its pages in the heap. */
    PageStore ON_HEAP = page -> page;

    /** Stores a page, and returns an equal one that reads from the store. Its reads may throw a {@link LostPageException}. */
    Page put(Page page);
}
