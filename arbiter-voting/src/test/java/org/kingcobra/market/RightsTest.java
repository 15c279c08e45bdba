package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.ClientRequests.AssignRole;
import org.kingcobra.bft.admin.ClientRequests.PermitClient;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.market.MarketCommands.Acknowledge;
import org.kingcobra.market.MarketCommands.ClaimItem;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.CreateTopic;
import org.kingcobra.market.MarketCommands.DeleteQueue;
import org.kingcobra.market.MarketCommands.DeleteTopic;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MarketCommands.FetchMessages;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MarketCommands.Subscribe;
import org.kingcobra.market.MarketEvents.ItemsReady;
import org.kingcobra.market.MarketEvents.TopicMessage;
import org.kingcobra.market.MarketEvents.TypedMessage;
import org.kingcobra.market.MessagingCommands.AcknowledgeItems;
import org.kingcobra.market.MessagingCommands.ClaimItems;
import org.kingcobra.market.MessagingCommands.ConfigureQueue;
import org.kingcobra.market.MessagingCommands.DeleteTopicSubscription;
import org.kingcobra.market.MessagingCommands.DiscardDeadLetters;
import org.kingcobra.market.MessagingCommands.ExtendLeases;
import org.kingcobra.market.MessagingCommands.GiveBackItems;
import org.kingcobra.market.MessagingCommands.GrantRight;
import org.kingcobra.market.MessagingCommands.Grantee;
import org.kingcobra.market.MessagingCommands.ListDeadLetters;
import org.kingcobra.market.MessagingCommands.ListGrantees;
import org.kingcobra.market.MessagingCommands.ListLeasedItems;
import org.kingcobra.market.MessagingCommands.ListQueues;
import org.kingcobra.market.MessagingCommands.ListTopicSubscriptions;
import org.kingcobra.market.MessagingCommands.LookUpPosition;
import org.kingcobra.market.MessagingCommands.LookUpQueue;
import org.kingcobra.market.MessagingCommands.OpenTopicSubscription;
import org.kingcobra.market.MessagingCommands.RequeueDeadLetters;
import org.kingcobra.market.MessagingCommands.RetryItems;
import org.kingcobra.market.MessagingCommands.RevokeRight;
import org.kingcobra.market.MessagingCommands.Right;
import org.kingcobra.market.MessagingCommands.SetRetention;
import org.kingcobra.market.MessagingCommands.StorePosition;
import org.kingcobra.market.MessagingCommands.TrustOwner;

/** The access to queues and topics in a group of parties. */
class RightsTest {
    private static final List<String> PARTIES = List.of("acme", "bolt", "cedar", "delta");
    private static final ByteString TEXT = ByteString.copyFromUtf8("pay 900 to account 17");
    private static final Duration LEASE = Duration.ofMinutes(1);

    private final ServiceHarness group = ServiceHarness.ofParties(
            PARTIES,
            3,
            Ledger.mount(LedgerConfiguration.defaults(ClientId.AUTHORITY, 1).withGrant(MarketService.TAG)),
            MarketService.mount(ClientId.AUTHORITY));
    private final Client office = staff("acme", "office");

    RightsTest() {
        group.advanceTo(Instant.parse("2030-01-01T00:00:00Z"));
        for (String party : List.of("acme", "bolt")) {
            group.client(party)
                    .call(new AssignRole(staff(party, party + " page").id(), Permit.Role.REGISTRAR));
        }
        office.call(new CreateQueue("jobs"));
        office.call(new CreateTopic("jobs"));
    }

    private Client staff(String party, String name) {
        new GroupAuthority(group.client(party)).permit(ServiceHarness.identity(name));
        return group.client(name);
    }

    private Client customer(String party, String name) {
        Client page = group.client(party + " page");
        page.call(PermitClient.signedBy(ServiceHarness.identity(name), page.groupId(), party, Permit.KeyRecovery.NONE));
        return group.client(name);
    }

    /** The rights that a client can really use. All requests and events of one right must agree. */
    private Set<Right> rightsOf(Client client) {
        Set<Right> rights = new TreeSet<>();
        for (Right right : Right.values()) {
            List<Boolean> allowed = new ArrayList<>();
            requestsOf(right)
                    .forEach(request ->
                            allowed.add(!client.submit(request).join().is(MarketStatus.RIGHT_NOT_GRANTED)));
            eventsOf(right)
                    .forEach(topic -> allowed.add(
                            group.unwrap(BatchExecutor.class).state().mayRead(client.id(), topic)));
            assertEquals(1, allowed.stream().distinct().count(), right + ": " + allowed);
            if (allowed.get(0)) {
                rights.add(right);
            }
        }
        return rights;
    }

