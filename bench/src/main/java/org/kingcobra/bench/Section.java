package org.kingcobra.bench;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bft.Durability;

/** The parts of the table, in the order of measurement. Latency comes after the loads that warm up its code. */
enum Section {
    SUMMARY("(other|kingcobra)-tls-(1|4|16|64)|kingcobra-(crash|timely-rotation|slow-rotation)"),
    PIPELINED("(injected|bundled|ours)-1-(0|1024)"),
    BATCH100("(injected|ours)-100-(0|1024)"),
    BATCH1000("(injected|ours)-1000-(0|1024)"),
    TRANSFERS("(injected|ours)-transfers-(1|4000)"),
    DURABLE("ours-durable-(1|4000)"),
    CLOSED("(bundled|ours)-closed-[18]-(0|1024)"),
    IDLE("ours-idle"),
    CIRCULATION("ours-circulation-(columns|calls)"),
    FUSE("fuse-10{1,3}"),
    /** This part and the following run only when they are named. */
    PEERS("(ratis|jraft|other|kingcobra)-(fsync|nosync)-(1|4|16|64)|bftsmart-nosync-(1|4|16|64)"),
    EMBEDDED("(other|kingcobra)-(single|transfers)"),
    SLOW_LEADER("(other|kingcobra)-(timely|slow)-(1|64)"),
    TERMS("kingcobra-(permanent|terms)"),
    SIZES("(other|kingcobra)-n(4|7|10|16)-(0|20)ms-(1|64)"),

    LARGE_STATE("ours-large-(map|machine)"),

    TLS("(embedded|tls)-(1-0|closed-1-0|transfers-4000)"),
    ASYNC("(embedded|tls)-async-closed-1-0"),
    JOIN("ours-join"),
    INVENTORY("inventory-(bytes|typed)-(1|100)"),
    BACKUP("ours-backup"),
    STRANGERS("listed-(calm|flooded)-(1|8)|listed-(calm|redialed)-handshakes");

    private final String rows;

    Section(String rows) {
        this.rows = rows;
    }

    /** The part that has this name, or a row of this name. */
    static Optional<Section> of(String name) {
        return Stream.of(values())
                .filter(part -> name.equals(part.toString()) || name.matches(part.rows))
                .findAny();
    }

    /** Whether it runs in JVMs of its own, so that another build can take part. */
    boolean isComparison() {
        return acceptsService() || this == PEERS || this == EMBEDDED;
    }

    /** Whether it can measure a user's service. */
    boolean acceptsService() {
        return this == SUMMARY || this == SLOW_LEADER || this == TERMS || this == SIZES;
    }

    List<BenchRow> run(BenchRun benchRun, Comparison comparison) {
        return switch (this) {
            case SUMMARY -> comparison.summary();
            case PEERS -> comparison.peers();
            case EMBEDDED -> comparison.embedded();
            case SLOW_LEADER -> comparison.slowLeaders();
            case TERMS -> comparison.terms();
            case SIZES -> comparison.sizes();
            case TRANSFERS -> TransferSection.inMemory(benchRun);
            case DURABLE -> TransferSection.durable(benchRun);
            case BATCH1000 -> new EchoSection(EchoLoad.BATCH_1000).run(benchRun);
            case BATCH100 -> new EchoSection(EchoLoad.BATCH_100).run(benchRun);
            case PIPELINED -> new EchoSection(EchoLoad.PIPELINED).run(benchRun);
            case CLOSED -> new EchoSection(EchoLoad.CLOSED).run(benchRun);
            case IDLE -> EchoSection.idle(benchRun);
            case CIRCULATION -> new CirculationSection().run(benchRun);

            case LARGE_STATE -> new LargeStateSection(benchRun).run();

            case TLS -> ProcessSection.tls(benchRun, Durability.DURABLE);
            case ASYNC -> ProcessSection.tls(benchRun, Durability.ASYNC);
            case INVENTORY -> InventorySection.run(benchRun);
            case JOIN -> ProcessSection.join(benchRun);
            case BACKUP -> BackupSection.run(benchRun);
            case STRANGERS -> StrangerSection.run(benchRun);
            case FUSE -> new FuseSection().run(benchRun);
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
