package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.mac.LedgerEvents.EscrowRefunded;

/**
 * The commands that move money by amount. A client sends {@link Pay} itself. A typed service calls any of them within its own command.
 *
 * <pre>{@code
 * client.call(new Money.Pay(shop, 30, "invoice 17"));
 * call.call(new Money.Pay(shop, price));
 * }</pre>
 *
 * <p>In a service the payer is {@link Invocation#client()}. The ledger's refusal refuses the whole command under the name of its
 * {@link LedgerStatus}. The hops of a service's payment are never evidence of a double spend.
 * Each constructor throws an {@link IllegalArgumentException} for a reference with a control character, or of more than
 * {@value Payment#REFERENCE_BYTES_MAX} bytes. See docs/how-to/take-payments.md and docs/how-to/pay-with-coins.md.
 */
@API(status = API.Status.STABLE)
public final class Money {
    private static final ByteString ACCOUNT_DOMAIN = ByteString.copyFromUtf8("kingcobra service account 1");

    private Money() {}

    /**
     * Pays exactly an amount. The ledger chooses free coins of the payer, and breaks one into change if none fits.
     * Each command pays anew, so send it under a request id if you may have to repeat it.
     * A service may pay 0, which moves nothing and has the number 0.
     */
    public record Pay(ClientId to, long amount, Optional<String> reference) implements Command<Payment> {
        public Pay {
            reference.ifPresent(Payment::checkReference);
        }

        /** Pays with a reference, such as the number of an invoice. */
        public Pay(ClientId to, long amount, String reference) {
            this(to, amount, Optional.of(reference));
        }

        /** Pays without a reference. */
        public Pay(ClientId to, long amount) {
            this(to, amount, Optional.empty());
        }
    }

    /** Pays with 1 to 4,096 named coins, all or none. It answers with their value, which the service must check. */
    public record PayCoins(ClientId payee, List<CoinId> coins) implements Command<Long> {}

    /**
     * Locks exactly an amount, chosen as by {@link Pay}, until the calling service releases or refunds it.
     * After the timeout the ledger refunds it, and broadcasts {@link EscrowRefunded}.
     *
     * @param reference that of the payment which a release makes
     * @param name the {@link EscrowId#name}. The ledger's own choices have 8 bytes, so a service names all its escrows or none
     */
    public record Hold(ClientId payee, long amount, Duration timeout, String reference, Optional<ByteString> name)
            implements Command<Held> {
        public Hold {
            Payment.checkReference(reference);
        }

        /** Holds without a reference, under a name that the ledger chooses. */
        public Hold(ClientId payee, long amount, Duration timeout) {
            this(payee, amount, timeout, "", Optional.empty());
        }
    }

    /** As {@link Hold}, with 1 to 4,096 named coins. */
    public record HoldCoins(ClientId payee, List<CoinId> coins, Duration timeout) implements Command<Held> {}

    /**
     * The account of the service with this tag. Nobody has its private key, so only that service's {@link Payout} and
     * {@link Burn} take coins out of it. A service fills it with {@link Pay}.
     */
    public static ClientId account(int serviceTag) {
        return ClientId.keyless(
                Digest.hasher().addSized(ACCOUNT_DOMAIN).add(serviceTag).digest());
    }

    /**
     * Pays out of the calling service's own {@link #account}, and answers with the value that it has paid. That is less than
     * the amount if 4,096 coins do not make it up, as in an account that others have filled with small coins. Ask again for the rest.
     */
    public record Payout(ClientId payee, long amount, String reference) implements Command<Long> {
        public Payout {
            Payment.checkReference(reference);
        }

        /** Pays out without a reference. */
        public Payout(ClientId payee, long amount) {
            this(payee, amount, "");
        }
    }

    /** As {@link Payout}, and retires the coins. */
    public record Burn(long amount) implements Command<Long> {}

    /**
     * Moves free coins of a party's former key to the sender, which must be that party's own key. The authority collects from the keys
     * of a party that has left. It answers with the value, and moves at most 4,096 coins, so repeat it until it answers 0.
     *
     * @param formerKey a renewed key of the party, or a revoked client that has consented to its permit
     */
    public record Collect(ClientId formerKey) implements Command<Long> {}

    /**
     * Lets a service use {@link PayFor} and {@link HoldFor} with any key's money, or ends that. The mint gives this command. The tags 4
     * and 5 of the standard market and court begin with the grant.
     */
    public record Grant(int serviceTag, boolean isGranted) implements Command<Done> {}

    /** As {@link Pay}, with the money of a key that has agreed to it in an earlier command. The calling service needs a {@link Grant}. */
    public record PayFor(ClientId payer, Pay pay) implements Command<Payment> {}

    /** As {@link PayFor}, for a {@link Hold}. */
    public record HoldFor(ClientId payer, Hold hold) implements Command<Held> {}

    /** An open escrow, the value that its payee gets on release, and the number of its coins, on which the work of closing it depends. */
    public record Held(EscrowId escrow, long value, int coins) {}

    /**
     * Pays a part of the calling service's escrow to any key, with change. The rest stays in escrow, however little it is worth.
     * So a service that uses this must limit the number of its escrows.
     */
    public record ReleasePart(EscrowId escrow, ClientId to, long amount) implements Command<Payment> {}

    /** Gives an escrow's coins to its payee, before its deadline. A client may release its own {@link MacClient#hold}. */
    public record Release(EscrowId escrow) implements Command<Done> {}

    /**
     * Gives an escrow's coins back to its payer. A service's refund of its own escrow does nothing if that is closed already,
     * so a timer need not race the deadline. A client may refund a {@link MacClient#hold} of which it is the payee.
     */
    public record Refund(EscrowId escrow) implements Command<Done> {}
}
