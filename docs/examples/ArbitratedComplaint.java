import org.kingcobra.bft.*;
import org.kingcobra.court.*;
import org.kingcobra.court.client.*;
import org.kingcobra.mac.*;
import org.kingcobra.market.typed.*;

// A buyer disputes poor goods, and five arbiters decide. Bond, fee and price are 0 here. Needs arbiter-voting.
void main() {
    var twice = RequestSchema.of(1, "twice", Long.class, Long.class).withDisputeWindow(Duration.ofHours(1));
    var key = Identities.generate(); // It is the authority and the buyer.
    var roll = Stream.generate(Identities::generate).limit(5).toList();
    var rules = CourtRules.defaults(
                    key.id(), roll.stream().map(each -> each.id()).toList())
            .withBond(0)
            .withFeePerSeat(0);
    try (var group = Replicas.embedded(4, Court.withMarket(rules, LedgerConfiguration.defaults(key.id(), 1_000)))) {
        roll.forEach(each -> new Arbiter(group.client(each), each, twice.judge((x, y) -> y == 2 * x)).start());
        Client seller = group.client(Identities.generate()), buyer = group.client(key);
        seller.call(new CourtCommands.Join("Sam"));
        new TypedMarket(seller).define(twice).join().orThrow();
        new TypedMarket(seller)
                .serve(twice, 0, Duration.ofMinutes(1), x -> x + 2)
                .join()
                .orThrow();
        var request = new TypedMarket(buyer)
                .purchase(twice, 21L, 0)
                .join()
                .orThrow()
                .request()
                .id();
        IO.println(new Litigant(buyer, key)
                .disputeUntilVerdict(request)
                .join()
                .orThrow()
                .outcome()); // prints: Optional[UPHELD]
    }
}
