package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.CreateTopic;
import org.kingcobra.market.MarketCommands.DeleteQueue;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MarketCommands.FetchMessages;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MarketCommands.Subscribe;
import org.kingcobra.market.MarketEvents.TopicMessage;
import org.kingcobra.market.MessagingCommands.AnswerQueueItem;
import org.kingcobra.market.MessagingCommands.ClaimItems;
import org.kingcobra.market.MessagingCommands.ClaimedItems;
import org.kingcobra.market.MessagingCommands.ConfigureQueue;
import org.kingcobra.market.MessagingCommands.FetchDeadLetters;
import org.kingcobra.market.MessagingCommands.GrantRight;
import org.kingcobra.market.MessagingCommands.Grantee;
import org.kingcobra.market.MessagingCommands.JoinAsConsumer;
import org.kingcobra.market.MessagingCommands.ListDeadLetters;
import org.kingcobra.market.MessagingCommands.ListQueues;
import org.kingcobra.market.MessagingCommands.LookUpQueue;
import org.kingcobra.market.MessagingCommands.Right;
import org.kingcobra.market.typed.Subscriber;
import org.kingcobra.market.typed.Worker;
import org.kingcobra.market.typed.WorkerLoop;

/** The queues and topics that a service owns. */
class JobsTest {
    private static final String QUEUE = "desk:quotes";
    private static final String TOPIC = "desk:prices";
    private static final Duration LEASE = Duration.ofSeconds(30);

    record PriceJob(long id) {}

    record Priced(long id, long price) {}

    record Ask(Duration delay) implements Command<Long> {}

    record Quote(long id, long price) implements Command<Done> {}

    record Dismiss(ClientId worker) implements Command<Done> {}

    record AllowDeliveries(int most) implements Command<Done> {}

    record OpenPlain() implements Command<Done> {}

    record AddPlain() implements Command<Done> {}

    record Log() implements Query<List<String>> {}

    enum Refusal {
        TOO_CHEAP
    }

    static final class Desk {
        Desk(Definition service) {
            ServiceMap<Long, String> log = service.map("log", Long.class, String.class);
            ServiceMap<ClientId, Done> dismissed = service.map("dismissed", ClientId.class, Done.class);
            Predicate<Requester> isCarrier = client ->
                    (client.isOf("carrier") || client.isInOpenGroup()) && !dismissed.contains(client.client());
            Jobs<PriceJob> jobs = Jobs.declare(
                    service,
                    "quotes",
                    PriceJob.class,
                    isCarrier,
                    (job, error, call) -> log.put(call.nextId(), job.id + " has failed: " + error.orElse("crash")));
            ServiceTopic<Priced> prices = ServiceTopic.declare(service, "prices", Priced.class, isCarrier);
            service.command(Ask.class, (ask, call) -> {
                long id = call.nextId();
                jobs.add(new PriceJob(id), ask.delay, call);
                return id;
            });
            service.guardedBy(jobs::requireWorker).action(Quote.class, (quote, call) -> {
                call.require(quote.price > 0, Refusal.TOO_CHEAP);
                log.put(call.nextId(), quote.id + " costs " + quote.price);
                prices.publish(new Priced(quote.id, quote.price), call);
            });
            service.action(Dismiss.class, (dismiss, _) -> dismissed.put(dismiss.worker, Done.DONE));
            service.action(
                    AllowDeliveries.class,
                    (allow, call) -> call.call(
                            new ConfigureQueue(jobs.queueName(call), Optional.empty(), Optional.of(allow.most))));
            service.action(OpenPlain.class, (_, call) -> {
                call.call(new CreateQueue("plain"));
                call.call(new CreateTopic("plain"));
            });
            service.action(AddPlain.class, (_, call) -> {
                call.call(new Enqueue("plain", ByteString.EMPTY));
                call.call(new PublishMessage("plain", ByteString.EMPTY));
            });
            service.query(Log.class, _ -> log.values().toList());
        }
    }

    private static Mount[] mounts() {
        return new Mount[] {
            Ledger.mount(LedgerConfiguration.defaults(ClientId.AUTHORITY, 1).withGrant(MarketService.TAG)),
            MarketService.mount(ClientId.AUTHORITY),
            Services.mount(Desk::new)
        };
    }

