package org.kingcobra.bft.internal.execution;

import java.util.LinkedHashMap;
import java.util.Map;
import org.kingcobra.bft.model.ClientId;

/**
 * How much work each client may ask of one batch, in steps of {@link org.kingcobra.bft.state.WorkMeter}. A command that finds too
 * little left is not executed in this batch: it is AHEAD, and its envelope stays pending.
 */
final class WorkShares {
    /** Some 40 ms of computing; 100 ms of changes in random places of a large state. */
    static final long CLIENT_STEPS_MAX = 1 << 21;
    /** Some 1.3 s, for all clients together. */
    static final long BATCH_STEPS_MAX = 1 << 26;
    /** What any operation costs, and each 16 bytes of its payload. */
    private static final long OPERATION_STEPS = 32;

    private static final int PAYLOAD_BYTES_PER_STEP = 16;

    private final Map<ClientId, Share> byClient = new LinkedHashMap<>();

    private long left = BATCH_STEPS_MAX;

    Share of(ClientId client) {
        return byClient.computeIfAbsent(client, unused -> new Share());
    }

    /** Whether no batch has more room for a command of this size than {@code steps}. */
    static boolean isWhole(long steps, int payloadBytes) {
        return steps == CLIENT_STEPS_MAX - own(payloadBytes);
    }

    private static long own(int payloadBytes) {
        return OPERATION_STEPS + payloadBytes / PAYLOAD_BYTES_PER_STEP;
    }

    /** One client's part. */
    final class Share {
        private long ownLeft = CLIENT_STEPS_MAX;

        /** What the next command may cost beside its size; below 0 if it has to wait. */
        long left(int payloadBytes) {
            return Math.min(left, ownLeft) - own(payloadBytes);
        }

        void spent(int payloadBytes, long steps) {
            long all = own(payloadBytes) + steps;
            left -= all;
            ownLeft -= all;
        }
    }
}
