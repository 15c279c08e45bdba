package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.court.CourtFixture.GOOD;
import static org.kingcobra.court.CourtFixture.PRICE;
import static org.kingcobra.court.CourtFixture.assertRefused;
import static org.kingcobra.court.CourtFixture.key;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.court.CourtCommands.Appeal;
import org.kingcobra.court.CourtCommands.Attend;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Contest;
import org.kingcobra.court.CourtCommands.Dismiss;
import org.kingcobra.court.CourtCommands.LookUpCase;
import org.kingcobra.court.CourtCommands.RevealNonce;
import org.kingcobra.court.CourtCommands.RevealVote;
import org.kingcobra.court.CourtCommands.SealVote;
import org.kingcobra.court.CourtFixture.Trader;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.TypeTerms;

/** Requests about an arbiter, a case or a payment that does not exist. */
class RefusalsTest {
    private final CourtFixture court = CourtFixture.withRoll(5, 0, Services.mount("bailiff", RefusalsTest::bailiff));

    /** Tries to pay out the escrow of a request, behind the market's back. */
    record Seize(RequestId request) implements Command<Long> {}

    private static Object bailiff(Definition service) {
        service.command(
                Seize.class,
                (seize, call) -> call.call(new Money.Release(call.advanced()
                        .service(MarketService.class)
                        .escrow(seize.request())
                        .orElseThrow())));
        return service;
    }

    @Test
    void onlyAKeyOnTheRollAttendsOrIsDismissed() {
        assertRefused(CourtStatus.NOT_AN_ARBITER, court.harness.client("stranger"), new Attend());
        assertRefused(CourtStatus.NOT_AN_ARBITER, court.authority, new Dismiss(key("stranger")));

        Client arbiter = court.harness.client("arbiter 0");
        arbiter.call(new Attend());
        court.authority.call(new Dismiss(arbiter.id()));
        assertRefused(CourtStatus.NOT_AN_ARBITER, arbiter, new Attend());
    }

    @Test
    void everyRequestAboutAnUnknownCaseIsRefused() {
        for (Request<?> request : List.<Request<?>>of(
                new Concede(7),
                new Contest(7, Digest.ZERO, false),
                new RevealNonce(7, Digest.ZERO),
                new SealVote(7, 0, Digest.ZERO),
                new RevealVote(7, Panel.Vote.UPHOLD, Digest.ZERO),
                new Appeal(7),
                new LookUpCase(7))) {
            assertRefused(CourtStatus.CASE_UNKNOWN, court.harness.client("arbiter 0"), request);
        }
    }

    @Test
    void noOtherServiceReleasesTheEscrowOfARequest() {
        TypeId undisputed = new TypeId(2);
        court.authority.call(new DefineType(undisputed, "advice", Optional.empty(), TypeTerms.NONE));
        Trader seller = court.seller("seller", 0);
        seller.client.call(new RegisterOffer(
                undisputed, "advice", PRICE, CourtFixture.micros(CourtFixture.FRAME), Optional.empty()));
        RequestId request = court.trader("buyer", 0)
                .order(undisputed, Optional.of(seller.key), PRICE)
                .id();
        assertRefused(LedgerStatus.HELD_BY_A_SERVICE, court.authority, new Seize(request));

        seller.client.call(new ReplyToRequest(request, PRICE, GOOD));
        assertEquals(PRICE, seller.balance());
    }
}
