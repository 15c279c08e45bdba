package org.kingcobra.demo;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.determinism.CheckedMounts;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.bft.verify.OfflineVerifier;
import org.kingcobra.shop.Inventory;
import org.kingcobra.shop.TamperedInventory;

/** An attacker restarts one replica with a tampered shop. A customer uses the shop, and does nothing else. */
record ReplicaAct(int tampered, ReplicaGroup group, Client customer) {
    private static final String SHOP = "inventory";

    /** The services with the shop, as it was written or as the attacker has changed it. */
    static Mount[] withShop(List<Mount> services, boolean isTampered) {
        List<Mount> all = new ArrayList<>(services);
        Mount shop = isTampered ? Services.mount(SHOP, TamperedInventory::new) : Services.mount(SHOP, Inventory::new);
        // The check for changed code prevents accidents, and an attacker simply makes a false declaration.
        all.add(
                isTampered
                        ? shop.withIdenticalBehavior(CheckedMounts.codeOf(shop).id())
                        : shop);
        return all.toArray(Mount[]::new);
    }

    /** Returns when the group has replaced the replica, or has failed to. */
    void play(List<Mount> services) {
        group.crash(tampered);
        group.restart(tampered, withShop(services, /* isTampered= */ true));
        ServiceHost.await(() -> {
            group.syncClocks();
            return group.status(tampered).ready();
        });
        ServiceHost.await(() -> {
            customer.call(new Inventory.Restock("tea", 1));
            return conviction().flatMap(Conviction::replacedBy).isPresent();
        });
    }

    private Optional<Conviction> conviction() {
        return convictions().stream()
                .filter(conviction -> conviction.replica() == tampered)
                .findFirst();
    }

    List<Conviction> convictions() {
        return customer.faultRecord().convictions();
    }

    /** Whether the evidence of a conviction bears the convicted key's signature. */
    boolean verifies(Conviction conviction) {
        ByteString evidence = customer.evidenceOf(conviction);
        return new OfflineVerifier(group.configurations(), Ed25519.fastest())
                .signer(evidence)
                .equals(Optional.of(conviction.key()));
    }

    Chapter chapter() {
        String act = Chapter.line(
                "replica-%d refuses an order that the others accept. The customer still gets the correct" + " answer.",
                tampered);
        String end = conviction()
                .map(found -> Chapter.line(
                        "The group convicts its key %s by the signature on the false reply. %s",
                        found.key().abbreviated(),
                        found.replacedBy()
                                .map(standby -> "The standby replica-" + standby + " takes over.")
                                .orElse("No standby has taken over.")))
                .orElse("The group has not convicted it.");
        return Chapter.of("A replica runs tampered code", act, end);
    }
}
