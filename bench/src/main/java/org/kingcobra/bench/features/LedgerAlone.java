package org.kingcobra.bench.features;

import java.util.List;
import java.util.function.Supplier;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;

/** The services of a group that is backed up or audited. {@code kingcobra history} loads this class by its name. */
public final class LedgerAlone implements Supplier<List<Mount>> {
    @Override
    public List<Mount> get() {
        return List.of(Ledger.mount(LedgerConfiguration.defaults(ClientId.AUTHORITY, Site.FUNDS)));
    }
}
