package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.CONFIGURATION;
import static org.kingcobra.mac.Cast.HOUR;
import static org.kingcobra.mac.Cast.MINT;

import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.mac.Cast.Run;
import org.kingcobra.mac.LedgerQueries.BalanceAt;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.PaymentOf;
import org.kingcobra.mac.LedgerQueries.RecentPayments;
import org.kingcobra.mac.LedgerQueries.Statement;
import org.kingcobra.mac.LedgerQueries.StatementLine;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.Money.Pay;

class StatementTest {
    private static final Instant ONE_O_CLOCK = Instant.EPOCH.plus(HOUR);

    private final Cast cast = Cast.withThreeCoins();

    @Test
    void bothStatementsShowAPaymentWithoutItsChange() {
        Payment payment = cast.done(BOB, new Pay(ALICE.id(), 37, "tea"));
        assertEquals(
                new Payment(3, Instant.EPOCH, BOB.id(), ALICE.id(), 37, Optional.of("tea"), Payment.Kind.SENT),
                payment);
        assertEquals(
                new Statement(List.of(new StatementLine(2, payment, 63)), 2, 63, false),
                cast.call(BOB, new StatementOf(BOB.id(), 2)));
        assertEquals(
                new Statement(List.of(new StatementLine(2, payment, 57)), 2, 57, false),
                cast.call(ALICE, new StatementOf(ALICE.id(), 2)));
    }

    @Test
    void theAuditingMintReadsNoReference() {
        cast.done(ALICE, new Pay(BOB.id(), 10, "secret"));
        for (Query<?> query : List.<Query<?>>of(
                new StatementOf(BOB.id(), 0), new PaymentOf(3), new RecentPayments(Optional.empty(), 0))) {
            assertTrue(cast.call(BOB, query).toString().contains("secret"));
            assertFalse(cast.call(MINT, query).toString().contains("secret"));
        }
        assertFalse(cast.call(MINT, new HopsAfter(0)).toString().contains("secret"));
        assertFalse(cast.call(MINT, new TrailOf(new CoinId(1), 0)).toString().contains("secret"));
    }

    @Test
    void aStatementStartsAtADateAndComesInPagesInBothDirections() {
        cast.harness.advance(HOUR);
        cast.repeat(BOB, 60, (call, i) -> call.call(new Pay(ALICE.id(), 1)));
        Statement first = cast.call(BOB, new StatementOf(BOB.id(), ONE_O_CLOCK));
        long last = first.lines().get(LedgerQueries.PAGE_PAYMENTS - 1).payment().number();
        Statement second = cast.call(BOB, new StatementOf(BOB.id(), last));

        assertEquals(
                LongStream.rangeClosed(2, 51).boxed().toList(), Lists.transform(first.lines(), StatementLine::line));
        assertEquals(
                LongStream.rangeClosed(52, 61).boxed().toList(), Lists.transform(second.lines(), StatementLine::line));
        assertFalse(first.hasGap() || second.hasGap());
        assertEquals(
                Lists.transform(first.lines(), StatementLine::payment),
                Lists.reverse(cast.call(BOB, new RecentPayments(Optional.of(BOB.id()), last + 1))
                        .payments()));
    }

    @Test
    void aLateBillIsNotDatedBackIntoAPeriodThatHasEnded() {
        Run bill = cast.script(call -> {
            call.call(new Pay(CAROL.id(), 10));
            cast.work.count(EnvelopeWork.CLIENT_STEPS_MAX); // The other bills must wait.
        });
        cast.repeat(BOB, 3, (call, i) -> call.at(ONE_O_CLOCK.minusSeconds(60), bill));
        cast.harness.advanceTo(ONE_O_CLOCK);
        cast.done(ALICE, new Pay(CAROL.id(), 7));
        cast.harness.advance(HOUR);

        List<StatementLine> lines =
                cast.call(CAROL, new StatementOf(CAROL.id(), ONE_O_CLOCK)).lines();
        assertEquals(List.of(10L, 17L, 27L, 37L), Lists.transform(lines, StatementLine::balance));
        assertTrue(Comparators.isInOrder(
                lines, Comparator.comparing(line -> line.payment().time())));
        assertEquals(0, cast.call(CAROL, new BalanceAt(CAROL.id(), ONE_O_CLOCK)));
    }

    @Test
    void aPaymentStaysForTheRetentionAndThenLeavesAGap() {
        cast.harness.advance(CONFIGURATION.retention());
        cast.done(BOB, new Pay(CAROL.id(), 1));
        assertFalse(cast.call(BOB, new StatementOf(BOB.id(), 0)).hasGap());
        cast.harness.advance(HOUR);
        cast.done(BOB, new Pay(CAROL.id(), 1));

        assertTrue(cast.call(BOB, new StatementOf(BOB.id(), 0)).hasGap());
        cast.refused(LedgerStatus.PAYMENT_UNKNOWN, BOB, new PaymentOf(2));
        cast.refused(LedgerStatus.BEYOND_RETENTION, BOB, new BalanceAt(BOB.id(), Instant.EPOCH));
        assertEquals(100, cast.call(BOB, new BalanceAt(BOB.id(), ONE_O_CLOCK)));
    }
}
