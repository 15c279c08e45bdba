import java.util.List;
import org.kingcobra.bft.*;
import org.kingcobra.bft.time.*;

/** Two processes record events, and the group stamps them with logical time. Needs bft-core. */
public class CausalOrder {
    public static void main(String[] arguments) {
        var shopKey = Identities.generate();
        var depotKey = Identities.generate();
        try (ReplicaGroup group = Replicas.embedded(4, EventNetService.mount())) {
            EventNetClient shop = new EventNetClient(group.client(shopKey)); // process 0
            EventNetClient depot = new EventNetClient(group.client(depotKey)); // process 1
            NetId net = shop.create("orders", List.of(shopKey.id(), depotKey.id())).join().orThrow();
            var ordered = shop.append(net, 0, NetEvent.of("ordered"), List.of()).join().orThrow();
            var billed = shop.append(net, 0, NetEvent.of("billed"), List.of()).join().orThrow();
            var shipped = depot.append(net, 1, NetEvent.of("shipped"), List.of(ordered.id())).join().orThrow();
            System.out.println(ordered.stamp().relationTo(shipped.stamp())); // prints: BEFORE
            System.out.println(billed.stamp().relationTo(shipped.stamp())); // prints: CONCURRENT
            CausalGraph graph = RecordedEvent.graph(shop.events(net).join().orThrow());
            System.out.println(graph.order()); // prints: [ordered, billed, shipped]
        }
    }
}
