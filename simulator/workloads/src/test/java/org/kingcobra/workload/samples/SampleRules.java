package org.kingcobra.workload.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.kingcobra.bft.model.ClientId;

/** The checks of the sample services, which the search and the examples share. */
final class SampleRules {
    private SampleRules() {}

    static void checkPolicies(FrostCover service, Books books) {
        Map<ClientId, Long> gains = new TreeMap<>();
        for (FrostCover.Policy policy : service.policies()) {
            long cover = policy.offer().cover();
            long premiums = policy.premiums() * policy.offer().premium();
            long paid = cover * policy.frosts().size() / FrostCover.FROSTS_MAX;
            long spent = switch (policy.state()) {
                case FrostCover.Offered _, FrostCover.Covered _, FrostCover.Lapsed _ -> cover;
                case FrostCover.Withdrawn _, FrostCover.PaidOut _, FrostCover.Expired _ -> paid;
            };
            gains.merge(policy.insurer(), premiums - spent, Long::sum);
            gains.merge(policy.offer().grower(), paid - premiums, Long::sum);
            assertEquals(
                    policy.frosts().size() == FrostCover.FROSTS_MAX,
                    policy.state() instanceof FrostCover.PaidOut,
                    "the last frost ends a policy");
            if (policy.state() instanceof FrostCover.Lapsed lapsed) {
                Instant end = lapsed.term().until();
                assertTrue(policy.frosts().stream().allMatch(end::isAfter), "no frost after the term is paid");
            }
        }
        books.assertGains(gains);
    }

    static void checkWithdrawal(FrostCover.Policy policy, ClientId caller) {
        assertEquals(policy.insurer(), caller, "only the insurer withdraws an offer");
    }

    static void checkTenancies(RentalDeposits service, Books books) {
        Map<ClientId, Long> gains = new TreeMap<>();
        for (Map.Entry<Long, RentalDeposits.Tenancy> entry : service.tenancies()) {
            RentalDeposits.Tenancy tenancy = entry.getValue();
            OptionalLong paid = paidToLandlord(tenancy.state());
            gains.merge(tenancy.landlord(), paid.orElse(0), Long::sum);
            gains.merge(tenancy.tenant(), -paid.orElse(tenancy.deposit()), Long::sum);
            assertEquals(
                    service.isInCourt(entry.getKey()),
                    tenancy.state() instanceof RentalDeposits.Disputed,
                    "a deposit waits for its verdict");
            if (tenancy.state() instanceof RentalDeposits.TimedOut timedOut) {
                assertTrue(timedOut.at().compareTo(timedOut.due()) >= 0, "each side gets its whole time");
            }
        }
        books.assertGains(gains);
    }

    private static OptionalLong paidToLandlord(RentalDeposits.State state) {
        return switch (state) {
            case RentalDeposits.Agreed(long deduction) -> OptionalLong.of(deduction);
            case RentalDeposits.TimedOut timedOut -> OptionalLong.of(timedOut.deduction());
            case RentalDeposits.Enforced(long deduction, int tenantPercent) ->
                OptionalLong.of(deduction - deduction * tenantPercent / 100);
            default -> OptionalLong.empty();
        };
    }

    static void checkProposal(RentalDeposits.Tenancy before, ClientId caller) {
        assertEquals(before.landlord(), caller, "only the landlord proposes a deduction");
        assertTrue(
                before.state() instanceof RentalDeposits.Inspecting
                        || before.state() instanceof RentalDeposits.Proposed,
                "proposals end with the tenant's answer");
    }

    static void checkJobs(Transcripts service, Books books) {
        Map<ClientId, Long> gains = new TreeMap<>();
        for (Transcripts.Job job : service.jobs()) {
            switch (job.state()) {
                case Transcripts.Paid(ClientId typist, long fee) -> {
                    gains.merge(typist, fee, Long::sum);
                    gains.merge(job.customer(), -fee, Long::sum);
                }
                case Transcripts.Refunded _ -> {}
                default -> gains.merge(job.customer(), -job.price(), Long::sum);
            }
        }
        books.assertGains(gains);
    }

    static void checkCancellation(Transcripts.Job before, ClientId caller) {
        assertEquals(before.customer(), caller, "only the customer cancels a job");
        assertTrue(before.state() instanceof Transcripts.Queued, "only a queued job is cancelled");
    }
}
