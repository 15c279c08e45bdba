package org.kingcobra.bft.internal.execution;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.internal.execution.MountedServices.Route;
import org.kingcobra.bft.internal.execution.typed.RequestTarget;
import org.kingcobra.bft.internal.execution.untyped.NamedRequest;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;

/**
 * The reader that the handler of a query, or the guard of an event, receives.
 *
 * @param service the service that runs with this reader, and is the caller of the queries that it asks
 * @param depth the number of nested calls that have led here
 * @param onAsk receives the position of each service that is asked
 */
record QueryReader(
        BatchExecutor.Environment env,
        ClientId client,
        Optional<String> party,
        String service,
        Optional<String> callerName,
        int depth,
        IntConsumer onAsk)
        implements Requester {
    /** The reader of a query that a key has sent itself. */
    static QueryReader of(BatchExecutor.Environment env, ClientId key, String service) {
        var parties = env.state().parties;
        return new QueryReader(
                env, parties.clientOf(key), parties.partyOf(key), service, Optional.empty(), 0, position -> {});
    }

    @Override
    public boolean mayView(ClientId other) {
        return env.state().parties.mayView(client, other);
    }

    @Override
    public boolean viewsParty() {
        return env.state().parties.viewsParty(client);
    }

    @Override
    public boolean isStaffOf(ClientId other) {
        return env.state().parties.isStaffOf(client, other);
    }

    @Override
    public boolean isInOpenGroup() {
        return !env.state().permitted.isRestricted();
    }

    @Override
    public boolean hasRoleOf(ClientId key) {
        return client.equals(env.state().permitted.roleHolder(key));
    }

    @Override
    public ClientId clientOf(ClientKey key) {
        return env.state().parties.clientOf(key.asId());
    }

    @Override
    public Instant agreedTime() {
        return Instant.EPOCH.plus(env.state().time.get().nowMicros(), ChronoUnit.MICROS);
    }

    @Override
    public <R> R ask(Query<R> query) {
        return NamedRequest.callNested(query, env.services()::versionFor, named -> {
            Route route = env.services().route(NamedRequest.TAG, named.encode());
            env.journal().work().count(route.refusal().isPresent() ? EnvelopeWork.REFUSAL_STEPS : 0);
            return route.refusal().orElseGet(() -> answer(route));
        });
    }

    private Reply answer(Route route) {
        CommandContext.checkDepth(depth);
        onAsk.accept(route.position());
        QueryReader inner = new QueryReader(
                env, client, party, env.services().name(route.position()), Optional.of(service), depth + 1, onAsk);
        Reply reply;
        try {
            reply = ((RequestTarget) env.services().at(route.position()))
                    .ask(route.request().orElseThrow(), inner);
        } catch (RefusedException e) {
            reply = e.reply();
        }
        env.journal().work().count(reply.isDone() ? 0 : EnvelopeWork.REFUSAL_STEPS);
        return reply;
    }

    @Override
    public String toString() {
        return client.toString();
    }
}
