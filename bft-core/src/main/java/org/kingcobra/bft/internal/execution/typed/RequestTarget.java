package org.kingcobra.bft.internal.execution.typed;

import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.request.Explain;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.schema.ApiSchema;

/** Takes requests by name. It is a typed service, or the executor's own settings. */
public interface RequestTarget extends Service {
    /** Whether the active version has a command or query of this name. */
    boolean handles(String name);

    /** Whether the active version has a changeable setting of this name. */
    boolean hasSetting(String name);

    /** Adds the commands, queries and events of the active version. */
    void describe(ApiSchema.Builder schema);

    /** Executes a command or query that it {@link #handles}. It throws a {@link RefusedException} to refuse. */
    Reply call(NamedRequest request, Ordered command, Context context);

    /** Answers a query that it {@link #handles}, as {@link #read} does. */
    Reply ask(NamedRequest query, Requester reader);

    /** Throws a {@link RefusedException} unless a request that it {@link #handles} may be proposed. It runs no handler. */
    void check(NamedRequest request);

    /** Answers an {@link Explain} about a request that it {@link #handles}. It runs no handler. */
    Reply explain(NamedRequest request);
}
