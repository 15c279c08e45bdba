package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.spend;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerEvents.EscrowRefunded;
import org.kingcobra.mac.ledger.Hop;
import org.kingcobra.mac.ledger.HopKind;

/** The calls that services such as the market make to the ledger within their own commands. */
class ServicesAboveTest {
    private static final EscrowId ESCROW = new EscrowId(Listener.TAG, Codec.LONG.encode(1L));
    private static final long DEADLINE_MICROS = 1_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final Listener above = new Listener();
    private final Cast cast = Cast.withThreeCoins(above.mount());

    @Test
    void aServiceHoldsAndReleasesWhatThePayerNamed() {
        assertEquals("DONE", hold(BOB.id(), 1, 2));
        assertEquals(0, cast.ledger().balance(ALICE.id()));
        assertEquals("DONE", call(new Money.Release(ESCROW)));
        assertEquals(120, cast.ledger().balance(BOB.id()));
        assertEquals("ESCROW_UNKNOWN", call(new Money.Release(ESCROW)));
    }

    @Test
    void aServiceRefunds() {
        hold(BOB.id(), 1);
        assertEquals("DONE", call(new Money.Refund(ESCROW)));
        assertEquals(20, cast.ledger().balance(ALICE.id()));
        assertEquals("ESCROW_UNKNOWN", call(new Money.Release(ESCROW)));
    }

    @Test
    void servicesAboveReceiveTheRefundAtTheDeadline() {
        hold(CAROL.id(), 1);
        cast.harness.advanceTo(DEADLINE_MICROS);
        assertEquals(List.of(new EscrowRefunded(ESCROW, ALICE.id(), CAROL.id(), 10, true)), above.heard());
    }

    @Test
    void aHoldThatFailsForOneCoinHoldsNone() {
        assertEquals("NOT_THE_OWNER", hold(CAROL.id(), 1, 3));
        assertEquals("COIN_UNKNOWN", hold(CAROL.id(), 1, 9));
        assertEquals("COIN_IN_ESCROW", hold(CAROL.id(), 1, 1));
        assertEquals("COIN_COUNT_OUT_OF_RANGE", hold(CAROL.id()));
        assertEquals(20, cast.ledger().balance(ALICE.id()));
        assertEquals(0, cast.ledger().supply().escrowed());
    }

    @Test
    void anEscrowOfOneNameIsOpenedOnce() {
        var hold = new Money.Hold(BOB.id(), 10, TIMEOUT, "", Optional.of(ByteString.copyFromUtf8("request 1")));
        assertEquals("DONE", call(hold));
        assertEquals("ESCROW_ALREADY_OPEN", call(hold));
    }

    @Test
    void theSchemaOfClientsOmitsTheCommandsForServices() {
        ApiSchema schema = Services.schema(List.of(Ledger.mount(cast.ledger().configuration())), RecordCodec.NEWEST);
        List<String> names =
                schema.entries().stream().map(ApiSchema.Entry::name).toList();
        assertEquals(
                List.of("Collect", "Grant", "Pay", "Refund", "Release"),
                Stream.of(Money.class.getClasses())
                        .filter(type -> names.contains(RecordCodec.of(type).name()))
                        .map(Class::getSimpleName)
                        .sorted()
                        .toList());
    }

    @Test
    void aServicesChangesAreUndoneWhenItsCommandIsRefused() {
        var root = cast.harness.stateRoots().get(Ledger.NAME);
        above.next = call -> {
            Money.Held held = call.call(new Money.HoldCoins(CAROL.id(), List.of(new CoinId(1)), TIMEOUT));
            call.call(new Money.Release(held.escrow()));
            throw new RefusedException(LedgerStatus.NOT_THE_MINT);
        };
        assertEquals(
                "NOT_THE_MINT", cast.does(ALICE, ByteString.EMPTY, Listener.TAG).statusName());
        assertEquals(root, cast.harness.stateRoots().get(Ledger.NAME));
    }

