package org.kingcobra.mac;

import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.model.ClientId;

/** Decides which accounts and payments the reader of one query may see. */
record AccountAccess(Requester reader, boolean seesAll) {
    /** A service decides itself what it passes on. The mint audits its money, unless it belongs to one of the rival parties. */
    static AccountAccess of(Requester reader, ClientId mint) {
        return new AccountAccess(
                reader, reader.callerName().isPresent() || (reader.party().isEmpty() && reader.hasRoleOf(mint)));
    }

    boolean allows(ClientId account) {
        return seesAll || reader.mayView(account);
    }

    /** A retirement names the mint as its payee, but concerns only the payer's account. */
    boolean allows(Payment payment) {
        return allows(payment.from()) || (payment.kind() != Payment.Kind.RETIRED && allows(payment.to()));
    }

    ClientId require(ClientId account) {
        refuseUnless(allows(account));
        return account;
    }

    Payment show(Payment payment) {
        refuseUnless(allows(payment));
        return payment.shownTo(reader);
    }

    Hop show(Hop hop) {
        refuseUnless(allows(hop.payment()));
        return (allows(hop.payment().from()) ? hop : hop.withoutPayerCoins()).withoutReference();
    }

    private static void refuseUnless(boolean isAllowed) {
        if (!isAllowed) {
            throw new RefusedException(CoreStatus.NOT_A_READER, LedgerReason.ACCOUNT_IS_PRIVATE.with());
        }
    }
}
