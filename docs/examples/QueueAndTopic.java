import com.google.protobuf.ByteString;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.*;
import org.kingcobra.mac.*;
import org.kingcobra.request.*;

/** A queue leases each item to one worker, and a topic gives each message to all subscribers. Needs arbiter-voting. */
public class QueueAndTopic {
    public static void main(String[] arguments) {
        var mint = Identities.generate();
        try (ReplicaGroup group = Replicas.embedded(
                4, Ledger.mount(LedgerConfiguration.usual(mint.id(), 1_000)), RequestService.mount(mint.id()))) {
            Client alice = group.client(Identities.generate());
            Client bob = group.client(Identities.generate());

            QueueClient jobs = new MarketClient(alice).queues();
            jobs.create("jobs", 100).join().orThrow();
            jobs.enqueue("jobs", ByteString.copyFromUtf8("resize 17")).join().orThrow();

            QueueClient worker = new MarketClient(bob).queues();
            var item = worker.claim("jobs", TimeUnit.MINUTES.toMicros(1)).join().orThrow().item();
            System.out.println(item.body().toStringUtf8()); // prints: resize 17
            worker.acknowledge("jobs", item.number()).join().orThrow();

            TopicClient news = new MarketClient(alice).topics();
            news.create("news").join().orThrow();
            TopicClient reader = new MarketClient(bob).topics();
            long next = reader.subscribe("news").join().orThrow();

            news.publish("news", ByteString.copyFromUtf8("open on Sunday")).join().orThrow();
            var page = reader.fetch("news", next, 10).join().orThrow();
            System.out.println(page.messages().get(0).body().toStringUtf8()); // prints: open on Sunday
        }
    }
}
