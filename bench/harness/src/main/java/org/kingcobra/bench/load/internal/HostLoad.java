package org.kingcobra.bench.load.internal;

/**
 * The use of the cores of the generator's host during one step.
 *
 * @param busyPercent by all processes
 * @param othersPercent by all processes but that of the generator
 */
public record HostLoad(int cores, int busyPercent, int othersPercent) {
    private static final int OVERLOADED_PERCENT = 90;

    /**
     * The arguments are shares of all cores. The system's share may be unknown (NaN), or cover cores that this process cannot use.
     */
    public static HostLoad of(int cores, double systemShare, double ownShare) {
        double own = Math.clamp(ownShare, 0.0, 1.0);
        double busy = Double.isNaN(systemShare) ? own : Math.clamp(systemShare, own, 1.0);
        return new HostLoad(cores, (int) Math.round(100 * busy), (int) Math.round(100 * (busy - own)));
    }

    public boolean isOverloaded() {
        return busyPercent >= OVERLOADED_PERCENT;
    }
}
