package org.kingcobra.bft;

import java.util.Set;

/**
 * A typed service as the host sees it: it takes requests by name. {@code org.kingcobra.bft.service.Services} makes these, so
 * no application implements this interface.
 */
public interface Dispatcher extends Service {
    /** The object that the service's author wrote. */
    Object implementation();

    /** The names of its commands and queries, in all versions. */
    Set<String> requestNames();

    /** Whether the version in force has a command or query of this name. */
    boolean handles(String name);

    /** Executes a command or query that it {@link #handles}. It throws a {@link RefusedException} to refuse. */
    Reply call(NamedRequest request, Ordered command, Context context);

    /** Answers a query that it {@link #handles}, as {@link #read} does. */
    Reply ask(NamedRequest query);

    /** Passes an event that any service has {@link Context#broadcast} to its listeners. */
    void hear(Object event, Ordered cause, Context context);
}
