package org.kingcobra.mac;

import org.kingcobra.bft.model.ClientId;

/** The events of the ledger. Clients see only {@link Received}, and services see all. See also {@link JointTransaction.Committed}. */
public final class LedgerEvents {
    private LedgerEvents() {}

    /** A key has received a payment. The ledger retains this event, and only that key may read it. */
    public record Received(Payment payment) {
        /** The subject of a payee's events, which is its key in hexadecimal. */
        public static String subject(ClientId payee) {
            return payee.toHex();
        }
    }

    /** A payer signed a payment slip for a coin and spent the coin otherwise. The receiver redeemed it in time. */
    public record DoubleSpendAttempted(DoubleSpend evidence) {}

    /** Coins in escrow went to the payee, by the payer's own command. */
    public record EscrowReleased(EscrowId id, ClientId payer, ClientId payee, long value) {}
}
