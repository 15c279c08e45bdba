import org.kingcobra.bft.*;
import org.kingcobra.bft.time.*;
import org.kingcobra.bft.time.EventNetRequests.*;

// Two processes record events, and the group stamps them with logical time. Needs bft-core.
void main() {
    var shopKey = Identities.generate();
    var depotKey = Identities.generate();
    try (ReplicaGroup group = Replicas.embedded(4, EventNetService.mount())) {
        Client shop = group.client(shopKey); // process 0
        Client depot = group.client(depotKey); // process 1
        NetId net = shop.call(new CreateNet("orders", List.of(shopKey.id(), depotKey.id())));
        var ordered = shop.call(new AppendEvent(net, 0, NetEvent.of("ordered"), List.of()));
        var billed = shop.call(new AppendEvent(net, 0, NetEvent.of("billed"), List.of()));
        var shipped = depot.call(new AppendEvent(net, 1, NetEvent.of("shipped"), List.of(ordered.id())));
        IO.println(ordered.stamp().relationTo(shipped.stamp())); // prints: BEFORE
        IO.println(billed.stamp().relationTo(shipped.stamp())); // prints: CONCURRENT
        CausalGraph graph = RecordedEvent.graph(
                new EventNetClient(shop).events(net).join().orThrow());
        IO.println(graph.order()); // prints: [ordered, billed, shipped]
    }
}
