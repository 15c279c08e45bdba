package org.kingcobra.bft.internal.execution;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.internal.execution.MountedServices.Route;
import org.kingcobra.bft.internal.execution.typed.RequestTarget;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;

/**
 * The reader that the handler of a query, or the guard of an event, receives.
 *
 * @param service the service that runs with this reader, and is the caller of the queries that it asks
 * @param depth the number of nested calls that have led here
 * @param isDueWork whether it reads for a timer, which closes a lost period anew because its own earlier run is lost too
 * @param onAsk receives the position of each service that is asked
 */
record QueryReader(
        BatchExecutor.Environment env,
        ClientId client,
        Optional<String> party,
        String service,
        Optional<String> callerName,
        int depth,
        boolean isDueWork,
        IntConsumer onAsk)
        implements Requester {
    /** The reader of a query that a key has sent itself. */
    static QueryReader of(BatchExecutor.Environment env, ClientId key, String service) {
        var parties = env.state().parties;
        return new QueryReader(
                env,
                parties.clientOf(key),
                parties.partyOf(key),
                service,
                Optional.empty(),
                0,
                /* isDueWork= */ false,
                position -> {});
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
    public boolean isCustomer() {
        return !isInOpenGroup()
                && env.state().permits.find(client).filter(Permit::isCustomer).isPresent();
    }

    @Override
    public void requireReached(Instant time) {
        Requester.super.requireReached(time);
        if (!isDueWork && hasLostTime(time, time)) {
            throw new RefusedException(CoreStatus.REFUSED, CoreReason.TIME_LOST.with());
        }
    }

    @Override
    public boolean hasLostTime(Instant from, Instant until) {
        return env.state().lostTimes.view().entrySet().stream()
                .anyMatch(lost -> until.isAfter(instant(lost.getKey())) && from.isBefore(instant(lost.getValue())));
    }

    private static Instant instant(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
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
        return instant(env.state().time.get().nowMicros());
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
                env,
                client,
                party,
                env.services().name(route.position()),
                Optional.of(service),
                depth + 1,
                isDueWork,
                onAsk);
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
