package org.kingcobra.sim.fault;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableList;
import java.util.List;

/** All faults of a run. The text form is the faults with {@code +} between, or {@code none} for the empty plan. */
public record FaultPlan(List<Fault> faults) {
    /** The limit for the number of a node in a plan. */
    public static final int NODES_MAX = 1_000;

    public static final FaultPlan EMPTY = new FaultPlan(List.of());
    private static final String NONE = "none";
    private static final Splitter FAULTS = Splitter.on('+');

    public FaultPlan {
        faults = ImmutableList.copyOf(faults);
    }

    public static FaultPlan of(Fault... faults) {
        return new FaultPlan(List.of(faults));
    }

    /**
     * The inverse of {@link #toString()}.
     *
     * @throws IllegalArgumentException if the text is no plan
     */
    public static FaultPlan parse(String text) {
        return text.equals(NONE)
                ? EMPTY
                : new FaultPlan(FAULTS.splitToStream(text).map(FaultText::parse).toList());
    }

    @Override
    public String toString() {
        return faults.isEmpty() ? NONE : Joiner.on('+').join(faults);
    }
}
