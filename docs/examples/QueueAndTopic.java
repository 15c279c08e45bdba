import com.google.protobuf.ByteString;
import org.kingcobra.bft.*;
import org.kingcobra.mac.*;
import org.kingcobra.market.*;
import org.kingcobra.market.MarketCommands.*;
import org.kingcobra.market.MessagingCommands.*;
import org.kingcobra.market.typed.*;

// A queue leases each item to one worker, and a topic gives each message to all subscribers. Needs arbiter-voting.
void main() {
    var mint = Identities.generate();
    try (ReplicaGroup group = Replicas.embedded(
            4,
            Ledger.mount(LedgerConfiguration.defaults(mint.id(), 1_000).withGrant(MarketService.TAG)),
            MarketService.mount(mint.id()))) {
        Client alice = group.client(Identities.generate());
        Client bob = group.client(Identities.generate());
        alice.call(new CreateQueue("jobs"));
        alice.call(new Enqueue("jobs", ByteString.copyFromUtf8("resize 17")));

        var handled = new CompletableFuture<String>();
        try (Worker worker = Worker.start(
                bob, "jobs", 8, item -> handled.complete(item.body().toStringUtf8()))) {
            IO.println(handled.join()); // prints: resize 17
        }
        for (QueueItem letter : alice.call(new ListDeadLetters("jobs", 0))) {
            alice.call(new RequeueDeadLetters("jobs", List.of(letter.number())));
        }
        alice.call(new GrantRight("jobs", Right.ENQUEUE, new Grantee.OneClient(bob.id())));
        alice.call(new CreateTopic("news"));
        bob.call(new OpenTopicSubscription("news", "printer"));
        alice.call(new PublishMessage("news", ByteString.copyFromUtf8("open on Sunday")));
        var heard = new CompletableFuture<String>();
        try (Subscriber news = Subscriber.start(
                bob,
                "news",
                "printer",
                message -> heard.complete(message.body().toStringUtf8()))) {
            IO.println(heard.join()); // prints: open on Sunday
        }
        long next = bob.call(new Subscribe("news"));
        alice.call(new PublishMessage("news", ByteString.copyFromUtf8("storm at noon"), "warning"));
        var warnings = bob.call(new FetchMessages("news", next, 10, Set.of("warning")));
        IO.println(warnings.messages().getFirst().body().toStringUtf8()); // prints: storm at noon
    }
}
