package org.kingcobra.workload.samples;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.court.Disputes;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Money;

/**
 * Keeps tenants' deposits in escrow. After the tenant moves out, the landlord has two weeks to propose a deduction, and
 * may lower it later. The tenant has a week to answer each proposal, and silence accepts it. An objection goes to the
 * court, whose award is paid after a stay of two days.
 */
public final class RentalDeposits {
    /** The mistake that an instance makes. */
    public enum Bug {
        NONE,
        /** The timer of an earlier proposal cuts short the time to answer a lower one. */
        STALE_RESPONSE_TIMER,
        /** The end of the response time pays the landlord although the court has the case. */
        TIMEOUT_IGNORES_DISPUTE,
        /** During the stay, the landlord can replace the court's award with a new proposal. */
        PROPOSAL_REPLACES_AWARD,
        /** The payment after the stay rounds the landlord's share of a split down, and not the tenant's. */
        AWARD_ROUNDS_WRONG_SHARE
    }

    public enum Refusal {
        INVALID_AMOUNT,
        OWN_LANDLORD,
        UNKNOWN_TENANCY,
        NOT_YOUR_TENANCY,
        WRONG_STATE
    }

    public record LodgeDeposit(ClientId landlord, long deposit) implements Command<Long> {}

    public record MoveOut(long tenancy) implements Command<Done> {}

    public record ProposeDeduction(long tenancy, long amount) implements Command<Done> {}

    public record AgreeToDeduction(long tenancy) implements Command<Done> {}

    /** Answers with the number of the case. */
    public record ObjectToDeduction(long tenancy, String reason) implements Command<Long> {}

    public record ShowTenancy(long tenancy) implements Query<Tenancy> {}

    /** All times in a state are running times. */
    public sealed interface State {}

    public record Occupied() implements State {}

    public record Inspecting(Duration due) implements State {}

    public record Proposed(long deduction, Duration due) implements State {}

    public record Disputed(long deduction, Duration due) implements State {}

    public record Awarded(long deduction, int tenantPercent) implements State {}

    public record Agreed(long deduction) implements State {}

    public record TimedOut(long deduction, Duration due, Duration at) implements State {}

    public record Enforced(long deduction, int tenantPercent) implements State {}

    public record Tenancy(ClientId tenant, ClientId landlord, long deposit, EscrowId escrow, State state) {
        Tenancy with(State next) {
            return new Tenancy(tenant, landlord, deposit, escrow, next);
        }
    }

    record InspectionEnded(long tenancy) {}

    /** Each proposal is lower than the one before, so its amount identifies it. */
    record ResponseTimeEnded(long tenancy, long deduction) {}

    record StayEnded(long tenancy) {}

    static final Duration INSPECTION_TIME = Duration.ofDays(14);
    static final Duration RESPONSE_TIME = Duration.ofDays(7);
    static final Duration STAY = Duration.ofDays(2);
    private static final long DEPOSIT_MAX = 1_000_000_000;

    private final Bug bug;
    private final ServiceMap<Long, Tenancy> tenancies;
    private final Disputes<Long> objections;

    public RentalDeposits(Definition service, Bug bug) {
        this.bug = bug;
        tenancies = service.map("tenancies", Long.class, Tenancy.class);
        objections = Disputes.declare(
                service,
                "unfair deduction",
                Long.class,
                (id, verdict, call) -> award(id, verdict.isForClaimant() ? 100 : 0, call),
                (id, split, call) -> award(id, split.claimantPercent(), call));
        service.requires(Money.Hold.class);
        service.command(LodgeDeposit.class, this::lodge);
        service.action(MoveOut.class, (move, call) -> moveOut(move.tenancy(), call));
        service.action(ProposeDeduction.class, this::propose);
        service.action(AgreeToDeduction.class, (agree, call) -> agree(agree.tenancy(), call));
        service.command(ObjectToDeduction.class, this::object);
        service.query(ShowTenancy.class, show -> tenancy(show.tenancy()));
        service.timer(InspectionEnded.class, (ended, call) -> endInspection(ended.tenancy(), call));
        service.timer(ResponseTimeEnded.class, this::endResponseTime);
        service.timer(StayEnded.class, (ended, call) -> enforce(ended.tenancy(), call));
    }

    List<Map.Entry<Long, Tenancy>> tenancies() {
        return tenancies.entries().toList();
    }

    Tenancy tenancy(long id) {
        return tenancies.require(id, Refusal.UNKNOWN_TENANCY);
    }

    boolean isInCourt(long id) {
        return objections.caseOf(id).isPresent();
    }

    private long lodge(LodgeDeposit lodge, Invocation call) {
        call.require(!lodge.landlord().equals(call.client()), Refusal.OWN_LANDLORD);
        call.require(lodge.deposit() > 0 && lodge.deposit() <= DEPOSIT_MAX, Refusal.INVALID_AMOUNT);
        EscrowId escrow =
                call.call(new Money.Hold(lodge.landlord(), lodge.deposit())).escrow();
        long id = call.nextId();
        tenancies.put(id, new Tenancy(call.client(), lodge.landlord(), lodge.deposit(), escrow, new Occupied()));
        return id;
    }

