package org.kingcobra.workload.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.sim.check.InvariantId.DEADLINES_ARE_MET;
import static org.kingcobra.sim.check.InvariantId.FAULTS_ARE_REPORTED;
import static org.kingcobra.sim.check.InvariantId.NO_FALSE_ACCUSATION;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Ordered.Origin;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.request.MerkleTree;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtRules;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.OpenedEscrow;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Transfer;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.mac.Spend;
import org.kingcobra.market.MarketService;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.internal.event.Model.Order;
import org.kingcobra.sim.internal.event.SimEvent.Executed;
import org.kingcobra.sim.internal.event.Violations;

/** Feeds the services and their model different commands, and expects the invariants to notice. */
class MarketInvariantsTest {
    private static final Identity MINT = ServiceHarness.identity("mint");
    private static final Identity ALICE = ServiceHarness.identity("alice");
    private static final Identity BOB = ServiceHarness.identity("bob");
    private static final Identity CAROL = ServiceHarness.identity("carol");
    private static final long NOW = 1_767_225_600_000_000L;
    private static final long DEADLINE = NOW + 60_000_000;
    /** The ledger refuses it, and nothing changes. */
    private static final RequestedOperation REFUSED = spend(99, 0, BOB);

    private final ServiceHarness harness = ServiceHarness.with(
            Ledger.mount(LedgerConfiguration.defaults(MINT.id(), 1_000).withGrant(MarketService.TAG)),
            FusionService.MOUNT,
            MarketService.mount(MINT.id()),
            Court.mount(CourtRules.defaults(MINT.id(), List.of())));
    private final MarketModel model =
            new MarketModel(new ActivityCounts(), new RunningTime(/* isManual= */ true), Duration.ofDays(365));
    private final Violations findings = new Violations();
    private MarketInvariants invariants = invariants(Set.of());
    private int eventsSeen;

    private MarketInvariants invariants(Set<ClientId> cheats) {
        Order order = new Order() {
            @Override
            public long lastSequence() {
                return harness.sequence();
            }

            @Override
            public OptionalLong positionOf(OperationId id, RequestedOperation operation) {
                return OptionalLong.empty();
            }
        };
        return new MarketInvariants(
                new MarketInvariants.Known(model, new ArrayList<>(), List.of(), cheats, new ActivityCounts()),
                order,
                findings);
    }

    private static RequestedOperation spend(int serial, int hop, Identity receiver) {
        return RequestedOperation.of(new Transfer(List.of(new Spend(new CoinId(serial), hop, receiver.id()))));
    }

    private static RequestedOperation hold(Identity receiver) {
        return RequestedOperation.of(new OpenEscrow(receiver.id(), 1, DEADLINE));
    }

    private static RequestedOperation slip(long serial, Identity receiver) {
        Spend spend = new Spend(new CoinId(serial), 0, receiver.id());
        return RequestedOperation.of(new Redeem(PaymentSlip.sign(ServiceHarness.groupId(), ALICE, spend, DEADLINE)));
    }

    private Reply order(Identity who, RequestedOperation command) {
        return order(who, command, command);
    }

    /** The ledger gets one command, and the model another. */
    private Reply order(Identity who, RequestedOperation forLedger, RequestedOperation forModel) {
        Reply reply = harness.execute(who, forLedger.service(), forLedger.payload());
        long sequence = harness.sequence();
        Ordered command = new Ordered(
                sequence,
                0,
                new OperationId(who.id(), sequence),
                forModel.payload(),
                0,
                new Origin(ByteString.EMPTY, 0));
        model.answered(forModel.service(), command, reply);
        look();
        return reply;
    }

    private void look() {
        long sequence = harness.sequence();
        List<BatchOutcome.Answer> events = harness.events().stream()
                .skip(eventsSeen)
                .map(event -> {
                    Leaf.Builder leaf = Leaf.newBuilder();
                    leaf.getEventBuilder().setPayload(event.payload());
                    return new BatchOutcome.Answer(
                            Optional.empty(),
                            Optional.of(event.topic()),
                            leaf.build().toByteString());
                })
                .toList();
        eventsSeen += events.size();
        BatchOutcome execution = new BatchOutcome(sequence, harness.chainHead(), events, new MerkleTree(List.of()));
        invariants.on(new Executed(sequence, 2, List.of(), execution, harness.unwrap(BatchExecutor.class)));
    }

    private void advanceTo(long micros) {
        harness.runTo(micros);
        model.onTime(micros);
        look();
    }

