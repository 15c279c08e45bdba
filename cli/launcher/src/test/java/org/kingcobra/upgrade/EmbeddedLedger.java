package org.kingcobra.upgrade;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.Money;

/** An application that embeds its group. Each run pays bob 30, prints his balance, and stops cleanly. */
public final class EmbeddedLedger {
    private EmbeddedLedger() {}

    /** The arguments are the group's folder and the payment's reference. A third one is a folder to recover from. */
    public static void main(String[] arguments) throws IOException {
        Identity bank = ServiceHarness.identity("bank");
        Mount ledger = Ledger.mount(LedgerConfiguration.defaults(bank.id(), 1_000));
        GroupOptions options = GroupOptions.in(Path.of(arguments[0]));
        if (arguments.length > 2) {
            Backups.recover(Path.of(arguments[2]), 4, options, ledger);
        }
        try (ReplicaGroup group = Replicas.embedded(4, options, ledger)) {
            Client payer = group.client(bank);
            Client bob = group.client(ServiceHarness.identity("bob"));
            payer.call(new MintAmount(30, payer.id()));
            payer.call(new Money.Pay(bob.id(), 30, arguments[1]));
            System.out.println(
                    bob.call(new BalancesOf(List.of(bob.id()))).get(0).value());
        }
    }
}