    private void moveOut(long id, Invocation call) {
        Tenancy tenancy = ofTenant(id, call);
        call.require(tenancy.state() instanceof Occupied, Refusal.WRONG_STATE);
        call.afterRunningTime(INSPECTION_TIME, new InspectionEnded(id));
        tenancies.put(id, tenancy.with(new Inspecting(call.runningTime().plus(INSPECTION_TIME))));
    }

    private void propose(ProposeDeduction proposal, Invocation call) {
        Tenancy tenancy = tenancy(proposal.tenancy());
        call.require(call.client().equals(tenancy.landlord()), Refusal.NOT_YOUR_TENANCY);
        long most = switch (tenancy.state()) {
            case Inspecting _ -> tenancy.deposit();
            case Proposed earlier -> earlier.deduction() - 1;
            case Awarded awarded when bug == Bug.PROPOSAL_REPLACES_AWARD -> awarded.deduction() - 1;
            default -> throw new RefusedException(Refusal.WRONG_STATE, "no deduction is open");
        };
        call.require(proposal.amount() > 0 && proposal.amount() <= most, Refusal.INVALID_AMOUNT);
        call.afterRunningTime(RESPONSE_TIME, new ResponseTimeEnded(proposal.tenancy(), proposal.amount()));
        Duration due = call.runningTime().plus(RESPONSE_TIME);
        tenancies.put(proposal.tenancy(), tenancy.with(new Proposed(proposal.amount(), due)));
    }

    private void agree(long id, Invocation call) {
        long deduction = proposalOf(ofTenant(id, call)).deduction();
        settle(id, deduction, new Agreed(deduction), call);
    }

    private long object(ObjectToDeduction objection, Invocation call) {
        long id = objection.tenancy();
        Tenancy tenancy = ofTenant(id, call);
        Proposed proposed = proposalOf(tenancy);
        tenancies.put(id, tenancy.with(new Disputed(proposed.deduction(), proposed.due())));
        return objections
                .about(tenancy.escrow())
                .open(call, id, tenancy.landlord(), "Is the deduction unfair?", objection.reason());
    }

    private void award(long id, int tenantPercent, Invocation call) {
        Tenancy tenancy = tenancy(id);
        if (tenancy.state() instanceof Disputed disputed) {
            call.afterRunningTime(STAY, new StayEnded(id));
            tenancies.put(id, tenancy.with(new Awarded(disputed.deduction(), tenantPercent)));
        }
    }

    private void endInspection(long id, Invocation call) {
        if (tenancy(id).state() instanceof Inspecting inspecting) {
            settle(id, 0, new TimedOut(0, inspecting.due(), call.runningTime()), call);
        }
    }

    private void endResponseTime(ResponseTimeEnded ended, Invocation call) {
        long id = ended.tenancy();
        switch (tenancy(id).state()) {
            case Proposed open
            when open.deduction() == ended.deduction() || bug == Bug.STALE_RESPONSE_TIMER ->
                settle(id, open.deduction(), new TimedOut(open.deduction(), open.due(), call.runningTime()), call);
            case Disputed open
            when bug == Bug.TIMEOUT_IGNORES_DISPUTE ->
                settle(id, open.deduction(), new TimedOut(open.deduction(), open.due(), call.runningTime()), call);
            default -> {}
        }
    }

    /** The tenant's share of the deduction is rounded down, as the court rounds a claimant's share. */
    private void enforce(long id, Invocation call) {
        if (tenancy(id).state() instanceof Awarded awarded) {
            long deduction = awarded.deduction();
            long landlordsPart = bug == Bug.AWARD_ROUNDS_WRONG_SHARE
                    ? deduction * (100 - awarded.tenantPercent()) / 100
                    : deduction - deduction * awarded.tenantPercent() / 100;
            settle(id, landlordsPart, new Enforced(deduction, awarded.tenantPercent()), call);
        }
    }

    private void settle(long id, long landlordsPart, State end, Invocation call) {
        Tenancy tenancy = tenancy(id);
        if (landlordsPart > 0) {
            call.call(new Money.ReleasePart(tenancy.escrow(), tenancy.landlord(), landlordsPart));
        }
        call.call(new Money.Refund(tenancy.escrow()));
        tenancies.put(id, tenancy.with(end));
    }

    private Tenancy ofTenant(long id, Invocation call) {
        Tenancy tenancy = tenancy(id);
        call.require(call.client().equals(tenancy.tenant()), Refusal.NOT_YOUR_TENANCY);
        return tenancy;
    }

    private static Proposed proposalOf(Tenancy tenancy) {
        if (tenancy.state() instanceof Proposed proposed) {
            return proposed;
        }
        throw new RefusedException(Refusal.WRONG_STATE, "no proposal awaits an answer");
    }
}