    private final ServiceHarness group = ServiceHarness.ofParties(List.of("carrier", "shipper", "third"), 2, mounts());
    private final Client shipper = group.client("shipper");
    private final Client worker = group.client("worker");

    JobsTest() {
        group.advanceTo(Instant.parse("2030-01-01T00:00:00Z"));
        new GroupAuthority(group.client("carrier")).permit(ServiceHarness.identity("worker"));
        join(worker);
    }

    private static void join(Client client) {
        client.call(new JoinAsConsumer(
                RecordCodec.of(PriceJob.class).name(),
                Right.CLAIM,
                RecordCodec.of(PriceJob.class).hashes()));
        client.call(new JoinAsConsumer(RecordCodec.of(Priced.class).name(), Right.SUBSCRIBE, ByteString.EMPTY));
    }

    private ClaimedItems claim() {
        return worker.call(new ClaimItems(QUEUE, 9, LEASE));
    }

    private static void assertRefused(Enum<?> status, Client client, Request<?> request) {
        assertEquals(status.name(), client.submit(request).join().status().name(), request::toString);
    }

    @Test
    void onlyTheAnswerOfTheValidDeliveryTakesEffectAndOnlyOnce() {
        long id = shipper.call(new Ask(Duration.ZERO));
        long late = claim().token();
        group.advance(LEASE);
        long valid = claim().token();
        assertFalse(worker.call(AnswerQueueItem.of(QUEUE, 1, late, new Quote(id, 5))));
        assertRefused(Refusal.TOO_CHEAP, worker, AnswerQueueItem.of(QUEUE, 1, valid, new Quote(id, 0)));
        assertTrue(worker.call(AnswerQueueItem.of(QUEUE, 1, valid, new Quote(id, 7))));
        assertFalse(worker.call(AnswerQueueItem.of(QUEUE, 1, valid, new Quote(id, 7))));
        assertEquals(List.of("1 costs 7"), shipper.call(new Log()));
        assertEquals(0, group.client("third").call(new ListQueues()).getFirst().depth());
    }

    @Test
    void anAnswerHasNoRightOfTheMarket() {
        shipper.call(new Ask(Duration.ZERO));
        Command<?> ofServices = new DeclaredDestinations.DeclareDestination(Right.CLAIM, "own");
        AnswerQueueItem answer = AnswerQueueItem.of(QUEUE, 1, claim().token(), ofServices);
        assertRefused(MarketStatus.NOT_THE_OWNER, worker, answer);
        assertRefused(CoreStatus.MALFORMED_COMMAND, worker, AnswerQueueItem.of(QUEUE, 1, answer.token(), answer));
    }

    @Test
    void nobodyElseAddsOrReadsEvenInAnOpenGroup() {
        ServiceHarness open = ServiceHarness.with(mounts());
        open.advanceTo(Instant.parse("2030-01-01T00:00:00Z"));
        Client stranger = open.client("stranger");
        stranger.call(new Dismiss(stranger.id()));
        for (Client outsider : List.of(shipper, stranger)) {
            join(outsider);
            outsider.call(new Ask(Duration.ZERO));
            for (Request<?> request : List.<Request<?>>of(
                    new Enqueue(QUEUE, ByteString.EMPTY),
                    new PublishMessage(TOPIC, ByteString.EMPTY),
                    new ClaimItems(QUEUE, 1, LEASE),
                    new FetchDeadLetters(QUEUE, 0),
                    new Subscribe(TOPIC),
                    new Quote(1, 1))) {
                assertRefused(MarketStatus.RIGHT_NOT_GRANTED, outsider, request);
            }
            assertRefused(MarketStatus.NOT_THE_OWNER, outsider, new ListDeadLetters(QUEUE, 0));
            assertRefused(
                    MarketStatus.NOT_THE_OWNER, outsider, new GrantRight(QUEUE, Right.CLAIM, new Grantee.Everybody()));
        }
        assertRefused(MarketStatus.RIGHT_NOT_GRANTED, worker, new Enqueue(QUEUE, ByteString.EMPTY));
        assertThrows(IllegalArgumentException.class, () -> new CreateQueue("desk:later"));
        assertThrows(IllegalArgumentException.class, () -> new DeleteQueue(QUEUE));
    }

