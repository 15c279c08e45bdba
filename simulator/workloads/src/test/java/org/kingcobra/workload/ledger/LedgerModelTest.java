package org.kingcobra.workload.ledger;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.ClientRequests.ClientOf;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerCommands.Transfer;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.BalanceAt;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Spend;
import org.kingcobra.mac.Supply;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.consortium.InvariantViolationException;
import org.kingcobra.workload.ledger.ModelReader.Role;

/** Feeds a ledger and its model different commands, and expects the model to notice. */
class LedgerModelTest {
    private static final Identity ALICE = ServiceHarness.identity("alice");
    private static final ClientId BOB = ServiceHarness.identity("bob").id();
    private static final ClientId CAROL = ServiceHarness.identity("carol").id();
    private static final Request<?> UNKNOWN_TO_THE_MODEL = new ClientOf(ClientKey.of(BOB));

    private final LedgerSetup setup = new LedgerSetup(
            ServiceHarness.groupId(), LedgerConfiguration.defaults(ALICE.id(), 1_000), LedgerSetup.AMPLE_BYTES, 1);
    private final ServiceHarness harness = ServiceHarness.with(setup.mounts().toArray(Mount[]::new));
    private final LedgerView ledger =
            new LedgerView(harness.unwrap(BatchExecutor.class).state());
    private final LedgerModel model = new LedgerModel(setup);

    @BeforeEach
    void mint() {
        order(new Mint(5, 3, ALICE.id()));
    }

    @Test
    void modelAndLedgerAgreeOnPaymentsDoubleSpendsAndRetirements() {
        order(spend(1, BOB));
        order(spend(1, CAROL));
        order(spend(7, CAROL));
        order(new Retire(List.of(new CoinId(2))));
        order(new Retire(List.of(new CoinId(2))));
        order(new Money.Pay(BOB, 3, "tea"));
        order(new Money.Pay(BOB, 3, "too dear"));
        model.audit.run(ledger);

        assertEquals(
                new Supply(1_000, 15, 10, 0, 5), model.accounts.supply(new Asset(Asset.FIRST, ALICE.id(), 0, 1_000)));
    }

    @Test
    void eachQueryOfTheLedgerIsGeneratedAndHasARule() {
        LedgerQueryGenerator queries = new LedgerQueryGenerator(model, RandomStream.named(1, "queries"));
        // Some generated queries are refused on purpose.
        for (Query<?> query :
                Iterables.concat(queries.all(ALICE.id()), queries.all(ALICE.id()), queries.all(ALICE.id()))) {
            order(query);
            order(new Cashier.PassOn(NamedRequest.payloadOf(query)));
            order(Cashier.Ask.of(query));
        }

        Set<String> declared = Stream.of(LedgerQueries.class.getClasses())
                .filter(Query.class::isAssignableFrom)
                .map(Class::getSimpleName)
                .collect(toSet());
        Set<Role> readers = Set.of(Role.ISSUER, Role.CALLING_SERVICE, Role.ASKING_SERVICE);
        assertEquals(
                declared,
                Maps.filterValues(model.confirmed, roles -> roles.containsAll(readers))
                        .keySet());
    }

    @Test
    void aClosedPeriodThatChangesIsFound() {
        model.closedPeriods.remember(model.reader(BOB, ledger), new BalanceAt(BOB, ledger.now()), 7L);

        var found = assertThrows(InvariantViolationException.class, () -> model.audit.run(ledger));
        assertTrue(String.valueOf(found.getMessage()).endsWith("has changed from 7 to 0"), found::getMessage);
    }

    @Test
    void aCoinThatWentToTheWrongReceiverIsFound() {
        assertFound("the payment should be", spend(1, CAROL), spend(1, BOB));
    }

    @Test
    void anotherCoinOfTheSameValueIsFound() {
        assertFound("coin 1 has gone from", spend(2, BOB), spend(1, BOB));
    }

    @Test
    void valueThatNobodyMintedIsFound() {
        assertFound("no request explains", new Mint(5, 1, BOB), UNKNOWN_TO_THE_MODEL);
    }

    @Test
    void aCoinThatIsGoneThoughNobodyRetiredItIsFound() {
        assertFound("no request explains [Sent", new Retire(List.of(new CoinId(1))), UNKNOWN_TO_THE_MODEL);
    }

    @Test
    void aPaymentOfAnotherAmountIsFound() {
        assertFound("the payment should be", new Money.Pay(BOB, 4), new Money.Pay(BOB, 3));
    }

    @Test
    void aPaymentInAnotherAssetIsFound() {
        order(new DefineAsset("EUR", ALICE.id()));
        order(new Mint(5, 3, ALICE.id()).in("EUR"));

        assertFound("the payment should be", new Money.Pay(BOB, 3).in("EUR"), new Money.Pay(BOB, 3));
    }

    @Test
    void aPaymentFromAFrozenAccountIsFound() {
        model.accounts.freezers.put(new ModelAccount(ALICE.id(), Asset.FIRST), Cashier.ACCOUNT);

        assertFound("the reasons for a refusal should be [ACCOUNT_FROZEN]", spend(1, BOB), spend(1, BOB));
    }

    @Test
    void theRefusalOfAFundedPaymentIsFound() {
        assertFound("the reasons for a refusal should be []", new Money.Pay(BOB, 16), new Money.Pay(BOB, 15));
    }

    private static Transfer spend(int serial, ClientId receiver) {
        return new Transfer(List.of(new Spend(new CoinId(serial), 0, receiver)));
    }

    private void assertFound(String start, Request<?> forLedger, Request<?> forModel) {
        var found = assertThrows(InvariantViolationException.class, () -> order(forLedger, forModel));
        assertTrue(String.valueOf(found.getMessage()).startsWith(start), found::getMessage);
    }

    private void order(Request<?> request) {
        order(request, request);
    }

    private void order(Request<?> forLedger, Request<?> forModel) {
        int eventsBefore = harness.events().size();
        Reply reply = harness.execute(ALICE, forLedger);
        BatchExecutor.OperationListener listener = model.following(ledger);
        harness.events().stream()
                .skip(eventsBefore)
                .forEach(event -> listener.published(event.topic(), event.payload()));
        listener.executed(new OperationId(ALICE.id(), 1), RequestedOperation.of(forModel), reply);
    }
}
