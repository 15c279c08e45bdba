package org.kingcobra.bft.internal.storage.state;

import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.storage.state.Page.PageList;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.MalformedStateException;

/** One named part of a service's state. */
public interface ReplicatedCollection {
    /**
     * The contents as pages, which later changes must not affect. Equal histories give equal pages, also across a
     * {@link #restore}. The cost should grow with the changes since the last call, and be small for each unchanged page.
     */
    List<Page> pages();

    /** Begins to produce the {@link #pages()} of this moment. It is empty unless that may take long. */
    default Optional<PendingPages> beginPages() {
        return Optional.empty();
    }

    /**
     * Does work in advance that would make the next {@link #pages()} slow. The executor calls this between checkpoints
     * that are far apart. It changes neither the contents nor their pages.
     */
    default void updatePages() {}

    /** One digest for the contents as they are now. Equal histories give equal digests. */
    default Digest root() {
        return PageList.copyOf(pages()).digest();
    }

    /**
     * Replaces the contents by pages that {@link #pages()} returned. Nothing is journaled.
     *
     * @throws MalformedStateException if the pages do not decode
     */
    void restore(List<Page> pages) throws MalformedStateException;

    /** Whether {@link #restore} gets pages that may lie on disk. Only the library's own collections can keep those from being deleted. */
    default boolean readsOnDemand() {
        return false;
    }
}
