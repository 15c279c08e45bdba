package org.kingcobra.mac;

import com.google.protobuf.ByteString;

/** The outcome of a payment slip that the ledger did not refuse. Only {@link Paid} means that its receiver has the coins. */
public sealed interface Redeemed {
    /** The receiver has all coins of the slip. */
    record Paid() implements Redeemed {}

    /**
     * No coin has moved, because the payer gave one of them to somebody else. The services above the ledger have heard of it.
     *
     * @param bytes the encoded {@link #evidence()}
     */
    record DoubleSpent(ByteString bytes) implements Redeemed {
        public DoubleSpend evidence() {
            return Encodings.trusted(DoubleSpend.decode(bytes));
        }
    }

    default boolean isPaid() {
        return this instanceof Paid;
    }
}