    @Test
    void aConsumerThatTheRuleNoLongerAdmitsReadsNothing() {
        worker.call(new Subscribe(TOPIC));
        List<TopicMessage> events = new ArrayList<>();
        worker.on(TopicMessage.class, TOPIC, events::add);
        shipper.call(new Ask(Duration.ZERO));
        shipper.call(new Dismiss(worker.id()));
        group.client("carrier").call(new Quote(1, 7));
        assertRefused(MarketStatus.RIGHT_NOT_GRANTED, worker, new ClaimItems(QUEUE, 1, LEASE));
        assertRefused(MarketStatus.RIGHT_NOT_GRANTED, worker, new FetchMessages(TOPIC, 1, 1));
        assertEquals(
                List.of(ByteString.EMPTY),
                events.stream().map(TopicMessage::body).toList());
    }

    @Test
    void aWorkerWithOtherRecordsIsRefused() {
        assertRefused(
                MarketStatus.SCHEMA_MISMATCH,
                worker,
                new JoinAsConsumer(
                        RecordCodec.of(PriceJob.class).name(),
                        Right.CLAIM,
                        RecordCodec.of(Dismiss.class).hashes()));
    }

    @Test
    void aDelayedJobStartsAfterThoseThatCameLater() {
        shipper.call(new Ask(Duration.ofDays(2)));
        shipper.call(new Ask(Duration.ZERO));
        group.advance(Duration.ofDays(2).minusSeconds(1));
        assertEquals(1, worker.call(new LookUpQueue(QUEUE)).depth());
        group.advance(Duration.ofSeconds(1));
        assertEquals(
                List.of(new PriceJob(2), new PriceJob(1)),
                claim().items().stream()
                        .map(item -> RecordCodec.of(PriceJob.class).readBack(item.body()))
                        .toList());
    }

    @Test
    void theServiceHearsOfACrashAndOfARefusedAnswerAsDeadLetters() {
        shipper.call(new AllowDeliveries(1));
        shipper.call(new Ask(Duration.ZERO));
        claim();
        group.advance(LEASE);
        long id = shipper.call(new Ask(Duration.ZERO));
        new WorkerLoop(worker, QUEUE, new Worker.Options(1), Runnable::run, _ -> new Quote(id, 0)).start();
        group.advance(Duration.ofSeconds(1));
        assertEquals(
                List.of("1 has failed: crash", id + " has failed: the answer market.Quote was refused: TOO_CHEAP"),
                shipper.call(new Log()));
        assertEquals(List.of(), worker.call(new FetchDeadLetters(QUEUE, 0)));
    }

    @Test
    void aServiceAlsoOwnsWhatItCreatesWithTheMarketsCommands() {
        Client carrier = group.client("carrier");
        carrier.call(new OpenPlain());
        shipper.call(new AddPlain());
        assertRefused(MarketStatus.QUEUE_ALREADY_EXISTS, shipper, new OpenPlain());
        for (Client client : List.of(shipper, carrier)) {
            assertRefused(MarketStatus.RIGHT_NOT_GRANTED, client, new Enqueue("plain", ByteString.EMPTY));
            assertRefused(MarketStatus.RIGHT_NOT_GRANTED, client, new PublishMessage("plain", ByteString.EMPTY));
        }
        assertRefused(
                MarketStatus.NOT_THE_OWNER, carrier, new GrantRight("plain", Right.ENQUEUE, new Grantee.Everybody()));
        assertRefused(MarketStatus.RIGHT_NOT_GRANTED, shipper, new ClaimItems("plain", 1, LEASE));
        assertEquals(1, worker.call(new ClaimItems("plain", 1, LEASE)).items().size());
    }

    @Test
    @Tag("full")
    void aWorkerAndASubscriberFindTheirServiceByTheTypeBeforeItsFirstUse() throws InterruptedException {
        BlockingQueue<Priced> heard = new LinkedBlockingQueue<>();
        try (ReplicaGroup embedded = Replicas.embedded(1, mounts());
                Client client = embedded.client(Identities.generate());
                Worker _ = Worker.start(client, PriceJob.class, job -> new Quote(job.id, 7));
                Subscriber _ = Subscriber.start(client, Priced.class, "billing", heard::add)) {
            assertEquals(new Priced(client.call(new Ask(Duration.ZERO)), 7), heard.take());
            assertThrows(IllegalStateException.class, () -> Worker.start(client, Priced.class, _ -> null));
        }
    }
}
