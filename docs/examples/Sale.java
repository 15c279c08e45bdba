import org.kingcobra.bft.*;
import org.kingcobra.mac.*;

/** Payment, change and a goods receipt in one command that both parties sign. Needs mac-state. */
public class Sale {
    public static void main(String[] arguments) {
        var mint = Identities.generate();
        var alice = Identities.generate();
        var bob = Identities.generate();
        try (ReplicaGroup group = Replicas.embedded(4, Ledger.mount(LedgerConfiguration.defaults(mint.id(), 1_000)))) {
            Client bank = group.client(mint);
            bank.call(new LedgerCommands.Mint(100, 1, alice.id()));
            bank.call(new LedgerCommands.Mint(20, 1, bob.id()));
            long deadline = (System.currentTimeMillis() + 3_600_000) * 1_000; // in an hour, in microseconds
            Goods tea = new Goods(bob.id(), "tea", 3, deadline + 86_400_000_000L); // Bob owes it for a day longer

            // Alice proposes. Between processes, send encode() and read it with JointTransaction.decode.
            MacClient buyer = new MacClient(group.client(alice));
            MacCoin hundred = buyer.coins().join().orThrow().get(0);
            MacTransaction buying = buyer.transaction().pay(hundred, bob.id()).expect(tea).expect(20);
            JointTransaction order = buying.propose("order 17", deadline);

            // Bob adds his part. sign throws unless the terms give him what he expects.
            MacClient seller = new MacClient(group.client(bob));
            MacCoin twenty = seller.coins().join().orThrow().get(0);
            MacTransaction selling = seller.transaction().issue(tea, alice.id()).pay(twenty, alice.id()).expect(100);
            JointTransaction offer = selling.sign(order.and(selling.propose("invoice 4", deadline)), bob);

            // Alice signs and commits. Bob asks the ledger, not her.
            buyer.commit(buying.sign(offer, alice)).join().orThrow();
            System.out.println(seller.outcome(offer).join().orThrow()); // prints: COMMITTED
            System.out.println(buyer.balance(alice.id()).join().orThrow()); // prints: 20
            System.out.println(buyer.receipts().join().orThrow().get(0).goods().commodity()); // prints: tea
        }
    }
}
