package org.kingcobra.bft.internal.typed;

import java.util.List;
import java.util.Set;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Service;
import org.kingcobra.bft.schema.ApiSchema;

/**
 * A typed service as the executor sees it: it takes requests by name. {@code org.kingcobra.bft.service.Services} makes
 * these, so no application implements this interface.
 */
public interface Dispatcher extends Service {
    /**
     * A hash of the types of one request, event, timer or collection, from a version on.
     *
     * @param name such as {@code Reserve} or {@code map stock}
     */
    record Fingerprint(String name, int since, long hash) {}

    /** One fingerprint for each declaration and each version that changes it, ascending by name and then by version. */
    List<Fingerprint> schema();

    /** The object that the service's author wrote. */
    Object implementation();

    /** The names of its commands and queries, in all versions. */
    Set<String> requestNames();

    /** Whether the version in force has a command or query of this name. */
    boolean handles(String name);

    /** Whether the version in force has declared that this refusal only means "not yet". */
    boolean isTemporary(Reply refusal);

    /** Adds the commands, queries and events of the version in force. */
    void describe(ApiSchema.Builder schema);

    /** Executes a command or query that it {@link #handles}. It throws a {@link RefusedException} to refuse. */
    Reply call(NamedRequest request, Ordered command, Context context);

    /** Answers a query that it {@link #handles}, as {@link #read} does. */
    Reply ask(NamedRequest query);

    /** Answers an {@link Explain} about a request that it {@link #handles}. It runs no handler. */
    Reply explain(NamedRequest request);

    /** Passes an event that any service has {@link Context#broadcast} to its listeners. */
    void hear(Object event, Ordered cause, Context context);
}
