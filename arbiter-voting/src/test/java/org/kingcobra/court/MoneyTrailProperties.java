package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.kingcobra.court.CourtCommands.Contest;
import org.kingcobra.court.CourtFixture.Trader;
import org.kingcobra.court.client.Judge;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.Money;

/** A missing hop gives the accused the benefit of the doubt. */
class MoneyTrailProperties {
    private static final int RETENTION_DAYS = 400;
    private static final Judge OF_STOLEN_MONEY = matter -> matter.money()
                    .filter(trail -> trail.provesOrigin(CourtFixture.key("thief")))
                    .isPresent()
            ? Panel.Vote.UPHOLD
            : Panel.Vote.REJECT;

    /** The accused gets or pays an amount each day. Later, the same escrow is judged each day, while those hops expire. */
    @Property(tries = 30)
    void verdictMovesOnlyTowardsAcquittalAsHopsLeaveTheLedger(
            @ForAll @Size(min = 1, max = 5) List<@IntRange(min = -9, max = 60) Integer> amounts) {
        CourtFixture court = new CourtFixture(List.of(OF_STOLEN_MONEY), Deposits.MOUNT);
        List<Trader> sources = List.of(court.trader("thief", 1_000), court.trader("employer", 1_000));
        Trader claimant = court.trader("claimant", 100);
        Trader accused = court.trader("accused", 0);
        sources.get(0).client.call(new Money.Pay(accused.key, 50));
        for (int amount : amounts) {
            court.pass(Duration.ofDays(1));
            if (amount > 0) {
                sources.get(amount % 2).client.call(new Money.Pay(accused.key, amount));
            } else {
                accused.client.call(new Money.Pay(claimant.key, Math.max(1, -amount)));
            }
        }
        EscrowId escrow = accused.client.call(new Deposits.Lock(claimant.key, accused.balance() - 1));
        court.pass(Duration.ofDays(RETENTION_DAYS - amounts.size()).minusHours(12));

        Verdict before = judge(court, claimant, accused, escrow);
        assertEquals(MoneyTrail.End.ORIGIN, trailOf(before).end());
        for (int day = 0; day <= amounts.size() + 1; day++) {
            court.pass(Duration.ofDays(1));
            Verdict after = judge(court, claimant, accused, escrow);
            MoneyTrail rest = trailOf(after);
            assertTrue(before.isForClaimant() || !after.isForClaimant(), after::toString);
            assertEquals(trailOf(before).exchanges().subList(0, rest.exchanges().size()), rest.exchanges());
            assertEquals(
                    rest.end() == MoneyTrail.End.MISSING
                            ? Optional.empty()
                            : trailOf(before).origin(),
                    rest.origin());
            before = after;
        }
        assertEquals(MoneyTrail.End.MISSING, trailOf(before).end());
        assertFalse(before.isForClaimant());
    }

    private static Verdict judge(CourtFixture court, Trader claimant, Trader accused, EscrowId escrow) {
        long number = claimant.client.call(new Deposits.ClaimEscrow(accused.key, escrow));
        accused.client.call(new Contest(number));
        court.run();
        return court.verdict(number);
    }

    private static MoneyTrail trailOf(Verdict verdict) {
        return ((Verdict.Decision) verdict.ground()).matter().money().orElseThrow();
    }
}
