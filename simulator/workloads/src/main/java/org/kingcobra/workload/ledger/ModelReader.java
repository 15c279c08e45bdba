package org.kingcobra.workload.ledger;

import java.util.Optional;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.Payment;

/** The access rule. It takes the party and the role of a key from the core, which has its own model. */
record ModelReader(Role role, ClientId client, ModelAssets assets, LedgerView ledger) {
    enum Role {
        CLIENT,
        /** The key of a party, or its viewer. */
        PARTY,
        /** The authority of a group without parties. */
        OWNER,
        /** A client that issues some asset. */
        ISSUER,
        /** A command or a timer of a service. */
        CALLING_SERVICE,
        /** A query of a service. */
        ASKING_SERVICE
    }

    /** The reader of a request that a client has sent itself. */
    static ModelReader of(ClientId client, ModelAssets assets, LedgerView ledger) {
        Requester key = ledger.state().requester(client);
        if (key.viewsParty()) {
            return new ModelReader(key.party().isPresent() ? Role.PARTY : Role.OWNER, client, assets, ledger);
        }
        boolean isIssuer = assets.defined.keySet().stream().anyMatch(asset -> assets.isIssuer(client, asset));
        return new ModelReader(isIssuer ? Role.ISSUER : Role.CLIENT, client, assets, ledger);
    }

    boolean isService() {
        return role == Role.CALLING_SERVICE || role == Role.ASKING_SERVICE;
    }

    /** Whether the reader also sees an account's references and events. */
    boolean seesInFull(ClientId account) {
        return switch (role) {
            case CLIENT, ISSUER -> client.equals(account);
            case PARTY -> ledger.partyOf(client).equals(ledger.partyOf(account));
            case OWNER, CALLING_SERVICE, ASKING_SERVICE -> true;
        };
    }

    /** An issuer audits the accounts of its own asset, and no others. */
    boolean sees(ClientId account, String asset) {
        return assets.isIssuer(client, asset) || seesInFull(account);
    }

    boolean sees(Payment payment) {
        return sees(payment.from(), payment.asset()) || sees(receiverOf(payment), payment.asset());
    }

    /** A client's own lists omit the payments that only split or merge its coins. */
    boolean lists(Payment payment) {
        boolean isHolder = (role == Role.CLIENT || role == Role.ISSUER) && !assets.isIssuer(client, payment.asset());
        return isHolder ? ModelAccounts.accountsOf(payment).contains(client) : sees(payment);
    }

    Payment view(Payment payment) {
        return seesInFull(payment.from()) || seesInFull(receiverOf(payment)) ? payment : withoutReference(payment);
    }

    /** A retirement names the issuer, but does not concern it. */
    private static ClientId receiverOf(Payment payment) {
        return payment.kind() == Payment.Kind.RETIRED ? payment.from() : payment.to();
    }

    static Payment withoutReference(Payment payment) {
        return new Payment(
                payment.number(),
                payment.time(),
                payment.from(),
                payment.to(),
                payment.amount(),
                Optional.empty(),
                payment.kind(),
                payment.asset());
    }
}
