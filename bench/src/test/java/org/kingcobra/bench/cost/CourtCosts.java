package org.kingcobra.bench.cost;

import static org.kingcobra.bench.cost.MarketCosts.BOB;
import static org.kingcobra.bench.cost.MarketCosts.EVE;
import static org.kingcobra.bench.cost.MarketCosts.MINT;
import static org.kingcobra.bench.cost.MarketCosts.asked;
import static org.kingcobra.bench.cost.MarketCosts.commands;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.kingcobra.bench.cost.ServiceCosts.Asked;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtCase;
import org.kingcobra.court.CourtCommands.AcceptGoods;
import org.kingcobra.court.CourtCommands.Cite;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Contest;
import org.kingcobra.court.CourtCommands.Dismiss;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.CourtCommands.Enroll;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtCommands.Leave;
import org.kingcobra.court.CourtCommands.ListCases;
import org.kingcobra.court.CourtCommands.ListMembers;
import org.kingcobra.court.CourtCommands.LookUpTree;
import org.kingcobra.court.CourtCommands.RevealNonce;
import org.kingcobra.court.CourtCommands.RevealVote;
import org.kingcobra.court.CourtCommands.SealVote;
import org.kingcobra.court.CourtCommands.SummarizeMembers;
import org.kingcobra.court.CourtLimits;
import org.kingcobra.court.CourtRules;
import org.kingcobra.court.Panel;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.ReplyToRequest;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.MessageId;
import org.kingcobra.market.PurchaseOrder;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.TypeTerms;

/**
 * The court's rows. The roll is full, the bodies are as large as the market allows, and Eve is a party to many cases.
 * Nothing costs money here, so that no row ends for lack of it.
 */
public final class CourtCosts {
    private static final int MANY = 8_192;
    private static final int CASES = MarketLimits.OPEN_REQUESTS_PER_BUYER;
    private static final TypeId TYPE = new TypeId(1);
    private static final ByteString LARGE = ByteString.copyFrom(new byte[MarketLimits.BODY_BYTES]);
    private static final Digest NONCE = Digest.ZERO;

    public static final ServiceCosts COMMANDS = court(IntStream.range(0, CourtLimits.ARBITERS)
                    .mapToObj(CourtCosts::outsider)
                    .toList())
            .add("join, leave", replica -> {
                replica.advanceTo(MarketCosts.START_MICROS);
                return commands(MANY, i -> i % 2 == 0 ? new Join("eve") : new Leave());
            })
            .add("enroll, dismiss", replica -> {
                asked(replica, MINT, 1, i -> new Dismiss(outsider(0)));
                List<ByteString> changes = MarketCosts.payloads(
                        MANY, i -> i % 2 == 0 ? new Enroll(outsider(MANY + i)) : new Dismiss(outsider(MANY + i - 1)));
                return new Asked(MINT, NamedRequest.TAG, changes);
            })
            .add("cite", replica -> {
                asked(replica, EVE, 1, i -> new Join("eve"));
                return commands(MANY, i -> new Cite(outsider(i % CourtLimits.CITATIONS_PER_MEMBER), 1));
            })
            .add("reply, with a window", replica -> {
                orders(replica, BOB, EVE);
                return commands(CASES, i -> new ReplyToRequest(request(BOB, i), 0, LARGE));
            })
            .add("accept goods", replica -> {
                trades(replica, EVE, BOB);
                return commands(CASES, i -> new AcceptGoods(request(EVE, i)));
            })
            .add("dispute", replica -> {
                trades(replica, EVE, BOB);
                return commands(CASES, i -> dispute(EVE, i));
            })
            .add("concede", replica -> {
                disputes(replica, BOB, EVE);
                return commands(CASES, i -> new Concede(1 + i));
            })
            .add("contest", replica -> {
                disputes(replica, BOB, EVE);
                return commands(CASES, CourtCosts::contest);
            })
            .add("reveal nonce, draw", replica -> {
                disputes(replica, EVE, BOB);
                forEachCase(replica, BOB, CourtCosts::contest);
                return commands(CASES, i -> new RevealNonce(1 + i, NONCE));
            })
            .add("list cases", replica -> {
                disputes(replica, BOB, EVE);
                return commands(MANY, i -> new ListCases(Optional.empty(), 0));
            })
            .add("list members", replica -> commands(MANY, i -> new ListMembers(Optional.empty())))
            .add("summarize members", replica -> commands(MANY, i -> new SummarizeMembers()))
            .add("look up the tree", replica -> commands(MANY, i -> new LookUpTree()));

