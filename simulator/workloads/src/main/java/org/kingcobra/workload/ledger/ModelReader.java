package org.kingcobra.workload.ledger;

import java.util.Optional;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.Payment;

/** The access rule. It takes the party and the role of a key from the core, which has its own model. */
record ModelReader(Role role, ClientId client, LedgerView ledger) {
    enum Role {
        CLIENT,
        /** The key of a party, or its viewer. */
        PARTY,
        /** The authority of a group without parties. */
        OWNER,
        /** A mint that belongs to no party. */
        AUDITOR,
        /** A command or a timer of a service. */
        CALLING_SERVICE,
        /** A query of a service. */
        ASKING_SERVICE
    }

    /** The reader of a request that a client has sent itself. */
    static ModelReader of(ClientId client, ClientId mint, LedgerView ledger) {
        Requester key = ledger.state().requester(client);
        if (key.viewsParty()) {
            return new ModelReader(key.party().isPresent() ? Role.PARTY : Role.OWNER, client, ledger);
        }
        return new ModelReader(
                client.equals(mint) && key.party().isEmpty() ? Role.AUDITOR : Role.CLIENT, client, ledger);
    }

    boolean isService() {
        return role == Role.CALLING_SERVICE || role == Role.ASKING_SERVICE;
    }

    /** Whether the reader also sees an account's references and events. */
    boolean seesInFull(ClientId account) {
        return switch (role) {
            case CLIENT, AUDITOR -> client.equals(account);
            case PARTY -> partyOf(client).equals(partyOf(account));
            case OWNER, CALLING_SERVICE, ASKING_SERVICE -> true;
        };
    }

    private Optional<String> partyOf(ClientId key) {
        return ledger.state().requester(key).party();
    }

    boolean sees(ClientId account) {
        return role == Role.AUDITOR || seesInFull(account);
    }

    boolean sees(Payment payment) {
        return sees(payment.from()) || sees(receiverOf(payment));
    }

    /** A client's own lists omit the payments that only split or merge its coins. */
    boolean lists(Payment payment) {
        return role == Role.CLIENT ? ModelAccounts.accountsOf(payment).contains(client) : sees(payment);
    }

    Payment view(Payment payment) {
        return seesInFull(payment.from()) || seesInFull(receiverOf(payment)) ? payment : withoutReference(payment);
    }

    /** A retirement names the mint, but does not concern it. */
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
                payment.kind());
    }
}
