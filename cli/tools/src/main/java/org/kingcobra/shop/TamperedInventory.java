package org.kingcobra.shop;

import org.kingcobra.bft.service.Definition;

/**
 * The {@link Inventory} as an attacker has changed it: it declares the same types, and turns every customer away. Run it on one
 * replica to see the group convict that replica (docs/how-to/prove-and-audit.md).
 */
public final class TamperedInventory {
    public TamperedInventory(Definition service) {
        var _ = new Inventory(service.guardedBy(call -> call.require(false, Inventory.Refusal.OUT_OF_STOCK)));
    }
}