    /** Eve is the whole roll, so each of her votes ends a phase or a case. */
    public static final ServiceCosts OF_ONE_ARBITER = court(List.of(EVE.id()))
            .add("seal vote", replica -> {
                panels(replica);
                return commands(CASES, CourtCosts::seal);
            })
            .add("reveal vote, verdict", replica -> {
                panels(replica);
                forEachCase(replica, EVE, CourtCosts::seal);
                return commands(CASES, i -> new RevealVote(1 + i, Panel.Vote.REJECT, NONCE));
            });

    private CourtCosts() {}

    private static ServiceCosts court(List<ClientId> roll) {
        return new ServiceCosts(
                "court",
                Ledger.mount(
                        LedgerConfiguration.defaults(MINT.id(), Long.MAX_VALUE).withGrant(MarketService.TAG)),
                MarketService.mount(MINT.id()),
                Court.mount(CourtRules.defaults(MINT.id(), roll).withBond(0).withFeePerSeat(0)));
    }

    private static void orders(ServiceHarness replica, Identity buyer, Identity seller) {
        TypeTerms terms = TypeTerms.NONE.withDisputeWindowMicros(MarketLimits.DAY_MICROS);
        asked(replica, seller, 1, i -> new Join("seller"));
        asked(replica, seller, 1, i -> new DefineType(TYPE, "goods", Optional.empty(), terms));
        asked(replica, seller, 1, i -> new RegisterOffer(TYPE, "goods", 0, 0, Optional.empty()));
        forEachCase(
                replica,
                buyer,
                i -> new PurchaseOrder(
                        request(buyer, i).message(), TYPE, Optional.empty(), 0, List.of(), 0, LARGE, Optional.empty()));
    }

    private static void trades(ServiceHarness replica, Identity buyer, Identity seller) {
        orders(replica, buyer, seller);
        forEachCase(replica, seller, i -> new ReplyToRequest(request(buyer, i), 0, LARGE));
    }

    private static void disputes(ServiceHarness replica, Identity buyer, Identity seller) {
        trades(replica, buyer, seller);
        forEachCase(replica, buyer, i -> dispute(buyer, i));
    }

    private static void panels(ServiceHarness replica) {
        disputes(replica, MINT, BOB);
        forEachCase(replica, BOB, CourtCosts::contest);
        forEachCase(replica, MINT, i -> new RevealNonce(1 + i, NONCE));
    }

    /** One command a batch, because all of them together would exceed the client's share of one. */
    private static void forEachCase(ServiceHarness replica, Identity client, IntFunction<Request<?>> command) {
        IntStream.range(0, CASES)
                .forEach(i -> replica.execute(client, command.apply(i)).orThrow());
    }

    private static RequestId request(Identity buyer, int number) {
        return new RequestId(buyer.id(), new MessageId(0, 1, 1 + number));
    }

    private static Dispute dispute(Identity buyer, int number) {
        return new Dispute(request(buyer, number), CourtCase.commitment(NONCE));
    }

    private static Contest contest(int number) {
        return new Contest(1 + number, NONCE, /* appealIfAbsent= */ true);
    }

    private static SealVote seal(int number) {
        return new SealVote(1 + number, 0, Panel.seal(EVE.id(), Panel.Vote.REJECT, NONCE));
    }

    private static ClientId outsider(int number) {
        return new ClientId(
                Digest.of(ByteString.copyFromUtf8("stranger " + number)).bytes());
    }
}