    @Test
    void aPaymentMakesChangeAndSparesTheEscrows() {
        hold(BOB.id(), 2);
        assertEquals("DONE", pay(cast, ALICE, BOB, 7));
        assertEquals(3, cast.ledger().balance(ALICE.id()));
        assertEquals(107, cast.ledger().balance(BOB.id()));
        assertEquals(Optional.empty(), cast.ledger().owner(new CoinId(1)));
        assertEquals("INSUFFICIENT_FUNDS", pay(cast, ALICE, BOB, 4));
        assertEquals("DONE", pay(cast, ALICE, BOB, 3));
        assertEquals(10, cast.ledger().supply().escrowed());
        assertEquals(120, cast.ledger().supply().held() + cast.ledger().supply().escrowed());
    }

    @Test
    void manySmallCoinsAndOneLargeCoinPayTheSameAmount() {
        cast.done(Cast.MINT, new Mint(1, 100, CAROL.id()));
        assertEquals("DONE", pay(cast, CAROL, ALICE, 15));
        assertEquals("DONE", pay(cast, BOB, ALICE, 15));
        assertEquals(85, cast.ledger().balance(CAROL.id()));
        assertEquals(85, cast.ledger().balance(BOB.id()));
        assertEquals("INSUFFICIENT_FUNDS", pay(cast, Cast.MINT, CAROL, 1_000));
    }

    @Test
    void theTrailOfChangeLeadsToTheBrokenCoin() {
        assertEquals("DONE", pay(cast, BOB, CAROL, 1));
        CoinId taken = new CoinId(4);
        assertEquals(Optional.of(CAROL.id()), cast.ledger().owner(taken));
        Trail trail = cast.ledger().trail(taken).orElseThrow();
        assertEquals("", trail.reasonAgainst(taken, cast.ledger().roots()));
        assertEquals(List.of(CAROL.id(), BOB.id()), trail.holders());
        Hop origin = trail.steps().get(1).facts();
        assertEquals(HopKind.CHANGED, origin.kind());
        Trail broken = cast.ledger().trail(new CoinId(3)).orElseThrow();
        assertEquals(origin.previous(), broken.steps().get(0).facts().number());
    }

    @Test
    void aPaymentIsRefusedIfTheDenominationsAreTooLarge() {
        Cast coarse = new Cast(org.kingcobra.bft.testing.ServiceHarness.with(
                Ledger.mount(new LedgerConfiguration(Cast.MINT.id(), 1_000, List.of(10L, 50L))), above.mount()));
        coarse.done(Cast.MINT, new Mint(50, 1, ALICE.id()));
        assertEquals("AMOUNT_NOT_PAYABLE", pay(coarse, ALICE, BOB, 9));
        assertEquals("AMOUNT_NOT_PAYABLE", pay(coarse, ALICE, BOB, 25));
        assertEquals("DONE", pay(coarse, ALICE, BOB, 20));
        assertEquals(30, coarse.ledger().balance(ALICE.id()));
    }

    private static String pay(Cast group, Identity payer, Identity payee, long amount) {
        return group.does(payer, Listener.calling(new Money.Pay(payee.id(), amount)), Listener.TAG)
                .statusName();
    }

    @Test
    void aRetiredCoinHasNoOwner() {
        cast.done(ALICE, Retire.of(List.of(spend(1, 0, ALICE))));
        assertEquals(Optional.empty(), cast.ledger().owner(new CoinId(1)));
        assertEquals(Optional.empty(), cast.ledger().owner(new CoinId(4)));
        assertEquals(Optional.empty(), cast.ledger().trail(new CoinId(4)));
    }

    private String hold(ClientId payee, long... serials) {
        List<CoinId> coins =
                java.util.Arrays.stream(serials).mapToObj(CoinId::new).toList();
        return call(new Money.HoldCoins(payee, coins, TIMEOUT));
    }

    private String call(Request<?> request) {
        return cast.does(ALICE, Listener.calling(request), Listener.TAG).statusName();
    }
}
