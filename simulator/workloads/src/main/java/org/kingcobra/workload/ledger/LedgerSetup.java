package org.kingcobra.workload.ledger;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.Services;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.ProofOfWork;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.random.RandomStream;

/**
 * The settings of one run. Most runs make some limits so small that a hundred commands reach them.
 *
 * @param tickMicros the time between two clock readings
 */
record LedgerSetup(Digest group, LedgerConfiguration configuration, long storageBytes, long tickMicros) {
    static final long AMPLE_BYTES = 1L << 30;

    /** The first client is the mint. */
    static LedgerSetup of(Setting setting) {
        RandomStream random = random(setting, "setup");
        long tickMicros = Math.max(10_000, setting.clockMicros());
        Duration tick = Duration.of(tickMicros, ChronoUnit.MICROS);
        return new LedgerSetup(
                setting.genesis().groupId(),
                new LedgerConfiguration(
                        (setting.clients().isEmpty() ? setting.genesis().replicas() : setting.clients()).get(0),
                        random.pick(List.of(10_000L, 1L << 60)),
                        tick.multipliedBy(30),
                        tick.multipliedBy(random.pick(List.of(2, 1_000_000))),
                        new ProofOfWork(random.below(8) == 0 ? 1 : 0)),
                random.pick(List.of(16L << 10, 48L << 10, AMPLE_BYTES)),
                tickMicros);
    }

    /** The group's id follows from the seed of the run. */
    static RandomStream random(Setting setting, String name) {
        return RandomStream.named(
                setting.genesis().groupId().bytes().asReadOnlyByteBuffer().getLong(), name);
    }

    boolean hasSmallStorage() {
        return storageBytes < AMPLE_BYTES;
    }

    long timeoutMicrosMax() {
        return TimeUnit.MICROSECONDS.convert(configuration.timeoutMax());
    }

    List<Mount> mounts() {
        return List.of(
                Services.mount(Ledger.TAG, Ledger.NAME, service -> {
                    service.capacity(storageBytes);
                    return new LedgerService(configuration, service);
                }),
                Services.mount(Cashier.TAG, "cashier", Cashier::new));
    }
}