    private static List<Request<?>> requestsOf(Right right) {
        List<Long> first = List.of(1L);
        return switch (right) {
            case ENQUEUE -> List.of(new Enqueue("jobs", TEXT));
            case CLAIM ->
                List.of(
                        new ClaimItem("jobs", 1_000),
                        new ClaimItems("jobs", 1, LEASE),
                        new ExtendLeases("jobs", first, LEASE),
                        new RetryItems("jobs", first, LEASE),
                        new GiveBackItems("jobs", first),
                        new Acknowledge("jobs", 1),
                        new AcknowledgeItems("jobs", first));
            case PUBLISH -> List.of(new PublishMessage("jobs", TEXT, "urgent"));
            case SUBSCRIBE ->
                List.of(
                        new Subscribe("jobs"),
                        new OpenTopicSubscription("jobs", "own"),
                        new FetchMessages("jobs", 1, 1),
                        new LookUpPosition("jobs"),
                        new StorePosition("jobs", 1));
        };
    }

    private static List<String> eventsOf(Right right) {
        return switch (right) {
            case CLAIM -> List.of(NamedRequest.topic(ItemsReady.class, "jobs"));
            case SUBSCRIBE ->
                List.of(
                        NamedRequest.topic(TopicMessage.class, "jobs"),
                        NamedRequest.topic(TypedMessage.class, "jobs/urgent"));
            case ENQUEUE, PUBLISH -> List.of();
        };
    }

    private static void assertRefused(MarketStatus status, Client client, Request<?> request) {
        assertEquals(status.name(), client.submit(request).join().status().name(), request::toString);
    }

    @Test
    void byDefaultOnlyTheOwnerAndTheStaffOfItsPartyHaveRights() {
        for (Client insider : List.of(office, staff("acme", "worker"), group.client("acme"))) {
            assertEquals(Set.of(Right.values()), rightsOf(insider));
        }
        for (Client outsider : List.of(
                customer("acme", "ann"),
                group.client("acme page"),
                customer("bolt", "ben"),
                staff("bolt", "rival"),
                group.client("bolt"))) {
            assertEquals(Set.of(), rightsOf(outsider));
            assertRefused(MarketStatus.RIGHT_NOT_GRANTED, outsider, new LookUpQueue("jobs"));
            assertEquals(List.of(), outsider.call(new ListQueues()));
        }
    }

    @ParameterizedTest
    @EnumSource
    void eachRightIsGrantedAndRevokedAlone(Right right) {
        Client ben = customer("bolt", "ben");
        Client partner = staff("bolt", "partner");
        Client other = staff("cedar", "other");
        Map<Grantee, List<Client>> holders = Map.of(
                new Grantee.OneClient(ben.id()), List.of(ben),
                new Grantee.PartyStaff("bolt"), List.of(partner),
                new Grantee.Everybody(), List.of(ben, partner, other));

        holders.forEach((grantee, expected) -> {
            office.call(new GrantRight("jobs", right, grantee));
            assertEquals(List.of(grantee), office.call(new ListGrantees("jobs", right, Optional.empty())));
            assertEquals(List.of(), office.call(new ListGrantees("jobs", right, Optional.of(grantee))));
            for (Client client : List.of(ben, partner, other)) {
                assertEquals(expected.contains(client) ? Set.of(right) : Set.of(), rightsOf(client), grantee::toString);
            }
            office.call(new RevokeRight("jobs", right, grantee));
            expected.forEach(client -> assertEquals(Set.of(), rightsOf(client)));
        });
    }

