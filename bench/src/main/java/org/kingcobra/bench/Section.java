package org.kingcobra.bench;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bench.features.FeatureRow;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bft.Durability;

/** The parts of the table, in the order of measurement. */
public enum Section {
    SUMMARY("(other|kingcobra)-tls-(1|4|16|64)|kingcobra-(crash|timely-rotation|slow-rotation)"),
    PAYMENTS("ours-payments"),
    FUSE("fuse-10{1,3}"),
    PEERS("((ratis|jraft|other|kingcobra)-(fsync|nosync)|bftsmart(-signed)?-nosync)-(1|4|16|64|shared)"),
    APPLICATION("(other|kingcobra)-app-(transfer|query|pay|distant)"),
    REQUESTS("kingcobra-market-pay|(other|kingcobra)-market-request|(activemq|kingcobra)-items"),
    FEATURES(FeatureRow.all().flatMap(row -> row.selectors().stream()).collect(Collectors.joining("|"))),
    EMBEDDED("(other|kingcobra)-single"),
    SLOW_LEADER("(other|kingcobra)-(timely|slow)-(1|64)"),
    SIZES("(other|kingcobra)-n(4|7|10|16)-(0|20)ms-(1|64)"),

    TLS("(embedded|tls)-(pipelined|closed)"),
    ASYNC("(embedded|tls)-async-closed");

    private final String rows;

    Section(String rows) {
        this.rows = rows;
    }

    /** The part that has this name, or a row of this name. */
    public static Optional<Section> of(String name) {
        return Stream.of(values())
                .filter(part -> name.equals(part.toString()) || name.matches(part.rows))
                .findAny();
    }

    /** Whether it runs in JVMs of its own, so that another build can take part. */
    public boolean isComparison() {
        return acceptsService()
                || EnumSet.of(PEERS, APPLICATION, REQUESTS, FEATURES, EMBEDDED).contains(this);
    }

    /** Whether its groups run any {@code MeasuredService}. */
    private boolean acceptsService() {
        return this == SUMMARY || this == SLOW_LEADER || this == SIZES;
    }

    /** Whether it can measure the echo service. */
    public boolean acceptsPayload() {
        return acceptsService() || this == TLS || this == ASYNC;
    }

    List<BenchRow> run(BenchRun benchRun, Comparison comparison, Class<?> server, int payloadBytes) {
        return switch (this) {
            case SUMMARY -> comparison.summary();
            case PEERS -> comparison.peers();
            case APPLICATION -> comparison.application();
            case REQUESTS -> comparison.requests();
            case FEATURES -> comparison.features();
            case EMBEDDED -> comparison.embedded();
            case SLOW_LEADER -> comparison.slowLeaders();
            case SIZES -> comparison.sizes();
            case PAYMENTS -> PaymentSection.run(benchRun);
            case TLS -> ProcessSection.tls(benchRun, server, Durability.DURABLE, payloadBytes);
            case ASYNC -> ProcessSection.tls(benchRun, server, Durability.ASYNC, payloadBytes);
            case FUSE -> new FuseSection().run(benchRun);
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
