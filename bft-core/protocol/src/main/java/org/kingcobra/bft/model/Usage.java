package org.kingcobra.bft.model;

/** How much of a limited space is taken. The bytes may exceed the capacity, where some writes are never refused. */
public record Usage(long bytes, long capacityBytes) {
    /** The part that is taken, rounded down; 0 without a capacity. */
    public long percent() {
        return capacityBytes <= 0 ? 0 : (long) (100.0 * bytes / capacityBytes);
    }
}
