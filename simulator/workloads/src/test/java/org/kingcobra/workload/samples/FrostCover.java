package org.kingcobra.workload.samples;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.ChannelRules.Unit;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.DeleteChannel;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Money;

/**
 * Frost insurance for vineyards. The insurer locks the cover in escrow, and each frost that the grower's probes prove
 * during a term pays a third of it. After a term, the grower has three days to renew the policy.
 */
public final class FrostCover {
    /** The mistake that an instance makes. */
    public enum Bug {
        NONE,
        /** Any client can withdraw an offer. */
        ANYBODY_WITHDRAWS,
        /** A frost is paid while the policy awaits its renewal. */
        PAYS_AFTER_THE_TERM,
        /** A renewal clears the frosts that were paid. */
        RENEWAL_FORGETS_FROSTS,
        /** The end of the term makes a policy renewable that has paid its whole cover. */
        TERM_END_REOPENS_POLICY
    }

    public enum Refusal {
        INVALID_TERMS,
        UNKNOWN_POLICY,
        NOT_YOUR_POLICY,
        WRONG_STATE
    }

    public record OfferCover(
            ClientId grower, long premium, long cover, int belowCelsius, int days, List<ClientId> probes)
            implements Command<Long> {}

    public record WithdrawCover(long policy) implements Command<Done> {}

    public record AcceptCover(long policy) implements Command<Done> {}

    public record RenewCover(long policy) implements Command<Done> {}

    public record ShowPolicy(long policy) implements Query<Policy> {}

    public sealed interface State {}

    public record Offered() implements State {}

    public record Withdrawn() implements State {}

    public record Covered(Term term) implements State {}

    public record Lapsed(Term term) implements State {}

    public record PaidOut() implements State {}

    public record Expired() implements State {}

    public record Term(Instant from, Instant until) {
        boolean contains(Instant time) {
            return !time.isBefore(from) && time.isBefore(until);
        }
    }

    public record Policy(
            ClientId insurer, OfferCover offer, EscrowId escrow, int premiums, List<Instant> frosts, State state) {
        Policy with(State next) {
            return new Policy(insurer, offer, escrow, premiums, frosts, next);
        }

        Policy withFrosts(List<Instant> next) {
            return new Policy(insurer, offer, escrow, premiums, next, state);
        }

        Policy withNextPremium() {
            return new Policy(insurer, offer, escrow, premiums + 1, frosts, state);
        }
    }

    record TermEnded(long policy, Term term) {}

    record RenewalTimeEnded(long policy, int premiums) {}

    static final int FROSTS_MAX = 3;
    static final Duration RENEWAL_TIME = Duration.ofDays(3);
    private static final long AMOUNT_MAX = 1_000_000_000;

    private final Bug bug;
    private final ServiceMap<Long, Policy> policies;

    public FrostCover(Definition service, Bug bug) {
        this.bug = bug;
        policies = service.map("policies", Long.class, Policy.class);
        service.requires(Money.Hold.class);
        service.requires(CreateChannel.class);
        service.command(OfferCover.class, this::offer);
        service.action(WithdrawCover.class, (withdraw, call) -> withdraw(withdraw.policy(), call));
        service.action(AcceptCover.class, (accept, call) -> accept(accept.policy(), call));
        service.action(RenewCover.class, (renew, call) -> renew(renew.policy(), call));
        service.query(ShowPolicy.class, show -> policy(show.policy()));
        service.on(ClosedRound.class, this::measured);
        service.timer(TermEnded.class, this::endTerm);
        service.timer(RenewalTimeEnded.class, this::expire);
    }

    List<Policy> policies() {
        return policies.values().toList();
    }

    Policy policy(long id) {
        return policies.require(id, Refusal.UNKNOWN_POLICY);
    }

    private long offer(OfferCover offer, Invocation call) {
        call.require(!offer.grower().equals(call.client()), Refusal.INVALID_TERMS, "nobody insures itself");
        call.require(offer.premium() > 0 && offer.premium() <= AMOUNT_MAX, Refusal.INVALID_TERMS, "premium");
        call.require(offer.cover() > 0 && offer.cover() <= AMOUNT_MAX, Refusal.INVALID_TERMS, "cover");
        call.require(offer.days() >= 1 && offer.days() <= 90, Refusal.INVALID_TERMS, "a term has 1 to 90 days");
        int probes = new TreeSet<>(offer.probes()).size();
        call.require(
                probes == offer.probes().size() && probes >= 3 && probes <= 9,
                Refusal.INVALID_TERMS,
                "name 3 to 9 different probes");
        EscrowId escrow =
                call.call(new Money.Hold(offer.grower(), offer.cover())).escrow();
        long id = call.nextId();
        policies.put(id, new Policy(call.client(), offer, escrow, 0, List.of(), new Offered()));
        return id;
    }

