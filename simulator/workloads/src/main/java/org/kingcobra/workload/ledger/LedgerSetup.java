package org.kingcobra.workload.ledger;

import java.util.List;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.ProofOfWork;
import org.kingcobra.sim.random.RandomStream;

/**
 * The settings of one run. Most runs make some limits so small that a few hundred commands reach them.
 *
 * @param parties none for a group that serves any key
 */
record LedgerSetup(LedgerConfiguration configuration, List<String> parties, long heapBytes, long storageBytes) {
    static final Identity MINT = ServiceHarness.identity("mint");
    static final long SECOND_MICROS = 1_000_000;
    static final long DAY_MICROS = 86_400 * SECOND_MICROS;

    static LedgerSetup draw(RandomStream random) {
        long cap = random.pick(List.of(20_000L, 1_000_000L));
        return new LedgerSetup(
                new LedgerConfiguration(
                        MINT.id(),
                        cap,
                        random.pick(List.of(
                                List.of(1L, 5L, 25L, 100L),
                                LedgerConfiguration.defaults(MINT.id(), cap).denominations())),
                        new LedgerConfiguration.Budget(
                                random.pick(List.of(16, 16, 250)),
                                random.pick(List.of(30, 120, 600)) * SECOND_MICROS,
                                random.pick(List.of(2, 4, 8, 16, 24, 1_000)),
                                random.pick(List.of(300 * SECOND_MICROS, 3 * DAY_MICROS))),
                        new ProofOfWork(random.below(8) == 0 ? 1 : 0)),
                random.pick(List.of(List.of(), List.of("acme", "bolt", "cedar"))),
                random.pick(List.of(84L << 10, 200L << 10, 1L << 30, 1L << 30)),
                random.pick(List.of(400L << 10, 1L << 30)));
    }

    LedgerConfiguration.Budget budget() {
        return configuration.budget();
    }

    /** The rules of a group allow no heap as small as this, so the mount sets the limits itself. */
    List<Mount> mounts() {
        return List.of(
                Services.mount(Ledger.TAG, Ledger.NAME, service -> {
                    service.space().journal().storage().assumeHeap(heapBytes);
                    service.space().journal().storage().limitTo(storageBytes);
                    return new LedgerService(configuration, service);
                }),
                Services.mount(LedgerCallerService.TAG, "cashier", LedgerCallerService::new));
    }
}
