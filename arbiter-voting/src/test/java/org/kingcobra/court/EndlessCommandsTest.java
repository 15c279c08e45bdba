package org.kingcobra.court;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.court.CourtCommands.Cite;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.ClaimItem;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.CreateTopic;
import org.kingcobra.market.MarketCommands.DeclineRequest;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.DeleteType;
import org.kingcobra.market.MarketCommands.Deliver;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MarketCommands.MakeSuggestion;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketCommands.Subscribe;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.market.MessagingCommands.GrantRight;
import org.kingcobra.market.MessagingCommands.Grantee;
import org.kingcobra.market.MessagingCommands.Right;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.TypeTerms;

/** One party repeats a command with new arguments and keys. The state stays bounded, and another party is still served. */
@Tag("full")
class EndlessCommandsTest {
    private static final int REPEATS = 8_000;
    private static final TypeId FREE = new TypeId(1);
    private static final ByteString BODY = ByteString.copyFrom(new byte[512]);
    private static final TypeTerms DISPUTABLE = TypeTerms.NONE.withDisputeWindowMicros(MarketLimits.DAY_MICROS);

    enum Flood {
        TYPES,
        DELETED_TYPES,
        OFFERS,
        ORDERS,
        DECLINES,
        DELIVERIES,
        DISPUTES,
        VERDICTS,
        TOPICS,
        MESSAGES,
        SUBSCRIPTIONS,
        QUEUES,
        ITEMS,
        SUGGESTIONS,
        MEMBERS,
        CITATIONS
    }

    private final PartyMarket group = new PartyMarket();
    private final Client seller = group.client("bob");

    @ParameterizedTest
    @EnumSource
    void aFloodEndsInARefusalOrALevelState(Flood flood) {
        join(seller);
        seller.call(new DefineType(FREE, "goods", Optional.empty(), DISPUTABLE));
        seller.call(new RegisterOffer(FREE, "goods", 0, 0, Optional.empty()));
        seller.call(new CreateTopic("news"));
        seller.call(new GrantRight("news", Right.PUBLISH, new Grantee.Everybody()));
        seller.call(new GrantRight("news", Right.SUBSCRIBE, new Grantee.Everybody()));
        int keyUses = switch (flood) {
            case MEMBERS, SUBSCRIPTIONS -> 1;
            case CITATIONS, OFFERS -> REPEATS;
            default -> 16;
        };
        int done = 0;
        try {
            for (; done < REPEATS; done++) {
                Client eve = group.client("eve " + done / keyUses);
                if (done % keyUses == 0) {
                    fund(flood, eve);
                }
                send(flood, eve, done);
            }
        } catch (RefusedException refusal) {
            assertTrue(
                    done > 1
                            && Stream.<Enum<?>>of(
                                            CoreStatus.STORAGE_QUOTA_EXHAUSTED,
                                            MarketStatus.QUOTA_EXHAUSTED,
                                            MarketStatus.MARKET_FULL,
                                            CourtStatus.COURT_FULL,
                                            CourtStatus.TOO_MANY_CITATIONS)
                                    .anyMatch(refusal::is),
                    refusal::toString);
        }
        assertTrue(group.storage.usedBytes() < 3 * PartyMarket.STORAGE_BYTES / 2, "the storage is overdrawn");
        fund(flood, group.client("ann"));
        send(flood, group.client("ann"), REPEATS);
    }

    /** The mint is charged for each account that it opens, so its quota would end a flood of subscribers too early. */
    private void fund(Flood flood, Client client) {
        if (flood != Flood.SUBSCRIPTIONS) {
            group.mint(client.id(), 100);
        }
    }

    private void join(Client client) {
        group.mint(client.id(), 100);
        client.call(new Join("member"));
    }

    private void send(Flood flood, Client client, int number) {
        String name = "name" + number;
        DefineType type = new DefineType(new TypeId(2 + number), name, Optional.empty(), DISPUTABLE);
        Buy order = new Buy(FREE, 0, name + "x".repeat(4_000));
        switch (flood) {
            case TYPES -> client.call(type);
            case DELETED_TYPES -> {
                client.call(type);
                client.call(new DeleteType(type.type()));
            }
            case OFFERS -> {
                join(client);
                group.client(number % 2 == 0 ? "sam" : "bob").call(type);
                client.call(
                        new RegisterOffer(type.type(), name, number, 0, Optional.empty()).withLossMax(Long.MAX_VALUE));
            }
            case ORDERS -> client.call(order);
            case DECLINES -> seller.call(new DeclineRequest(client.call(order).request(), name));
            case DELIVERIES -> delivered(client, order);
            case DISPUTES -> client.call(new Dispute(delivered(client, order)));
            case VERDICTS -> seller.call(new Concede(client.call(new Dispute(delivered(client, order)))));
            case TOPICS -> client.call(new CreateTopic(name));
            case MESSAGES -> client.call(new PublishMessage("news", BODY));
            case SUBSCRIPTIONS -> client.call(new Subscribe("news"));
            case QUEUES -> client.call(new CreateQueue(name, 1));
            case ITEMS -> {
                client.call(new CreateQueue(name, 1));
                client.call(new Enqueue(name, BODY));
                client.call(new ClaimItem(name, 1));
            }
            case SUGGESTIONS -> client.call(new MakeSuggestion(name));
            case MEMBERS -> join(client);
            case CITATIONS -> {
                join(client);
                client.call(new Cite(CourtFixture.key(name), 1));
            }
        }
    }

    private RequestId delivered(Client buyer, Buy order) {
        return seller.call(new Deliver(buyer.call(order).request(), "goods")).request();
    }
}
