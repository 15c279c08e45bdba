package org.kingcobra.bench;

import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bft.ClientOptions;

/** The shape of a load of ordered operations, for KingCobra and for the peer. */
enum EchoLoad {
    CLOSED(1, 1),
    PIPELINED(1, 64),
    BATCH_100(100, 10),
    /** Few requests are in flight, because with 1 KiB an operation each has a megabyte. */
    BATCH_1000(1_000, 2);

    /** The number of clients of a pipelined load. */
    static final int CLIENTS = 4;

    private static final int ENVELOPE_BYTES = 2 << 20;

    /** This is long enough that a busy machine causes no retransmission. */
    private static final int RETRY_MILLIS = 10_000;

    private static final int TIMEOUT_MILLIS = 60_000;

    /** The number of operations in one ordered request. */
    final int operations;

    /** The number of ordered requests that each client keeps in flight. */
    private final int inFlight;

    EchoLoad(int operations, int inFlight) {
        this.operations = operations;
        this.inFlight = inFlight;
    }

    ClientOptions clientOptions() {
        return new ClientOptions(inFlight, operations, ENVELOPE_BYTES, 0, RETRY_MILLIS, TIMEOUT_MILLIS);
    }

    /**
     * The load of KingCobra's clients: single operations, which the client batches while earlier envelopes are in
     * flight.
     */
    Pipeline.Shape ours() {
        int waiting = operations == 1 ? 0 : operations;
        return new Pipeline.Shape(CLIENTS, inFlight * operations + waiting, 1);
    }

    /** The load of the bare artifact: requests that are already batched. */
    Pipeline.Shape peers() {
        return new Pipeline.Shape(CLIENTS, inFlight, operations);
    }

    /** The body of a request. If it has several operations, each is preceded by its length. */
    byte[] body(int payloadBytes) {
        int bytes = operations == 1 ? payloadBytes : Math.multiplyExact(operations, payloadBytes + Integer.BYTES);
        return new byte[bytes];
    }
}
