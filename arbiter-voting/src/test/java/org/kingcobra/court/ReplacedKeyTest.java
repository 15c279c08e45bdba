package org.kingcobra.court;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.court.CourtFixture.HONEST;
import static org.kingcobra.court.CourtFixture.POOR;
import static org.kingcobra.court.CourtFixture.PRICE;
import static org.kingcobra.court.CourtFixture.RESPONSE;
import static org.kingcobra.court.CourtFixture.assertRefused;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.admin.ClientRequests.ReplaceKey;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.CourtCommands.Cite;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Contest;
import org.kingcobra.court.CourtCommands.Enroll;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtCommands.LookUpCase;
import org.kingcobra.court.CourtCommands.LookUpVerdict;
import org.kingcobra.court.CourtCommands.SealVote;
import org.kingcobra.court.CourtFixture.Trader;
import org.kingcobra.court.client.Arbiter;
import org.kingcobra.court.client.CourtReader;
import org.kingcobra.court.client.Litigant;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.market.RequestId;

/** Offers, cases, seats and sentences stay with a client whose key is replaced. */
class ReplacedKeyTest {
    private static final Identity NEW_KEY = CourtFixture.identity("new key");

    private static Client replace(ServiceHarness group, Client client, Identity key) {
        client.call(ReplaceKey.signedBy(key, client.groupId(), client.id()));
        return group.client(key);
    }

    @Test
    void tradeAndDisputeContinueUnderNewKeys() {
        CourtFixture court = CourtFixture.withRoll(7, 0);
        Trader seller = court.seller("seller", 100);
        Trader buyer = court.trader("buyer", 100);
        Client newSeller = replace(court.harness, seller.client, NEW_KEY);
        court.programs.put(seller.key, new Litigant(newSeller, NEW_KEY)::step);
        RequestId request = buyer.order(seller);
        newSeller.call(new ReplyToRequest(request, PRICE, POOR));
        long number = buyer.dispute(request);
        Identity phone = CourtFixture.identity("new phone");
        Client newBuyer = replace(court.harness, buyer.client, phone);
        court.programs.put(buyer.key, new Litigant(newBuyer, phone)::step);
        assertRefused(CoreStatus.CLIENT_NOT_PERMITTED, buyer.client, new Concede(number));
        assertRefused(CoreStatus.CLIENT_NOT_PERMITTED, buyer.client, new LookUpCase(number));

        court.run();
        court.pass(RESPONSE); // The buyer's nonce is lost with its key.
        court.run();
        assertEquals(
                Verdict.Outcome.UPHELD,
                newBuyer.call(new LookUpVerdict(number)).outcome().orElseThrow());
        assertEquals(100 - 2 * PRICE, seller.balance());
        court.assertSound();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sealedVoteOutlastsItsKey(boolean isLost) {
        CourtFixture court = CourtFixture.withRoll(2, 0);
        Trader seller = court.seller("seller", 100);
        Trader buyer = court.trader("buyer", 100);
        long number = buyer.dispute(buyer.buy(seller, POOR));
        seller.client.call(new Contest(number));
        Identity old = CourtFixture.identity("arbiter 0");
        assertEquals(1, requireNonNull(court.programs.get(old.id())).get().join());
        Client client = replace(court.harness, court.harness.client(old), NEW_KEY);
        assertRefused(CourtStatus.NOT_YOUR_TURN, client, new SealVote(number, 0, Digest.ZERO));
        Arbiter arbiter = isLost ? new Arbiter(client, NEW_KEY, HONEST) : new Arbiter(client, NEW_KEY, HONEST, old);
        court.programs.put(old.id(), arbiter::step);
        court.run();
        if (isLost) {
            assertRefused(CourtStatus.WRONG_PHASE, client, new SealVote(number, 0, Digest.ZERO));
            court.pass(RESPONSE);
            court.run();
        }
        assertEquals(Verdict.Outcome.UPHELD, court.outcome(number));
    }

    @Test
    void secondKeyGivesNoSecondSeatAndEscapesNoSentence() {
        PartyMarket market = new PartyMarket();
        Client arbiter = replace(market.harness, market.client("judge 0"), NEW_KEY);
        market.client("judge").call(new Enroll(NEW_KEY.id()));
        assertEquals(
                PartyMarket.ARBITERS.size(), new CourtReader(arbiter).members().size());
        assertRefused(CourtStatus.CITES_ITSELF, arbiter, new Cite(NEW_KEY.id(), 10));
        assertRefused(CourtStatus.ACCUSES_ITSELF, arbiter, new PartyMarket.Accuse(NEW_KEY.id(), "photo"));

        market.client("ann").call(new PartyMarket.Convict(NEW_KEY.id(), CourtFixture.key("ann")));
        assertRefused(
                CourtStatus.SUSPENDED,
                replace(market.harness, arbiter, CourtFixture.identity("third key")),
                new Join("new name"));
    }
}