    @Test
    void aGranteeManagesNothingAndStaffOnlyDeadLetters() {
        Client partner = staff("bolt", "partner");
        Client worker = staff("acme", "worker");
        Stream.of(Right.values())
                .forEach(right -> office.call(new GrantRight("jobs", right, new Grantee.PartyStaff("bolt"))));

        for (Request<?> request : List.<Request<?>>of(
                new ListDeadLetters("jobs", 0),
                new ListLeasedItems("jobs", 0),
                new RequeueDeadLetters("jobs", List.of(1L)),
                new DiscardDeadLetters("jobs", List.of(1L)),
                new ListGrantees("jobs", Right.CLAIM, Optional.empty()))) {
            assertRefused(MarketStatus.NOT_THE_OWNER, partner, request);
            assertTrue(worker.submit(request).join().isDone());
        }
        for (Request<?> request : List.<Request<?>>of(
                new GrantRight("jobs", Right.CLAIM, new Grantee.Everybody()),
                new RevokeRight("jobs", Right.CLAIM, new Grantee.PartyStaff("bolt")),
                new ConfigureQueue("jobs", Optional.of(1), Optional.empty()),
                new SetRetention("jobs", LEASE),
                new DeleteQueue("jobs"),
                new DeleteTopic("jobs"))) {
            assertRefused(MarketStatus.NOT_THE_OWNER, partner, request);
            assertRefused(MarketStatus.NOT_THE_OWNER, worker, request);
            assertTrue(group.client("acme").submit(request).join().isDone());
        }
    }

    @Test
    void aMistypedGranteeAndAMissingGrantAreRefused() {
        assertRefused(
                MarketStatus.GRANTEE_UNKNOWN,
                office,
                new GrantRight("jobs", Right.CLAIM, new Grantee.PartyStaff("blot")));
        assertRefused(
                MarketStatus.GRANTEE_UNKNOWN,
                office,
                new GrantRight(
                        "jobs",
                        Right.CLAIM,
                        new Grantee.OneClient(ServiceHarness.identity("nobody").id())));
        assertRefused(
                MarketStatus.GRANT_UNKNOWN, office, new RevokeRight("jobs", Right.CLAIM, new Grantee.Everybody()));
    }

    @Test
    void aDeletionEndsTheGrantsAndKeepsTheNameAndItsEventsFromOutsiders() {
        Client ben = customer("bolt", "ben");
        assertRefused(MarketStatus.NAME_TAKEN, ben, new CreateQueue("jobs"));
        Stream.of(Right.values()).forEach(right -> office.call(new GrantRight("jobs", right, new Grantee.Everybody())));
        office.call(new PublishMessage("jobs", TEXT));
        office.call(new DeleteQueue("jobs"));
        office.call(new DeleteTopic("jobs"));

        assertRefused(MarketStatus.NAME_TAKEN, ben, new CreateQueue("jobs"));
        assertRefused(MarketStatus.NAME_TAKEN, ben, new CreateTopic("jobs"));
        assertFalse(group.unwrap(BatchExecutor.class)
                .state()
                .mayRead(ben.id(), eventsOf(Right.SUBSCRIBE).get(0)));
        Client worker = staff("acme", "worker");
        worker.call(new CreateQueue("jobs"));
        worker.call(new CreateTopic("jobs"));
        assertEquals(Set.of(), rightsOf(ben));
    }

    @Test
    void aFullQuotaRefusesTheSenderKeepsEveryItemAndLetsItDrainTheQueue() {
        Client ann = customer("acme", "ann");
        ann.call(new CreateQueue("own"));
        ann.call(new CreateTopic("own"));
        ann.call(new Subscribe("own"));
        ann.call(new PublishMessage("own", TEXT));
        int stored = 0;
        for (int bytes = MarketLimits.MESSAGE_BYTES; bytes > 0; bytes /= 2) {
            while (ann.submit(new Enqueue("own", ByteString.copyFrom(new byte[bytes])))
                    .join()
                    .isDone()) {
                stored++;
            }
        }
        for (Command<?> more : List.of(new Enqueue("own", TEXT), new PublishMessage("own", TEXT))) {
            assertTrue(ann.submit(more).join().is(CoreStatus.STORAGE_QUOTA_EXHAUSTED));
        }

        assertEquals(1, ann.call(new FetchMessages("own", 1, 9)).messages().size());
        for (int left = stored; left > 0; left--) {
            ann.call(new Acknowledge(
                    "own", ann.call(new ClaimItem("own", 1_000)).item().number()));
        }
        assertEquals(stored + 1, ann.call(new Enqueue("own", TEXT)).number());
    }

    @Test
    void customersCannotHideAQueueOfTheStaffFromItsOperator() {
        for (int i = 0; i < MarketLimits.LISTED_QUEUES; i++) {
            Client vandal = customer("acme", "vandal " + i);
            vandal.call(new CreateQueue("q" + i));
            vandal.call(new Enqueue("q" + i, TEXT));
        }

        assertEquals("jobs", group.client("acme").call(new ListQueues()).get(0).queue());
    }

