package org.kingcobra.bench.features;

import java.util.List;
import java.util.stream.Stream;

/** One job through one door, at its base size. */
public record FeatureRow(DoorKind door, Job job, int size) {
    /** The name of the whole table. */
    public static final String TABLE = "features";

    /** All rows, door by door. */
    public static Stream<FeatureRow> all() {
        return Stream.of(DoorKind.values())
                .flatMap(door -> Stream.of(Job.values())
                        .flatMap(job -> job.sizeIn(door).map(size -> new FeatureRow(door, job, size)).stream()));
    }

    /** Such as {@code http-pay}. */
    public String name() {
        return door + "-" + job;
    }

    /** The names that select this row: its own, and those of its table, its door and its job. */
    public List<String> selectors() {
        return List.of(name(), TABLE, TABLE + "-" + door, TABLE + "-" + job);
    }
}
