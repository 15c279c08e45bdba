package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.court.CourtFixture.FRAME;
import static org.kingcobra.court.CourtFixture.GOOD;
import static org.kingcobra.court.CourtFixture.assertRefused;
import static org.kingcobra.court.CourtFixture.withRoll;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.advice.Qos;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.CourtFixture.Trader;
import org.kingcobra.court.client.CourtReader;
import org.kingcobra.market.RequestId;

/** An outage lowers the quality of service. Only a seller that serves others meanwhile can be accused of denial. */
class DenialTest {
    private final CourtFixture court = withRoll(5, 0);
    private final Trader seller = court.seller("seller", 100, 1_000);
    private final Trader victim = court.trader("victim", 200);
    private final Trader other = court.trader("other", 100);

    @AfterEach
    void theBooksAreRight() {
        court.assertSound();
    }

    private void deny(Trader denier) {
        RequestId ignored = victim.order(denier);
        other.buy(denier, GOOD);
        court.pass(FRAME);
        victim.dispute(ignored);
        court.run();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8, 40})
    void outageOfAnyLengthLowersQosAndRaisesNoAlarm(int timeFrames) {
        seller.stop();
        for (int frame = 0; frame < timeFrames; frame++) {
            RequestId unanswered = victim.order(seller);
            court.pass(FRAME);
            assertRefused(CourtStatus.NOT_DISPUTABLE, victim.client, new Dispute(unanswered, Digest.ZERO));
        }
        assertTrue(seller.record().availability().qosMillionths() < Qos.INITIAL_MILLIONTHS);
        assertEquals(
                new MemberRecord.Integrity(Optional.empty(), List.of()),
                seller.record().integrity());
    }

    @Test
    void sellerThatReturnsInTheSecondHalfHasOvertakenNothing() {
        RequestId unanswered = victim.order(seller);
        court.pass(FRAME.dividedBy(2));
        other.buy(seller, GOOD);
        court.pass(FRAME);
        assertRefused(CourtStatus.NOT_DISPUTABLE, victim.client, new Dispute(unanswered, Digest.ZERO));
    }

    @Test
    void crashThatLosesManyRequestsCountsOnce() {
        List<RequestId> lost =
                Stream.generate(() -> victim.order(seller)).limit(8).toList();
        other.buy(seller, GOOD);
        court.pass(FRAME);
        assertEquals(
                1,
                lost.stream()
                        .filter(request ->
                                victim.litigant.dispute(request).join().isDone())
                        .count());
        court.run();
        assertEquals(58, seller.points(Matter.DENIAL));
        victim.buy(seller, GOOD);
        assertEquals(51, seller.points(Matter.DENIAL));
    }

    @Test
    void sellersThatDenyOneBuyerAreFoundAtHerSixthRequestAndListedTogether() {
        Trader partner = court.seller("partner", 100, 1_000);
        for (int request = 0; request < 6; request++) {
            assertEquals(List.of(), court.convictions());
            deny(seller);
            deny(partner);
        }
        assertEquals(
                Map.of(victim.key, Set.of(seller.key, partner.key)),
                CourtReader.obstructions(new CourtReader(victim.client).convictions(100)));
    }
}
