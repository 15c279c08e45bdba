package org.kingcobra.mac;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.mac.LedgerQueries.EscrowState;

/**
 * The ledger's one access rule, for queries and events.
 *
 * <ul>
 *   <li>A client reads the accounts that it {@linkplain Requester#mayView may view}.
 *   <li>A service reads all accounts, and decides itself what it passes on.
 *   <li>A mint that belongs to no party audits all accounts, but without their references and events.
 * </ul>
 */
record AccountAccess(Requester reader, ClientId mint) {
    /** The parties whose readers see an entry that concerns two accounts. A group of one owner has none. */
    static List<String> partiesOf(ClientId one, ClientId other, Invocation call) {
        return Stream.concat(call.ownerOf(one).stream(), call.ownerOf(other).stream())
                .distinct()
                .toList();
    }

    /** Chooses the index that holds what the reader may see, so that its cost does not depend on the entries of others. */
    <T> T select(Supplier<T> all, Function<String, T> ofParty, Function<ClientId, T> ofAccount) {
        if (isService() || isAuditor()) {
            return all.get();
        }
        return reader.viewsParty() ? reader.party().map(ofParty).orElseGet(all) : ofAccount.apply(reader.client());
    }

    private boolean isService() {
        return reader.callerName().isPresent();
    }

    private boolean isAuditor() {
        return reader.party().isEmpty() && reader.hasRoleOf(mint);
    }

    /** Whether the reader also sees an account's references and events. */
    boolean allowsInFull(ClientId account) {
        return isService() || reader.mayView(account);
    }

    boolean allows(ClientId account) {
        return allowsInFull(account) || isAuditor();
    }

    boolean allows(Payment payment) {
        return allows(payment.from()) || allows(payment.receiver());
    }

    boolean allows(EscrowState escrow) {
        return allows(escrow.payer()) || allows(escrow.payee());
    }

    ClientId require(ClientId account) {
        refuseUnless(
                allows(account),
                account.isKeyless() ? LedgerReason.ACCOUNT_HAS_NO_KEY : LedgerReason.ACCOUNT_IS_PRIVATE);
        return account;
    }

    Payment show(Payment payment) {
        if (allowsInFull(payment.from()) || allowsInFull(payment.receiver())) {
            return payment;
        }
        refuseUnless(isAuditor(), LedgerReason.ACCOUNT_IS_PRIVATE);
        return payment.withoutReference();
    }

    Hop show(Hop hop) {
        refuseUnless(allows(hop.payment()), LedgerReason.ACCOUNT_IS_PRIVATE);
        return (allows(hop.payment().from()) ? hop : hop.withoutPayerCoins()).withoutReference();
    }

    EscrowState show(EscrowState escrow) {
        return allowsInFull(escrow.payer()) || allowsInFull(escrow.payee())
                ? escrow
                : new EscrowState(
                        escrow.id(),
                        escrow.payer(),
                        escrow.payee(),
                        escrow.value(),
                        Optional.empty(),
                        escrow.deadline());
    }

    private static void refuseUnless(boolean isAllowed, LedgerReason reason) {
        if (!isAllowed) {
            throw new RefusedException(CoreStatus.NOT_A_READER, reason.with());
        }
    }
}
