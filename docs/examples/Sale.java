import org.kingcobra.bft.*;
import org.kingcobra.mac.*;

// Delivery versus payment: tea and money move in one command that both parties sign. Needs mac-state.
void main() {
    var mint = Identities.generate();
    var alice = Identities.generate();
    var bob = Identities.generate();
    try (ReplicaGroup group = Replicas.embedded(4, Ledger.mount(LedgerConfiguration.defaults(mint.id(), 1_000)))) {
        Client bank = group.client(mint);
        bank.call(new LedgerCommands.Mint(100, 1, alice.id()));
        bank.call(new LedgerCommands.DefineAsset("tea", bob.id())); // Bob issues claims to his tea
        group.client(bob).call(new LedgerCommands.MintAmount(10, bob.id()).in("tea"));
        long deadline = (System.currentTimeMillis() + 3_600_000) * 1_000; // in an hour, in microseconds

        // Alice proposes. Between processes, send encode() and read it with JointTransaction.decode.
        MacClient buyer = new MacClient(group.client(alice));
        MacCoin price = buyer.coin(80).join().orThrow(); // she keeps the change
        MacTransaction buying = buyer.transaction().pay(price, bob.id()).expect(3, "tea");
        JointTransaction order = buying.propose("order 17", deadline);

        // Bob adds his part. sign throws unless the terms give him what he expects.
        MacClient seller = new MacClient(group.client(bob));
        MacCoin tea = seller.in("tea").coin(3).join().orThrow();
        MacTransaction selling = seller.transaction().pay(tea, alice.id()).expect(80);
        JointTransaction offer = selling.sign(order.and(selling.propose("invoice 4", deadline)), bob);

        // Alice signs and commits. Bob asks the ledger, not her.
        buyer.commit(buying.sign(offer, alice)).join().orThrow();
        IO.println(seller.outcome(offer).join().orThrow()); // prints: COMMITTED
        IO.println(buyer.balance(alice.id()).join().orThrow()); // prints: 20
        IO.println(buyer.in("tea").balance(alice.id()).join().orThrow()); // prints: 3
    }
}
