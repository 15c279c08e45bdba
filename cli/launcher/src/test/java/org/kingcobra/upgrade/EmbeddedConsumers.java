package org.kingcobra.upgrade;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.CreateTopic;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MarketCommands.PublishMessage;
import org.kingcobra.market.MarketCommands.Subscribe;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.MessagingCommands.AcknowledgeItems;
import org.kingcobra.market.MessagingCommands.ClaimItems;
import org.kingcobra.market.MessagingCommands.ConfigureQueue;
import org.kingcobra.market.MessagingCommands.LookUpQueue;
import org.kingcobra.market.MessagingCommands.RetryItems;
import org.kingcobra.market.MessagingCommands.StorePosition;
import org.kingcobra.market.typed.Subscriber;
import org.kingcobra.market.typed.Worker;

/** An application with a worker and a subscriber. It uses only the API of release 2. */
public final class EmbeddedConsumers {
    private EmbeddedConsumers() {}

    /** The arguments are the group's folder, and {@code open} or {@code continue}. */
    public static void main(String[] arguments) throws InterruptedException {
        ClientId mint = ServiceHarness.identity("mint").id();
        Mount ledger = Ledger.mount(LedgerConfiguration.defaults(mint, 1).withGrant(MarketService.TAG));
        try (ReplicaGroup group =
                Replicas.embedded(1, EmbeddedBank.options(Path.of(arguments[0])), ledger, MarketService.mount(mint))) {
            group.syncClocks();
            Client client = group.client(ServiceHarness.identity("app"));
            if (arguments[1].equals("open")) {
                open(client, group);
            } else {
                goOn(client);
            }
        }
    }

    /** At the switch, item 1 is leased, 2 waits for a retry, 3 is a suspect, and 4 is new. The first message is read. */
    private static void open(Client client, ReplicaGroup group) {
        client.call(new CreateQueue("jobs"));
        client.call(new ConfigureQueue("jobs", Optional.empty(), Optional.of(2)));
        client.call(new CreateTopic("news"));
        client.call(new Subscribe("news"));
        for (String text : List.of("a", "b", "c", "d")) {
            client.call(new Enqueue("jobs", ByteString.copyFromUtf8(text)));
            client.call(new PublishMessage("news", ByteString.copyFromUtf8(text)));
        }
        client.call(new StorePosition("news", 2));
        client.call(new ClaimItems("jobs", 2, Duration.ofHours(1)));
        client.call(new ClaimItems("jobs", 1, Duration.ofMillis(1)));
        while (client.call(new LookUpQueue("jobs")).ready() < 2) {
            group.syncClocks();
        }
        client.call(new RetryItems("jobs", List.of(2L), Duration.ofSeconds(3)));
    }

    private static void goOn(Client client) throws InterruptedException {
        System.out.println("not held " + client.call(new AcknowledgeItems("jobs", List.of(1L))));
        BlockingQueue<String> items = new LinkedBlockingQueue<>();
        BlockingQueue<String> messages = new LinkedBlockingQueue<>();
        try (Worker _ = Worker.start(
                        client, "jobs", 2, item -> items.add(item.body().toStringUtf8() + item.deliveries()));
                Subscriber _ = Subscriber.start(
                        client, "news", message -> messages.add(message.body().toStringUtf8()))) {
            System.out.println("items " + new TreeSet<>(List.of(items.take(), items.take(), items.take())));
            System.out.println("messages " + messages.take() + messages.take() + messages.take());
        }
        System.out.println("depth " + client.call(new LookUpQueue("jobs")).depth());
    }
}