    private void begin() {
        advanceTo(NOW);
        order(MINT, RequestedOperation.of(new Mint(1, 3, ALICE.id())));
    }

    private static OpenedEscrow opened(Reply held) {
        return Answer.of(held, RecordCodec.of(OpenedEscrow.class)).orThrow();
    }

    private List<InvariantId> found() {
        return findings.list().stream().map(violation -> violation.invariant()).toList();
    }

    @Test
    void promisesThatAreKeptViolateNothing() {
        begin();
        Reply held = order(ALICE, hold(BOB));
        order(ALICE, RequestedOperation.of(new Money.Release(opened(held).escrow())));
        order(ALICE, hold(CAROL));
        advanceTo(DEADLINE);
        assertEquals(List.of(), found());
    }

    @Test
    void anEscrowThatStaysOpenAfterItsDeadlineIsFound() {
        begin();
        order(ALICE, hold(BOB));
        model.onTime(DEADLINE);
        order(ALICE, RequestedOperation.of(new TotalSupply()));
        assertEquals(Set.of(DEADLINES_ARE_MET), Set.copyOf(found()));
    }

    @Test
    void aCoinThatGoesToSomebodyElseThanWasPromisedIsFound() {
        begin();
        Reply held = order(ALICE, hold(BOB), hold(CAROL));
        assertEquals(List.of(), found());
        order(ALICE, RequestedOperation.of(new Money.Release(opened(held).escrow())));
        assertEquals(List.of(DEADLINES_ARE_MET), found());
    }

    /** The model learns of the refund and of the payment together, as it does within one batch. */
    @Test
    void aRefundedCoinMayGoToTheCourtInTheSameBatch() {
        begin();
        order(MINT, RequestedOperation.of(new Mint(97, 1, ALICE.id())));
        order(ALICE, hold(BOB));
        harness.runTo(DEADLINE);
        model.onTime(DEADLINE);
        assertTrue(order(ALICE, RequestedOperation.of(new Join("alice"))).isDone());
        assertEquals(0, harness.service(LedgerService.class).balance(ALICE.id()));
        assertEquals(List.of(), found());
    }

    @Test
    void aRefundedCoinThatIsPaidToTheEscrowsPayeeIsFound() {
        begin();
        Reply held = order(ALICE, hold(BOB));
        harness.client(ALICE).call(new Money.Release(opened(held).escrow()));
        advanceTo(DEADLINE);
        assertEquals(List.of(DEADLINES_ARE_MET), found());
        assertTrue(findings.list().toString().contains("at the deadline"));
    }

    @Test
    void aSlipThatIsNotHonoredThoughItsCoinIsFreeIsFound() {
        begin();
        order(BOB, slip(1, BOB));
        assertEquals(List.of(), found());
        order(BOB, REFUSED, slip(2, BOB));
        assertEquals(List.of(DEADLINES_ARE_MET), found());
    }

    @Test
    void aPaymentInAnotherAssetThanTheMarketsIsFound() {
        begin();
        order(MINT, RequestedOperation.of(new DefineAsset("EUR", MINT.id())));
        order(MINT, RequestedOperation.of(new Mint(1, 1, ALICE.id()).in("EUR")));
        assertEquals(List.of(), found());
        order(ALICE, RequestedOperation.of(new Money.Pay(BOB.id(), 1).in("EUR")));
        assertEquals(List.of(DEADLINES_ARE_MET), found());
    }

    /** Alice promises one coin to two and is convicted: right if she is known to cheat, and a violation if she is honest. */
    @Test
    void aConvictionOfAnHonestClientIsFound() {
        begin();
        order(BOB, slip(1, BOB));
        assertEquals(List.of(), found());
        order(CAROL, slip(1, CAROL));
        assertEquals(List.of(NO_FALSE_ACCUSATION), found());
    }

    @Test
    void aConvictedCheatViolatesNothing() {
        invariants = invariants(Set.of(ALICE.id()));
        begin();
        order(BOB, slip(1, BOB));
        order(CAROL, slip(1, CAROL));
        assertEquals(List.of(), found());
    }

    @Test
    void aProvenCheatWithoutAConvictionIsFound() {
        invariants = invariants(Set.of(ALICE.id()));
        begin();
        order(BOB, slip(1, BOB));
        order(CAROL, REFUSED, slip(1, CAROL));
        assertEquals(List.of(FAULTS_ARE_REPORTED), found());
    }
}
