package org.kingcobra.bft.internal.storage.state;

import java.util.List;
import java.util.function.Consumer;

/** The pages of a collection at one moment, which are still being written while the collection changes. */
public interface PendingPages {
    /** Does a bounded amount of work without waiting, and returns whether {@link #await} would return at once. */
    boolean advance();

    /** Completes the pages. If the collection has failed to write them, each call throws that failure. */
    List<Page> await();

    /** Passes on the pages so far, which the {@link PageStore} must keep. */
    void forEachPage(Consumer<Page> action);
}
