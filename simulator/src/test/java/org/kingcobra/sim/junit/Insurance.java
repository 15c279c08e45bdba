package org.kingcobra.sim.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Set;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;

/** Claims belong to policies, which their insurers name. Adjusters must register, and an appeal needs a second one. */
final class Insurance {
    enum Bug {
        NONE,
        CLAIMS_BEFORE_SIGNING,
        SAME_ADJUSTER_REVIEWS,
        REVIEW_EXCEEDS_COVER
    }

    record Register() implements Command<Done> {}

    record Offer(String number, ClientId holder, long cover) implements Command<Done> {}

    record Sign(String number) implements Command<Done> {}

    record Report(String policy, long damage) implements Command<Claim> {}

    record Assign(long id, ClientId adjuster) implements Command<Done> {}

    record Assess(long id, long award) implements Command<Done> {}

    record Appeal(long id, String reason) implements Command<Done> {}

    record Review(long id, long award) implements Command<Done> {}

    record Settle(long id) implements Command<Long> {}

    enum Stage {
        REPORTED,
        ASSIGNED,
        ASSESSED,
        APPEALED,
        REVIEWED,
        SETTLED
    }

    enum Refusal {
        BAD_AMOUNT,
        EXISTS,
        NOT_FOUND,
        FORBIDDEN,
        CONFLICT
    }

    record Policy(ClientId insurer, ClientId holder, long cover, boolean isSigned) {}

    record Claim(long id, String policy, Stage stage, List<ClientId> adjusters, long award) {
        Claim in(Stage next, long newAward) {
            return new Claim(id, policy, next, adjusters, newAward);
        }
    }

    private final ServiceMap<ClientId, Boolean> adjusters;
    private final ServiceMap<String, Policy> policies;
    private final ServiceMap<Long, Claim> claims;

    Insurance(Definition service, Bug bug) {
        adjusters = service.map("adjusters", ClientId.class, Boolean.class);
        policies = service.map("policies", String.class, Policy.class);
        claims = service.map("claims", Long.class, Claim.class);
        service.action(Register.class, (register, call) -> adjusters.put(call.client(), true));
        service.action(Offer.class, (offer, call) -> {
            call.require(!policies.contains(offer.number()), Refusal.EXISTS);
            call.require(offer.cover() > 0, Refusal.BAD_AMOUNT);
            call.require(!offer.holder().equals(call.client()), Refusal.FORBIDDEN);
            policies.put(offer.number(), new Policy(call.client(), offer.holder(), offer.cover(), false));
        });
        service.action(Sign.class, (sign, call) -> {
            Policy policy = policies.require(sign.number(), Refusal.NOT_FOUND);
            call.require(call.client().equals(policy.holder()), Refusal.FORBIDDEN);
            call.require(!policy.isSigned(), Refusal.CONFLICT);
            policies.put(sign.number(), new Policy(policy.insurer(), policy.holder(), policy.cover(), true));
        });
        service.command(Report.class, (report, call) -> {
            Policy policy = policies.require(report.policy(), Refusal.NOT_FOUND);
            call.require(call.client().equals(policy.holder()), Refusal.FORBIDDEN);
            call.require(policy.isSigned() || bug == Bug.CLAIMS_BEFORE_SIGNING, Refusal.CONFLICT);
            call.require(report.damage() > 0, Refusal.BAD_AMOUNT);
            Claim claim = new Claim(call.nextId(), report.policy(), Stage.REPORTED, List.of(), 0);
            claims.put(claim.id(), claim);
            return claim;
        });
        declareAdjusting(service, bug);
    }

    private void declareAdjusting(Definition service, Bug bug) {
        service.action(Assign.class, (assign, call) -> {
            Claim claim = claims.require(assign.id(), Refusal.NOT_FOUND);
            call.require(
                    call.client().equals(policyOf(claim).insurer()) && isNeutral(assign.adjuster(), claim),
                    Refusal.FORBIDDEN);
            call.require(claim.stage() == Stage.REPORTED, Refusal.CONFLICT);
            claims.put(
                    claim.id(), new Claim(claim.id(), claim.policy(), Stage.ASSIGNED, List.of(assign.adjuster()), 0));
        });
        service.action(Assess.class, (assess, call) -> {
            Claim claim = claims.require(assess.id(), Refusal.NOT_FOUND);
            call.require(claim.adjusters().contains(call.client()), Refusal.FORBIDDEN);
            call.require(claim.stage() == Stage.ASSIGNED, Refusal.CONFLICT);
            call.require(
                    assess.award() >= 0 && assess.award() <= policyOf(claim).cover(), Refusal.BAD_AMOUNT);
            claims.put(claim.id(), claim.in(Stage.ASSESSED, assess.award()));
        });
        service.action(Appeal.class, (appeal, call) -> {
            Claim claim = claims.require(appeal.id(), Refusal.NOT_FOUND);
            call.require(call.client().equals(policyOf(claim).holder()), Refusal.FORBIDDEN);
            call.require(claim.stage() == Stage.ASSESSED, Refusal.CONFLICT);
            claims.put(claim.id(), claim.in(Stage.APPEALED, claim.award()));
        });
        service.action(Review.class, (review, call) -> {
            Claim claim = claims.require(review.id(), Refusal.NOT_FOUND);
            call.require(
                    isNeutral(call.client(), claim)
                            && (bug == Bug.SAME_ADJUSTER_REVIEWS
                                    || !claim.adjusters().contains(call.client())),
                    Refusal.FORBIDDEN);
            call.require(claim.stage() == Stage.APPEALED, Refusal.CONFLICT);
            call.require(
                    review.award() >= claim.award()
                            && (bug == Bug.REVIEW_EXCEEDS_COVER
                                    || review.award() <= policyOf(claim).cover()),
                    Refusal.BAD_AMOUNT);
            claims.put(
                    claim.id(),
                    new Claim(
                            claim.id(),
                            claim.policy(),
                            Stage.REVIEWED,
                            List.of(claim.adjusters().getFirst(), call.client()),
                            review.award()));
        });
        service.command(Settle.class, (settle, call) -> {
            Claim claim = claims.require(settle.id(), Refusal.NOT_FOUND);
            call.require(call.client().equals(policyOf(claim).insurer()), Refusal.FORBIDDEN);
            call.require(claim.stage() == Stage.ASSESSED || claim.stage() == Stage.REVIEWED, Refusal.CONFLICT);
            claims.put(claim.id(), claim.in(Stage.SETTLED, claim.award()));
            return claim.award();
        });
    }

    private Policy policyOf(Claim claim) {
        return policies.require(claim.policy(), Refusal.NOT_FOUND);
    }

    private boolean isNeutral(ClientId adjuster, Claim claim) {
        Policy policy = policyOf(claim);
        return adjusters.contains(adjuster)
                && !List.of(policy.insurer(), policy.holder()).contains(adjuster);
    }

    static void describe(Sim sim, Bug bug) {
        sim.service(service -> new Insurance(service, bug))
                .always(office -> office.claims.values().forEach(claim -> {
                    Policy policy = office.policyOf(claim);
                    assertTrue(policy.isSigned(), "CLAIMS_BEFORE_SIGNING");
                    assertEquals(
                            claim.adjusters().size(),
                            Set.copyOf(claim.adjusters()).size(),
                            "SAME_ADJUSTER_REVIEWS");
                    assertTrue(
                            claim.stage() != Stage.SETTLED || claim.award() <= policy.cover(), "REVIEW_EXCEEDS_COVER");
                }));
    }
}
