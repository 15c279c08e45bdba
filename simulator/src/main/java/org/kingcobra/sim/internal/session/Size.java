package org.kingcobra.sim.internal.session;

import static com.google.common.base.Preconditions.checkArgument;

/**
 * The amount of work in a run. The constructor throws an {@link IllegalArgumentException} for a value out of range.
 *
 * @param clients the number of clients
 * @param operations the approximate number of operations of each client
 * @param together the most operations in one envelope
 */
public record Size(int clients, int operations, int together) {
    public static final int CLIENTS_MAX = 100;
    public static final int OPERATIONS_MAX = 1_000_000;

    /** About a hundred operations. */
    public static final Size DEFAULT = new Size(4, 25, 8);

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException unless there are 0 to {@link #CLIENTS_MAX} clients, 0 to {@link #OPERATIONS_MAX}
     *     operations for each, and at least 1 in an envelope
     */
    public Size {
        checkArgument(clients >= 0 && clients <= CLIENTS_MAX, "expected 0 to %s clients, got %s", CLIENTS_MAX, clients);
        checkArgument(
                operations >= 0 && operations <= OPERATIONS_MAX,
                "expected 0 to %s operations for each client, got %s",
                OPERATIONS_MAX,
                operations);
        checkArgument(together >= 1, "expected at least 1 operation in an envelope, got %s", together);
    }
}
