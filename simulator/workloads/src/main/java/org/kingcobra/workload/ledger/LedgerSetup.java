package org.kingcobra.workload.ledger;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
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

    /** It only reads. In a group of parties, one of them gives it the role of a viewer. */
    static final Identity VIEWER = ServiceHarness.identity("viewer");

    /** It sends nothing, so its revocation stalls no client. Others pay it, take its money and bring its signatures. */
    static final Identity CUSTOMER = ServiceHarness.identity("customer");

    /** The first client administers the ledger, and is the first issuer of its first asset. */
    static LedgerSetup of(Setting setting) {
        RandomStream random = random(setting, "setup");
        long tickMicros = Math.max(10_000, setting.clockMicros());
        Duration tick = Duration.of(tickMicros, ChronoUnit.MICROS);
        // Parties have shares of the capacity.
        long smallBytes = setting.genesis().charter().parties().isEmpty() ? 36L << 10 : 128L << 10;
        return new LedgerSetup(
                setting.genesis().groupId(),
                new LedgerConfiguration(
                        (setting.clients().isEmpty() ? setting.genesis().replicas() : setting.clients()).get(0),
                        random.pick(List.of(10_000L, 1L << 60)),
                        tick.multipliedBy(30),
                        retention(tickMicros, random),
                        new ProofOfWork(random.below(8) == 0 ? 1 : 0),
                        random(setting, "grants").below(3) == 0 ? List.of() : List.of(Cashier.TAG)),
                random.below(2) == 0 ? AMPLE_BYTES : random.pick(List.of(1L, 2L)) * smallBytes,
                tickMicros);
    }

    /** The group's id follows from the seed of the run. */
    static RandomStream random(Setting setting, String name) {
        return random(setting.genesis().groupId(), name);
    }

    static RandomStream random(Digest group, String name) {
        return RandomStream.named(group.bytes().asReadOnlyByteBuffer().getLong(), name);
    }

    static Duration retention(long tickMicros, RandomStream random) {
        return Duration.ofMillis(Math.max(1, tickMicros / 1_000 * random.pick(List.of(0, 1, 2, 5, 10_000, 10_000))));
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
