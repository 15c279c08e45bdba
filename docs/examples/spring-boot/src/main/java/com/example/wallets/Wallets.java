package com.example.wallets;

import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Positive;
import java.util.Map;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceIndex;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.mac.Money;

/**
 * Named wallets, whose owners pay each other with the ledger's coins. A client keeps its id when its key is replaced,
 * so no code here deals with that. Every replica runs its own instance, so this class is no Spring bean.
 */
public final class Wallets {
    /** From the authority: names the client that opens wallets and earns the fees. */
    public record AppointPortal(ClientId portal) implements Command<Done> {}

    public record HasPortal() implements Query<Boolean> {}

    /** From the portal, which pays the welcome credit. It is safe to repeat. */
    public record Open(String name, ClientId owner, Digest recoveryHash) implements Command<Done> {}

    /** From the portal: asks for the owner of a wallet, if this is the hash of its recovery code. */
    public record CheckRecoveryCode(String name, Digest hash) implements Query<ClientId> {}

    /** The payer is the client that signs, so nobody can name another one. */
    public record Pay(
            String payee, @Positive @Max(1_000_000) long cents) implements Command<Paid> {}

    public record MyWallet() implements Query<Summary> {}

    public record Summary(String name, ClientId owner, long fees, int payments) {}

    /** The stored state of one wallet. Amounts are in cents. */
    public record Wallet(ClientId owner, Digest recoveryHash, long fees, int payments) {}

    /** The answer to a payment. */
    public record Paid(long id, String payer, String payee, long cents, long fee) {}

    public enum Refusal {
        NOT_THE_PORTAL,
        NAME_TAKEN,
        OWNER_HAS_WALLET,
        UNKNOWN_WALLET,
        WRONG_RECOVERY_CODE
    }

    private static final long FEE_CENTS = 10;
    private static final long WELCOME_CENTS = 1_000;

    private final ServiceCell<ClientId> portal;
    private final ServiceMap<String, Wallet> wallets;
    private final ServiceIndex<ClientId, String, Wallet> byOwner;

    public Wallets(Definition service) {
        portal = service.cell("portal", ClientId.class, ClientId.AUTHORITY);
        wallets = service.map("wallets", String.class, Wallet.class);
        // With a second wallet, the thief of a key could register a recovery code for its victim.
        byOwner = wallets.index("owner", ClientId.class, Wallet::owner).unique(Refusal.OWNER_HAS_WALLET);
        service.requires(Money.Pay.class);
        service.governed().action(AppointPortal.class, (appoint, call) -> portal.set(appoint.portal()));
        service.action(Open.class, this::open);
        service.command(Pay.class, (pay, call) -> pay(pay, FEE_CENTS, call));
        service.query(HasPortal.class, query -> !portal.get().equals(ClientId.AUTHORITY));
        service.query(CheckRecoveryCode.class, this::checkRecoveryCode);
        service.query(MyWallet.class, (query, reader) -> {
            Map.Entry<String, Wallet> own = walletOf(reader);
            return new Summary(
                    own.getKey(),
                    reader.client(),
                    own.getValue().fees(),
                    own.getValue().payments());
        });
    }

    private boolean isPortal(Requester sender) {
        return sender.client().equals(portal.get());
    }

    private Map.Entry<String, Wallet> walletOf(Requester sender) {
        return byOwner.withKey(sender.client()).first().orElseThrow(() -> new RefusedException(Refusal.UNKNOWN_WALLET));
    }

    private void open(Open open, Invocation call) {
        call.require(isPortal(call), Refusal.NOT_THE_PORTAL);
        Wallet old = wallets.get(open.name()).orElse(null);
        if (old == null) {
            wallets.put(open.name(), new Wallet(open.owner(), open.recoveryHash(), 0, 0));
            call.call(new Money.Pay(open.owner(), WELCOME_CENTS, "welcome"));
        } else {
            call.require(
                    old.owner().equals(open.owner()) && old.recoveryHash().equals(open.recoveryHash()),
                    Refusal.NAME_TAKEN);
        }
    }

    private ClientId checkRecoveryCode(CheckRecoveryCode check, Requester reader) {
        return wallets.get(check.name())
                .filter(wallet -> isPortal(reader) && wallet.recoveryHash().equals(check.hash()))
                .orElseThrow(() -> new RefusedException(Refusal.WRONG_RECOVERY_CODE))
                .owner();
    }

    /** If the ledger refuses either payment, the whole command has no effect. */
    private Paid pay(Pay pay, long fee, Invocation call) {
        Map.Entry<String, Wallet> own = walletOf(call);
        Wallet old = own.getValue();
        call.call(new Money.Pay(
                wallets.require(pay.payee(), Refusal.UNKNOWN_WALLET).owner(), pay.cents()));
        call.call(new Money.Pay(portal.get(), fee, "fee"));
        wallets.put(own.getKey(), new Wallet(old.owner(), old.recoveryHash(), old.fees() + fee, old.payments() + 1));
        return new Paid(call.nextId(), own.getKey(), pay.payee(), pay.cents(), fee);
    }
}
