package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.Context.DomainEvent;
import org.kingcobra.bft.model.ClientId;

/**
 * Somebody signed a payment slip for a coin and gave the coin to somebody else.
 *
 * @param receiver whom the slip promised the coin, and who brought it in time
 * @param evidence decodes and verifies as a {@link DoubleSpend}
 */
public record DoubleSpendAttempted(ClientId spender, ClientId receiver, CoinId coin, ByteString evidence)
        implements DomainEvent {}
