package com.example.wallets;

import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Positive;
import jakarta.validation.constraints.Size;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;

/** Prepaid wallets, from which their owners pay shops. Every replica runs its own instance, so this class is no Spring bean. */
public final class Wallets {
    public record Deposit(@NotBlank @Size(max = 64) String owner, @Positive @Max(1_000_000) long cents)
            implements Command<Wallet> {}

    public record Pay(String owner, @NotBlank @Size(max = 64) String shop, @Positive @Max(1_000_000) long cents)
            implements Command<Paid> {
        public Pay {
            // PostgreSQL cannot store this character, so the event would stop the projection.
            if ((owner + shop).indexOf('\0') >= 0) {
                throw new IllegalArgumentException("a name must not contain the character NUL");
            }
        }
    }

    public record WalletOf(String owner) implements Query<Wallet> {}

    /** The stored state of one owner. Amounts are in cents. */
    public record Wallet(long balance, long fees, int payments) {}

    /** The answer to a payment, and its event. */
    public record Paid(long id, String owner, String shop, long cents, long fee) {}

    public enum Refusal {
        UNKNOWN_WALLET,
        INSUFFICIENT_FUNDS
    }

    private static final long FEE_CENTS = 10;

    private final ServiceMap<String, Wallet> wallets;

    public Wallets(Definition service) {
        wallets = service.map("wallets", String.class, Wallet.class);
        service.event(Paid.class);
        service.retainEvents(1_000_000, 512L << 20); // A projection may fall behind by this many events or bytes.
        service.command(Deposit.class, this::deposit);
        service.command(Pay.class, (pay, call) -> pay(pay, FEE_CENTS, call));
        service.query(WalletOf.class, query -> wallets.require(query.owner(), Refusal.UNKNOWN_WALLET));
    }

    private Wallet deposit(Deposit deposit, Invocation call) {
        return wallets.update(
                deposit.owner(),
                new Wallet(0, 0, 0),
                old -> new Wallet(old.balance() + deposit.cents(), old.fees(), old.payments()));
    }

    private Paid pay(Pay pay, long fee, Invocation call) {
        Wallet old = wallets.require(pay.owner(), Refusal.UNKNOWN_WALLET);
        long total = pay.cents() + fee;
        call.require(
                old.balance() >= total,
                Refusal.INSUFFICIENT_FUNDS,
                "the payment costs " + total + " cents, but the wallet holds " + old.balance());
        wallets.put(pay.owner(), new Wallet(old.balance() - total, old.fees() + fee, old.payments() + 1));
        Paid paid = new Paid(call.nextId(), pay.owner(), pay.shop(), pay.cents(), fee);
        call.publish(paid);
        return paid;
    }
}