    @Test
    void aPartySeesAndEndsOnlyItsOwnSubscriptions() {
        Client partner = staff("bolt", "partner");
        office.call(new GrantRight("jobs", Right.SUBSCRIBE, new Grantee.OneClient(partner.id())));
        partner.call(new OpenTopicSubscription("jobs", "billing"));
        assertEquals(1, group.client("bolt").call(new ListTopicSubscriptions()).size());
        assertEquals(List.of(), group.client("cedar").call(new ListTopicSubscriptions()));
        office.call(new RevokeRight("jobs", Right.SUBSCRIBE, new Grantee.OneClient(partner.id())));
        assertEquals(List.of(), partner.call(new ListTopicSubscriptions()));

        DeleteTopicSubscription end = new DeleteTopicSubscription("jobs", "billing", Optional.of(partner.id()));
        assertRefused(MarketStatus.NOT_THE_OWNER, office, end);
        group.client("bolt").call(end);
    }

    @Test
    @Tag("full")
    void theMostSubscriptionsThatAQueryExaminesFitItsWorkLimit() {
        for (int i = 0; i <= MarketLimits.EXAMINED_SUBSCRIPTIONS; i++) {
            office.call(new OpenTopicSubscription("jobs", "s".repeat(60) + i));
            if (i % 100 == 0) {
                office.call(new PublishMessage("jobs", TEXT));
                group.advance(Duration.ofMinutes(2));
            }
        }
        assertEquals(
                11,
                group.client("acme")
                        .call(new ListTopicSubscriptions())
                        .getFirst()
                        .unread());
    }

    @Test
    void theStaffUsesTheQueueOrTopicOfACustomerOnlyOnPurpose() {
        office.call(new DeleteQueue("jobs"));
        office.call(new DeleteTopic("jobs"));
        Client ann = customer("acme", "ann");
        for (Command<?> create : List.of(new CreateQueue("jobs"), new CreateTopic("jobs"))) {
            ann.call(create);
            assertRefused(MarketStatus.NAME_TAKEN, office, create);
        }
        Client rival = staff("bolt", "rival");
        for (Right right : Right.values()) {
            ann.call(new GrantRight("jobs", right, new Grantee.Everybody()));
            Request<?> use = requestsOf(right).getFirst();
            assertRefused(MarketStatus.NOT_THE_OWNER, ann, new TrustOwner("jobs", right, Optional.of(ann.id())));
            office.call(new TrustOwner("jobs", right, Optional.of(rival.id())));
            assertRefused(MarketStatus.NAME_TAKEN, office, use);
            group.client("acme").call(new TrustOwner("jobs", right, Optional.of(ann.id())));
            assertTrue(office.submit(use).join().isDone(), use::toString);
            assertRefused(MarketStatus.NAME_TAKEN, rival, use);
        }
        group.client("acme").call(new DeleteQueue("jobs"));
        office.call(new CreateQueue("jobs"));
    }

    @Test
    void messagesLeaveRoomForOtherCommandsAndTheRefusalNamesTheLargestUser() {
        Client ann = customer("acme", "ann");
        ann.call(new CreateTopic("log"));
        ann.call(new CreateQueue("mail"));
        ann.call(new Enqueue("mail", TEXT));
        for (int bytes = MarketLimits.MESSAGE_BYTES; bytes > 0; bytes /= 2) {
            PublishMessage message = new PublishMessage("log", ByteString.copyFrom(new byte[bytes]));
            while (ann.submit(message).join().isDone()) {
                assertTrue(group.sequence() < 9_999);
            }
        }
        String refusal = ann.submit(
                        new Enqueue("mail", TEXT.concat(TEXT).concat(TEXT).concat(TEXT)))
                .join()
                .explanation();
        assertTrue(refusal.matches(".*the topic log with \\d{4,} bytes.*SetRetention.*"), refusal);
        ann.call(new MarketCommands.MakeSuggestion("x".repeat(MarketLimits.SUGGESTION_CHARACTERS)));

        group.advance(Duration.ofDays(8));
        Enqueue large = new Enqueue("mail", ByteString.copyFrom(new byte[MarketLimits.MESSAGE_BYTES]));
        while (ann.submit(large).join().isDone()) {
            assertTrue(group.sequence() < 99_999);
        }
        refusal = ann.submit(new PublishMessage("log", large.body())).join().explanation();

        assertTrue(refusal.contains("the queue mail with"), refusal);
    }
}
