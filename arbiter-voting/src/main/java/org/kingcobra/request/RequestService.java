package org.kingcobra.request;

import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Context.DomainEvent;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Service;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.bft.state.WorkMeter;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.EscrowRefunded;
import org.kingcobra.mac.EscrowReleased;
import org.kingcobra.mac.JointTransaction;
import org.kingcobra.request.Decoder.Step;

/**
 * The market as a replicated service, mounted above the ledger. It decodes a command and runs it in the part of the market that
 * it concerns. Services above hear {@link ProblemReported}, {@link RequestReplied} and {@link RequestExpired}; they
 * may refuse somebody the market and look up what a case needs. What the market answers is a
 * {@link MarketStatus}.
 */
public final class RequestService implements Service {
    public static final int TAG = 4;
    public static final String NAME = "request";

    /** What any command costs beside its changes, one that does not decode, and each few bytes that are answered. */
    private static final int COMMAND_STEPS = 64;

    private static final int MALFORMED_STEPS = 512;
    private static final int BYTES_PER_STEP = 4;

    private final WorkMeter work;
    private final Market market;
    private final Decoder decoder;

    RequestService(StateSpace state, ClientId suggestionAuthority) {
        work = state.work();
        market = Market.in(state, suggestionAuthority);
        decoder = new Decoder(market);
    }

    /**
     * Where every replica of a group mounts its market.
     *
     * @param suggestionAuthority who accepts and declines suggestions
     */
    public static Mount mount(ClientId suggestionAuthority) {
        return new Mount(TAG, NAME, state -> new RequestService(state, suggestionAuthority));
    }

    @Override
    public Reply apply(Ordered command, Context context) {
        work.spend(COMMAND_STEPS);
        Step step;
        try {
            step = decoder.decode(command.payload());
        } catch (IllegalArgumentException e) {
            work.spend(MALFORMED_STEPS);
            return Reply.malformed(String.valueOf(e.getMessage()));
        }
        if (isRefused(command.client())) {
            return Reply.refused(MarketStatus.SERVICE_REFUSED);
        }
        Reply reply = step.run(new Call(command, context));
        work.spend(reply.result().size() / BYTES_PER_STEP);
        return reply;
    }

    /** The ledger notices deadlines too; and it lets the parties end escrows, of which it cannot know that goods hang on them. */
    @Override
    public Reply on(DomainEvent event, Ordered cause, Context context) {
        if (event instanceof JointTransaction.Committed trade) {
            return admit(cause.client(), trade.transaction());
        }
        if (event instanceof EscrowRefunded refund && refund.atDeadline()) {
            Payments.request(refund.id()).ifPresent(id -> market.requests().refunded(new Call(cause, context), id));
            return Reply.DONE;
        }
        return endedByAParty(event).flatMap(Payments::request).isPresent()
                ? Reply.refused(MarketStatus.ESCROW_IS_A_REQUESTS)
                : Reply.DONE;
    }

    /** A joint transaction is a trade, so a refused client may neither send nor sign one. */
    private Reply admit(ClientId sender, JointTransaction trade) {
        return Stream.concat(Stream.of(sender), trade.signers().stream())
                .filter(this::isRefused)
                .findFirst()
                .map(party -> Reply.refused(MarketStatus.SERVICE_REFUSED, party + " may not trade"))
                .orElse(Reply.DONE);
    }

    private static Optional<EscrowId> endedByAParty(DomainEvent event) {
        if (event instanceof EscrowReleased release) {
            return Optional.of(release.id());
        }
        return event instanceof EscrowRefunded refund ? Optional.of(refund.id()) : Optional.empty();
    }

    @Override
    public void onTime(Ordered cause, Context context) {
        Call call = new Call(cause, context);
        market.requests().expireOverdue(call);
        market.queues().returnLapsed(call.nowMicros());
        market.book().forgetOld(call.nowMicros());
        market.reports().forgetEnded(call.nowMicros());
        market.registry().lapse(call);
        market.topics().lapse(call);
        market.queues().lapse(call);
        market.suggestions().lapse(call);
    }

    /**
     * A sanction: the market refuses this client's commands until {@link #readmit}. Replies that the client owes come to nothing. The caller
     * bounds how many are refused, and for how long.
     */
    public void refuse(ClientId client) {
        market.standing().refuse(client);
    }

    public void readmit(ClientId client) {
        market.standing().readmit(client);
    }

    public boolean isRefused(ClientId client) {
        return market.standing().isRefused(client);
    }

    public Set<ClientId> refused() {
        return market.standing().refused();
    }

    /** A report of a request that nobody above had room for: the complainant may make it again. */
    public void reopenReport(RequestId id, ClientId complainant) {
        market.reports().reopen(id, complainant);
    }

    /** A request with its parties, terms and end, while it is remembered ({@link MarketLimits#CLOSED_REQUEST_MICROS}). */
    public Optional<ServiceRequest> request(RequestId id) {
        return market.book().get(id);
    }

    /** Where the price of a request is while it is open, if it is not free. */
    public static EscrowId escrow(RequestId id) {
        return Payments.escrow(id);
    }

    public Optional<ServiceOffer> offer(TypeId type, ClientId provider) {
        return market.registry().offer(type, provider);
    }

    public Optional<RequestType> type(TypeId type) {
        return market.registry().type(type);
    }

    /** Nobody replied in time: the buyer has their money back. A silent provider and lost messages look the same. */
    public record RequestExpired(RequestId request, ClientId provider, long priceRefunded) implements DomainEvent {}

    /** The reply was accepted and paid, in the same command. */
    public record RequestReplied(RequestId request, ClientId provider, long priceCharged) implements DomainEvent {}
}
