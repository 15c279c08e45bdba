package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.Context.DomainEvent;
import org.kingcobra.bft.model.ClientId;

/** The events that the ledger emits to the services mounted above it. See also {@link JointTransaction.Committed}. */
public final class LedgerEvents {
    private LedgerEvents() {}

    /**
     * Somebody signed a payment slip for a coin and gave the coin to somebody else.
     *
     * @param receiver whom the slip promised the coin, and who brought it in time
     * @param evidence decodes and verifies as a {@link DoubleSpend}
     */
    public record DoubleSpendAttempted(ClientId spender, ClientId receiver, CoinId coin, ByteString evidence)
            implements DomainEvent {}

    /** Coins in escrow went to the payee, by the payer's own command. */
    public record EscrowReleased(EscrowId id, ClientId payer, ClientId payee, long value) implements DomainEvent {}

    /**
     * Coins in escrow went back to the payer, by the payee's own command or at the deadline.
     *
     * @param atDeadline whether it was the deadline
     */
    public record EscrowRefunded(EscrowId id, ClientId payer, ClientId payee, long value, boolean atDeadline)
            implements DomainEvent {}
}
