import org.kingcobra.bft.*;
import org.kingcobra.mac.*;

// Paying with coins: a coin exists once, so its holder can spend it once. Needs mac-state.
void main() {
    var mint = Identities.generate();
    var alice = Identities.generate();
    var bob = Identities.generate();
    Mount ledger = Ledger.mount(LedgerConfiguration.defaults(mint.id(), 1_000_000)); // the cap on all money
    try (ReplicaGroup group = Replicas.embedded(4, ledger)) {
        group.client(mint).call(new LedgerCommands.Mint(1, 10, alice.id())); // ten coins of 1
        MacClient wallet = new MacClient(group.client(alice));
        MacCoin coin = wallet.coins().join().orThrow().getFirst();
        IO.println(coin.move(bob.id()).join().orThrow().amount()); // prints: 1
        IO.println(wallet.balance(alice.id()).join().orThrow()); // prints: 9
        IO.println(new MacClient(group.client(bob)).balance(bob.id()).join().orThrow()); // prints: 1
    }
}
