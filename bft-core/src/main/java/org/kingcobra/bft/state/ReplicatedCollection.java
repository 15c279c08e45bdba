package org.kingcobra.bft.state;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.state.Page.PageList;

/** One named part of a service's state. */
public interface ReplicatedCollection {
    /**
     * The contents as they are now, and as these pages stay however the contents change. Equal contents give equal pages, regardless of history.
     * Costs what has changed
     * since the last time, and little for each page: a page copies its bytes when they are asked for, or are about to change.
     */
    List<Page> pages();

    /**
     * Does in advance what would make the next {@link #pages()} slow. The host calls this between checkpoints that are far
     * apart. It changes neither the contents nor their pages.
     */
    default void updatePages() {}

    /** One digest for the contents as they are now. Equal contents give equal digests. */
    default Digest root() {
        return ownRoot().orElseGet(() -> digestOf(pages()));
    }

    /** The {@link #root} of a collection that does not take that of its pages: one that gives proofs of smaller parts. */
    default Optional<Digest> ownRoot() {
        return Optional.empty();
    }

    /** Replaces the contents by what {@link #pages()} gave. Nothing is journaled. */
    void restore(List<Page> pages) throws MalformedStateException;

    /** A digest over the digests of pages, which are brought up to date. */
    static Digest digestOf(List<Page> pages) {
        return PageList.copyOf(pages).digest();
    }
}
