package org.kingcobra.workload.ledger;

import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.membership.AuthorityCommands;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.workload.consortium.SingleExecutorGroup;

/** The keys of a run, with their parties. It changes them in the group too. */
final class KeyHolders {
    /** The account of all keys without a party. */
    static final String NO_PARTY = "";

    private static final int CLIENTS = 5;

    /** Each key that has ever been able to send. */
    final List<Identity> signers = new ArrayList<>();

    private final SingleExecutorGroup group;
    private final Map<ClientId, String> accounts = new TreeMap<>();
    private final Set<ClientId> consenting = new TreeSet<>();
    private final Set<ClientId> revoked = new TreeSet<>();

    KeyHolders(SingleExecutorGroup group) {
        this.group = group;
        List<String> parties = List.copyOf(group.partyKeys().keySet());
        group.partyKeys().forEach(this::add);
        for (int i = 0; i <= CLIENTS; i++) {
            Identity key = i == 0 ? LedgerSetup.MINT : group.newKey();
            if (parties.isEmpty()) {
                signers.add(key);
            } else if (i == CLIENTS) {
                signers.add(key);
                claim(parties.get(1), key.id());
            } else {
                add(parties.get(i % parties.size()), key);
                group.permit(accountOf(key.id()), key).orThrow();
            }
        }
    }

    private void add(String party, Identity key) {
        signers.add(key);
        accounts.put(key.id(), party);
        consenting.add(key.id());
    }

    /** Permits a key without its consent. */
    void claim(String party, ClientId key) {
        accounts.put(key, party);
        group.callAs(party, AuthorityCommands.permit(key)).orThrow();
    }

    /** Revokes a client, rotates a party's key, or expels the party. The party of the mint and the replica stays as it is. */
    void retire(ClientId key, boolean expels) {
        String party = accountOf(key);
        if (party.equals(accountOf(LedgerSetup.MINT.id())) || isRevoked(key)) {
            return;
        }
        revoked.add(key);
        if (!collectorOf(key).equals(Optional.of(key))) {
            group.callAs(party, AuthorityCommands.revoke(key)).orThrow();
        } else if (expels && partyCount() > 2) {
            group.changeParty(party, Optional.empty());
            revoked.addAll(Maps.filterValues(accounts, party::equals).keySet());
        } else {
            Identity next = group.newKey();
            group.changeParty(party, Optional.of(next));
            add(party, next);
        }
    }

    int partyCount() {
        return group.partyKeys().size();
    }

    String accountOf(ClientId key) {
        return key.equals(ClientId.AUTHORITY) && partyCount() > 0
                ? "the authority"
                : accounts.getOrDefault(key, NO_PARTY);
    }

    boolean isRevoked(ClientId key) {
        return revoked.contains(key);
    }

    /** The status of a direct payment to a key. */
    LedgerStatus statusAsReceiver(ClientId key) {
        return isRevoked(key) ? LedgerStatus.RECEIVER_REVOKED : LedgerStatus.DONE;
    }

    /** The key that may collect from this one once it is revoked. */
    Optional<ClientId> collectorOf(ClientId key) {
        Identity own = group.partyKeys().get(accountOf(key));
        return Optional.of(own == null ? ClientId.AUTHORITY : own.id()).filter(any -> consenting.contains(key));
    }

    /** Half of a table is kept in equal shares for the parties and their authority. */
    boolean isWithinShare(String account, long places, long capacity) {
        return !account.equals(NO_PARTY) && places <= capacity / 2 / (partyCount() + 1);
    }
}
