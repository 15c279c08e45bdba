package org.kingcobra.mac;

import com.google.common.io.BaseEncoding;
import com.google.protobuf.ByteString;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.model.ClientId;

/** The events of the ledger. Clients see only {@link Received}, and services see all. See also {@link JointTransaction.Committed}. */
public final class LedgerEvents {
    private LedgerEvents() {}

    /** A client has received a payment. The ledger retains this event, and only that client and its party may read it. */
    public record Received(Payment payment) {
        /** The subject of a payee's events, which is its id in hexadecimal. */
        public static String subject(ClientId payee) {
            return payee.toHex();
        }

        static boolean isVisible(String subject, Requester reader) {
            return subject.length() == 2 * ClientId.BYTES
                    && BaseEncoding.base16().lowerCase().canDecode(subject)
                    && reader.mayView(new ClientId(ByteString.fromHex(subject)));
        }
    }

    /** A payer signed a payment slip for a coin and spent the coin otherwise. The receiver redeemed it in time. */
    public record DoubleSpendAttempted(DoubleSpend evidence) {}

    /** Coins in escrow went to the payee, by the payer's own command. */
    public record EscrowReleased(EscrowId id, ClientId payer, ClientId payee, long value) {}
}
