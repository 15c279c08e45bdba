import com.google.protobuf.ByteString;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.*;
import org.kingcobra.mac.*;
import org.kingcobra.market.*;
import org.kingcobra.market.MarketCommands.*;

/** A queue leases each item to one worker, and a topic gives each message to all subscribers. Needs arbiter-voting. */
public class QueueAndTopic {
    public static void main(String[] arguments) {
        var mint = Identities.generate();
        try (ReplicaGroup group = Replicas.embedded(
                4,
                Ledger.mount(LedgerConfiguration.defaults(mint.id(), 1_000).withGrant(MarketService.TAG)),
                MarketService.mount(mint.id()))) {
            Client alice = group.client(Identities.generate());
            Client bob = group.client(Identities.generate());

            alice.call(new CreateQueue("jobs", 100));
            alice.call(new Enqueue("jobs", ByteString.copyFromUtf8("resize 17")));

            var item = bob.call(new ClaimItem("jobs", TimeUnit.MINUTES.toMicros(1)))
                    .item();
            System.out.println(item.body().toStringUtf8()); // prints: resize 17
            bob.call(new Acknowledge("jobs", item.number()));

            alice.call(new CreateTopic("news"));
            long next = bob.call(new Subscribe("news"));

            alice.call(new PublishMessage("news", ByteString.copyFromUtf8("open on Sunday")));
            var page = bob.call(new FetchMessages("news", next, 10));
            System.out.println(page.messages().get(0).body().toStringUtf8()); // prints: open on Sunday

            alice.call(new PublishMessage("news", ByteString.copyFromUtf8("storm at noon"), "warning"));
            var warnings = bob.call(new FetchMessages("news", next, 10, Set.of("warning")));
            System.out.println(warnings.messages().get(0).body().toStringUtf8()); // prints: storm at noon
        }
    }
}
