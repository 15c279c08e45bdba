import com.google.protobuf.ByteString;
import java.util.*;
import org.kingcobra.arbiter.*;
import org.kingcobra.bft.*;
import org.kingcobra.mac.*;
import org.kingcobra.request.*;

/** A buyer claims that a seller never answered. Arbiters check the record and acquit. Needs arbiter-voting. */
public class ArbitratedComplaint {
    public static void main(String[] arguments) {
        var authority = Identities.generate();
        var clock = new java.util.concurrent.atomic.AtomicLong(1_000_000);
        var rules = ArbiterRules.usual(authority.id(), 1); // panels of four, one of whom may be corrupt
        try (ReplicaGroup group = Replicas.embedded(
                4,
                GroupOptions.DEFAULT.withManualClock(clock::get),
                Ledger.mount(LedgerConfiguration.usual(authority.id(), 1_000)),
                RequestService.mount(authority.id()),
                ArbiterService.mount(rules, new CloudNeighbours(authority.id()), List.of()))) {
            ArbiterClient court = new ArbiterClient(group.client(authority));
            Map<ArbiterClient, ArbiterProgram> arbiters = new LinkedHashMap<>();
            for (int i = 0; i < rules.panel().seats(); i++) {
                Client arbiter = group.client(Identities.generate());
                court.enrol(arbiter.id()).join().orThrow();
                var program = new ArbiterProgram(arbiter.id(), Identities.nonce(), ArbiterProgram.Strategy.HONEST);
                arbiters.put(new ArbiterClient(arbiter), program);
            }

            MarketClient seller = new MarketClient(group.client(Identities.generate()));
            MarketClient buyer = new MarketClient(group.client(Identities.generate()));
            TypeId weather = new TypeId(1);
            seller.defineType(weather, "weather").join().orThrow();
            seller.offer(weather, "forecast", 0, 0).join().orThrow(); // free, and without a time frame
            ServiceOffer offer = buyer.offers(weather).join().orThrow().get(0);
            var order = PurchaseOrder.accepting(offer, new MessageId(1, 1, 1), List.of(), ByteString.EMPTY);
            RequestId request = buyer.request(order).join().orThrow().id();
            seller.reply(request, 0, ByteString.copyFromUtf8("sunny")).join().orThrow();

            var complaint = new Complaint(seller.id(), Optional.of(request), List.of(Claim.NOT_ANSWERED.attachment()));
            buyer.report(complaint).join().orThrow();
            CaseId id = new CaseId(1);
            while (court.verdict(id).join().isEmpty()) { // evidence, a lottery for the panel, sealed votes
                arbiters.forEach((arbiter, program) -> arbiter.step(program, id).join());
                clock.addAndGet(5_000_000);
                group.tellTime();
            }
            System.out.println(court.verdict(id).join().orElseThrow().outcome()); // prints: CLEARED
        }
    }
}
