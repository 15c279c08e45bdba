import org.kingcobra.bft.*;
import org.kingcobra.mac.*;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.typed.*;

// A seller serves a request type with a plain function. A buyer orders a record and pays. Needs arbiter-voting.

record City(String name) {}

record Forecast(String city, int celsius) {}

final RequestSchema<City, Forecast> WEATHER = RequestSchema.of(1, "weather", City.class, Forecast.class);

void main() {
    var mint = Identities.generate();
    try (ReplicaGroup group = Replicas.embedded(
            4,
            Ledger.mount(LedgerConfiguration.defaults(mint.id(), 1_000).withGrant(MarketService.TAG)),
            MarketService.mount(mint.id()))) {
        Client alice = group.client(Identities.generate());
        Client bob = group.client(Identities.generate());
        group.client(mint).call(new LedgerCommands.Mint(5, 2, alice.id()));

        // Bob registers the schema, and sells forecasts for 5 each.
        TypedMarket seller = new TypedMarket(bob);
        seller.define(WEATHER).join().orThrow();
        seller.serve(WEATHER, 5, Duration.ofMinutes(1), city -> new Forecast(city.name(), 31))
                .join()
                .orThrow();

        // Alice pays at most 10. Her coin stays in escrow until Bob has delivered.
        Forecast forecast = new TypedMarket(alice)
                .buy(WEATHER, new City("Chennai"), 10)
                .join()
                .orThrow();
        IO.println(forecast); // prints: Forecast[city=Chennai, celsius=31]
    }
}
