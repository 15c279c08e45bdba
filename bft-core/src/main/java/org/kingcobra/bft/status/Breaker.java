package org.kingcobra.bft.status;

import java.util.Optional;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;

/**
 * An open circuit breaker. A handler has run for too long, or has exhausted the heap or the stack. So the group no longer runs it for
 * one request, for one client, or at all. Such requests fail with {@link org.kingcobra.bft.CoreStatus#CIRCUIT_BREAKER_OPEN}. The service's next version lifts the breaker,
 * and so does the group setting {@value #LIFT_SETTING}.
 *
 * @param batch the first batch in which the handler fails; 0 for a query outside any batch
 * @param service the name of the mount
 * @param handler the name of a request, or a phrase such as {@code timer Remind} or {@code listener Received}
 * @param client empty if the handler fails for all clients
 * @param request a checksum of the request or of the timer's record; empty if the handler fails for all requests of the client
 */
public record Breaker(long batch, String service, String handler, Optional<ClientId> client, Optional<Long> request) {
    /** The group setting that lifts all breakers up to a batch, including those of that batch. */
    public static final String LIFT_SETTING = "breakersLiftedUpToBatch";

    /** A breaker for all requests of a client, or for all clients. */
    public Breaker(long batch, String service, String handler, Optional<ClientId> client) {
        this(batch, service, handler, client, Optional.empty());
    }

    /** This breaker, widened to all requests of its client. */
    public Breaker forAllRequests() {
        return new Breaker(batch, service, handler, client);
    }

    /** This breaker, widened to all clients. */
    public Breaker forAllClients() {
        return new Breaker(batch, service, handler, Optional.empty());
    }

    /** A phrase for people, such as {@code PlanLoan of the service bank, for client eb39c2b6}. */
    public String describe() {
        return SafeText.line(handler + " of the service " + service) + ", for "
                + client.map(id -> "client " + id.abbreviated()).orElse("all clients")
                + (request.isPresent() ? " (one request)" : "");
    }

    /** A clause that tells an operator how to lift it. */
    public String remedy() {
        return "fix the handler in the service's next version, or run 'kingcobra govern set " + LIFT_SETTING + "="
                + batch + "'";
    }
}
