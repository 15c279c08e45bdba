package org.kingcobra.console;

import org.kingcobra.bft.Query;

/** Answers queries: a client of the group, or one replica from its own state. */
@FunctionalInterface
public interface QuerySource {
    /** Waits for the answer, and throws as {@link org.kingcobra.bft.Client#call} does. */
    <R> R call(Query<R> query);
}
