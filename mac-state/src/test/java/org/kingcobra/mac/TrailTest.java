package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.CONFIGURATION;
import static org.kingcobra.mac.Cast.HOUR;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.proven;
import static org.kingcobra.mac.Cast.spend;
import static org.kingcobra.mac.Cast.transfer;
import static org.kingcobra.mac.Cast.withOneByteChanged;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.Money.Pay;

class TrailTest {
    private static final TrailOf OF_COIN = new TrailOf(new CoinId(1), 0);

    private final Cast cast = Cast.withThreeCoins();

    @BeforeEach
    void passTheCoinOn() {
        cast.done(ALICE, transfer(spend(1, 0, BOB)));
        cast.done(BOB, transfer(spend(1, 1, CAROL)));
    }

    private Trail verified(TrailOf query) {
        Trail trail =
                proven(query, cast.harness.client(MINT).receipt(query).file()).orElseThrow();
        assertEquals("", trail.reasonAgainst(trail.head()));
        return trail;
    }

    @Test
    void aReceiptProvesEveryHolderNewestFirst() {
        Trail trail = verified(OF_COIN);
        assertEquals(List.of(CAROL.id(), BOB.id(), ALICE.id()), trail.holders());
        assertTrue(trail.isComplete());
    }

    @Test
    void theTrailOfChangeLeadsToTheBrokenCoin() {
        cast.done(CAROL, new Pay(MINT.id(), 3));
        assertEquals(
                List.of(MINT.id(), CAROL.id(), BOB.id(), ALICE.id()),
                verified(new TrailOf(new CoinId(4), 0)).holders());
        assertEquals(
                List.of(CAROL.id(), CAROL.id(), BOB.id(), ALICE.id()),
                verified(new TrailOf(new CoinId(5), 0)).holders());
    }

    @Test
    void aReapedCoinHasATrailFromAPaymentThatGaveIt() {
        cast.done(CAROL, new Retire(List.of(OF_COIN.coin())));
        cast.refused(LedgerStatus.COIN_RETIRED, BOB, OF_COIN);
        cast.refused(LedgerStatus.COIN_UNKNOWN, BOB, new TrailOf(OF_COIN.coin(), 2));
        assertEquals(
                List.of(BOB.id(), ALICE.id()),
                verified(new TrailOf(OF_COIN.coin(), 3)).holders());
    }

    @Test
    void eachPageProvesTheNext() {
        cast.repeat(CAROL, Trail.HOPS_MAX, (call, i) -> call.call(new Pay(CAROL.id(), 10)));
        Hop.Source next = verified(OF_COIN).next().orElseThrow();
        Trail rest = cast.call(MINT, new TrailOf(next.coin().id(), next.payment()));
        assertEquals("", rest.reasonAgainst(next.digest()));
        assertEquals(3, rest.hops().size());
    }

    @Test
    void aTrailThatReachesTheRetentionSaysSo() {
        cast.harness.advance(CONFIGURATION.retention().plus(HOUR));
        cast.repeat(CAROL, 2, (call, i) -> call.call(new Pay(CAROL.id(), 10)));
        Trail trail = verified(OF_COIN);
        assertEquals(2, trail.hops().size());
        assertTrue(trail.isTruncated() && !trail.isComplete());
        assertTrue(verified(new TrailOf(new CoinId(3), 0)).isTruncated());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "12", "02", "01", "021", "0122"})
    void aRemovedSwappedOrAddedHopBreaksTheTrail(String positions) {
        Trail trail = verified(OF_COIN);
        List<Hop> hops = positions
                .chars()
                .mapToObj(digit -> trail.hops().get(digit - '0'))
                .toList();
        assertNotEquals("", new Trail(trail.coin(), trail.head(), hops, false).reasonAgainst(trail.head()));
    }

    @Test
    void noByteOfAHopCanBeChanged() {
        cast.harness.advance(HOUR);
        cast.done(CAROL, new Pay(BOB.id(), 3));
        Trail trail = verified(new TrailOf(new CoinId(4), 0));
        Hop hop = trail.hops().get(0);
        List<Hop> forgeries = withOneByteChanged(RecordCodec.of(Hop.class).encode(hop))
                .flatMap(bytes -> Encodings.decode(Hop.class, bytes).toOptional().stream())
                .toList();
        assertTrue(forgeries.size() > 3 * Digest.BYTES);
        for (Hop forged : forgeries) {
            assertNotEquals(
                    "", new Trail(trail.coin(), trail.head(), List.of(forged), true).reasonAgainst(trail.head()));
        }
    }

    @Test
    void aTrailHoldsForOneCoinAndOneHead() {
        Trail trail = verified(OF_COIN);
        assertNotEquals("", trail.reasonAgainst(Digest.ZERO));
        assertNotEquals("", new Trail(new CoinId(2), trail.head(), trail.hops(), false).reasonAgainst(trail.head()));
    }
}
