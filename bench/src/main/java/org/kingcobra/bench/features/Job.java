package org.kingcobra.bench.features;

import static org.kingcobra.bench.features.DoorKind.AMQP;
import static org.kingcobra.bench.features.DoorKind.HTTP;
import static org.kingcobra.bench.features.DoorKind.JAVA;
import static org.kingcobra.bench.features.DoorKind.MQTT;
import static org.kingcobra.bench.features.DoorKind.SHELL;
import static org.kingcobra.bench.features.DoorKind.SPRING;
import static org.kingcobra.bench.features.DoorKind.TYPESCRIPT;

import com.google.common.collect.ImmutableMap;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The table of loads. Each job has its base size in each of its doors. */
@SuppressWarnings("ImmutableEnumChecker") // A preparation is a method reference.
public enum Job {
    PAY("payments", LedgerJobs::pay, Map.of(JAVA, 300, HTTP, 200, SPRING, 200, TYPESCRIPT, 20, AMQP, 100, SHELL, 1)),
    PAY_WITH_ID("payments", LedgerJobs::payWithId, Map.of(JAVA, 300)),
    PAY_AS_USER("payments", LedgerJobs::payAsUser, Map.of(JAVA, 128)),
    RECEIPT("payments", LedgerJobs::payWithReceipt, Map.of(JAVA, 64, HTTP, 64)),
    ESCROW("escrows", LedgerJobs::escrow, Map.of(JAVA, 128)),
    STATEMENT("lines", LedgerJobs::statement, Map.of(JAVA, 500, HTTP, 500)),
    TRADE("trades", MarketJobs::trade, Map.of(JAVA, 32, HTTP, 32)),
    QUEUE("items", MarketJobs::queue, Map.of(JAVA, 300, HTTP, 200)),
    TOPIC("messages", MarketJobs::topic, Map.of(JAVA, 300)),
    SENSORS("readings", SensorJob::new, Map.of(JAVA, 1_000, HTTP, 1_000, MQTT, 300)),
    TIMERS("timers", ChoreJobs::timers, Map.of(JAVA, 1_000)),
    PUBLISH("events", ChoreJobs::publish, Map.of(JAVA, 2_000)),
    FOLLOW("events", ChoreJobs::follow, Map.of(JAVA, 2_000, HTTP, 2_000, TYPESCRIPT, 2_000)),
    PROJECTION("events", ChoreJobs::project, Map.of(SPRING, 1_000)),
    DISPUTE("disputes", MarketJobs::dispute, Map.of(JAVA, 1)),
    BACKUP("payments", FileJobs::backup, Map.of(JAVA, 1_000)),
    AUDIT("payments", FileJobs::audit, Map.of(SHELL, 1_000)),
    FLOW("payments", FileJobs::flow, Map.of(SHELL, 5_000)),
    EXPORT("payments", FileJobs::export, Map.of(SHELL, 5_000)),
    FUSE("readings", FileJobs::fuse, Map.of(SHELL, 20_000)),
    MERIT("ratings", FileJobs::merit, Map.of(SHELL, 500));

    /** Builds what a job needs before it is timed. */
    @FunctionalInterface
    interface Preparation {
        Run prepare(Site site, Door door, int size) throws IOException, InterruptedException;
    }

    /** The whole job, which can be repeated. It checks its result, so that no build can win by skipping work. */
    @FunctionalInterface
    interface Run {
        void run() throws IOException, InterruptedException;
    }

    private final String unit;
    private final Preparation preparation;
    private final ImmutableMap<DoorKind, Integer> sizes;

    Job(String unit, Preparation preparation, Map<DoorKind, Integer> sizes) {
        this.unit = unit;
        this.preparation = preparation;
        this.sizes = ImmutableMap.copyOf(sizes);
    }

    /** The unit of the size, in the plural. */
    public String unit() {
        return unit;
    }

    Optional<Integer> sizeIn(DoorKind door) {
        return Optional.ofNullable(sizes.get(door));
    }

    Run prepare(Site site, Door door, int size) throws IOException, InterruptedException {
        return preparation.prepare(site, door, size);
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