    private void withdraw(long id, Invocation call) {
        Policy policy = policy(id);
        call.require(call.client().equals(policy.insurer()) || bug == Bug.ANYBODY_WITHDRAWS, Refusal.NOT_YOUR_POLICY);
        call.require(policy.state() instanceof Offered, Refusal.WRONG_STATE);
        call.call(new Money.Refund(policy.escrow()));
        policies.put(id, policy.with(new Withdrawn()));
    }

    private void accept(long id, Invocation call) {
        Policy policy = policy(id);
        call.require(call.client().equals(policy.offer().grower()), Refusal.NOT_YOUR_POLICY);
        call.require(policy.state() instanceof Offered, Refusal.WRONG_STATE);
        List<Sensor> probes = Sensor.numbered(policy.offer().probes());
        ChannelRules rules = ChannelRules.periodic(
                new Unit("Cel", 2), Duration.ofMinutes(1), new BigDecimal("0.5"), /* tau= */ 1, probes);
        call.call(new CreateChannel(Long.toString(id), rules));
        beginTerm(id, policy, call);
    }

    private void renew(long id, Invocation call) {
        Policy policy = policy(id);
        call.require(call.client().equals(policy.offer().grower()), Refusal.NOT_YOUR_POLICY);
        call.require(policy.state() instanceof Lapsed, Refusal.WRONG_STATE);
        beginTerm(id, bug == Bug.RENEWAL_FORGETS_FROSTS ? policy.withFrosts(List.of()) : policy, call);
    }

    private void beginTerm(long id, Policy policy, Invocation call) {
        call.call(new Money.Pay(policy.insurer(), policy.offer().premium()));
        Term term = new Term(
                call.now(), call.now().plus(Duration.ofDays(policy.offer().days())));
        call.at(term.until(), new TermEnded(id, term));
        policies.put(id, policy.withNextPremium().with(new Covered(term)));
    }

    /** A round can arrive after the end of its term, so its own time decides. */
    private void measured(ClosedRound round, Invocation call) {
        long id = Long.parseLong(round.channel());
        Policy policy = policy(id);
        boolean isCovered = switch (policy.state()) {
            case Covered covered -> covered.term().contains(round.time());
            case Lapsed lapsed -> lapsed.term().contains(round.time()) || bug == Bug.PAYS_AFTER_THE_TERM;
            case Offered _, Withdrawn _, PaidOut _, Expired _ -> false;
        };
        BigDecimal limit = BigDecimal.valueOf(policy.offer().belowCelsius());
        boolean isFrost = round.value()
                .filter(value -> value.upper().compareTo(limit) < 0)
                .isPresent();
        if (isCovered && isFrost) {
            payFrost(id, policy, round.time(), call);
        }
    }

    private void payFrost(long id, Policy policy, Instant time, Invocation call) {
        List<Instant> frosts = new ArrayList<>(policy.frosts());
        frosts.add(time);
        long cover = policy.offer().cover();
        long part = cover * frosts.size() / FROSTS_MAX - cover * (frosts.size() - 1) / FROSTS_MAX;
        if (part > 0) {
            call.call(new Money.ReleasePart(policy.escrow(), policy.offer().grower(), part));
        }
        if (frosts.size() < FROSTS_MAX) {
            policies.put(id, policy.withFrosts(frosts));
        } else {
            close(id, policy.withFrosts(frosts).with(new PaidOut()), call);
        }
    }

    private void endTerm(TermEnded ended, Invocation call) {
        Policy policy = policy(ended.policy());
        if (policy.state() instanceof Covered || bug == Bug.TERM_END_REOPENS_POLICY) {
            policies.put(ended.policy(), policy.with(new Lapsed(ended.term())));
            call.afterRunningTime(RENEWAL_TIME, new RenewalTimeEnded(ended.policy(), policy.premiums()));
        }
    }

    private void expire(RenewalTimeEnded ended, Invocation call) {
        Policy policy = policy(ended.policy());
        if (policy.state() instanceof Lapsed && policy.premiums() == ended.premiums()) {
            close(ended.policy(), policy.with(new Expired()), call);
        }
    }

    private void close(long id, Policy closed, Invocation call) {
        call.call(new DeleteChannel(Long.toString(id)));
        call.call(new Money.Refund(closed.escrow()));
        policies.put(id, closed);
    }
}
