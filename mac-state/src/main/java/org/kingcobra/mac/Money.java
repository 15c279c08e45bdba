package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.mac.LedgerEvents.EscrowRefunded;

/**
 * The commands by which a typed service moves its client's money within its own command.
 *
 * <pre>{@code
 * call.call(new Money.Pay(shop, price));
 * }</pre>
 *
 * <p>The payer is {@link Invocation#client()}. The ledger's refusal refuses the whole command under the name of its
 * {@link LedgerStatus}. A client's signature need not name these coins, so their hops are never evidence of a double spend.
 * A client that sends a payment or a hold itself gets {@link LedgerStatus#ONLY_FOR_SERVICES}. See docs/how-to/pay-with-coins.md.
 */
public final class Money {
    private static final ByteString ACCOUNT_DOMAIN = ByteString.copyFromUtf8("kingcobra service account 1");

    private Money() {}

    /**
     * Pays exactly an amount. The ledger chooses free coins of the payer, and breaks one into change if none fits.
     * It answers with the coins that the payee got. An amount of 0 moves nothing.
     */
    public record Pay(ClientId payee, long amount) implements Command<List<CoinId>> {}

    /** Pays with 1 to 4,096 named coins, all or none. It answers with their value, which the service must check. */
    public record PayCoins(ClientId payee, List<CoinId> coins) implements Command<Long> {}

    /**
     * Locks exactly an amount, chosen as by {@link Pay}, until the calling service releases or refunds it.
     * After the timeout the ledger refunds it, and emits {@link EscrowRefunded}.
     */
    public record Hold(ClientId payee, long amount, Duration timeout) implements Command<Held> {}

    /** As {@link Hold}, with 1 to 4,096 named coins. */
    public record HoldCoins(ClientId payee, List<CoinId> coins, Duration timeout) implements Command<Held> {}

    /**
     * The account of the service with this tag. Nobody has its private key, so only that service's {@link Payout} and
     * {@link Burn} take coins out of it. A service fills it with {@link Pay}.
     */
    public static ClientId account(int serviceTag) {
        return new ClientId(Digest.hasher()
                .addSized(ACCOUNT_DOMAIN)
                .add(serviceTag)
                .digest()
                .bytes());
    }

    /**
     * Pays out of the calling service's own {@link #account}, and answers with the value that it has paid. That is less than
     * the amount if 4,096 coins do not make it up, as in an account that others have filled with small coins. Ask again for the rest.
     */
    public record Payout(ClientId payee, long amount) implements Command<Long> {}

    /** As {@link Payout}, and retires the coins. */
    public record Burn(long amount) implements Command<Long> {}

    /** An open escrow, and the value that its payee gets on release. */
    public record Held(EscrowId escrow, long value) {}

    /** Gives an escrow's coins to its payee, before its deadline. A client may release its own {@link MacClient#hold}. */
    public record Release(EscrowId escrow) implements Command<Done> {}

    /**
     * Gives an escrow's coins back to its payer. A service's refund of its own escrow does nothing if that is closed already,
     * so a timer need not race the deadline. A client may refund a {@link MacClient#hold} of which it is the payee.
     */
    public record Refund(EscrowId escrow) implements Command<Done> {}
}
