package org.kingcobra.bft.internal.storage.state;

import org.kingcobra.bft.model.ClientId;

/**
 * Says who is charged for a shared resource. A party can make thousands of keys, so a limit for each key would not bind it.
 * All keys of a party therefore have one account, and any other key is its own account (docs/explanation/parties.md).
 */
public interface Accounts {
    /** The accounts of a group without parties. */
    Accounts OF_KEYS = new Accounts() {
        @Override
        public ClientId of(ClientId key) {
            return key;
        }

        @Override
        public int partyCount() {
            return 0;
        }
    };

    /** The account of a key. That of a party is {@link ClientId#isKeyless keyless}. */
    ClientId of(ClientId key);

    /** The number of parties; 0 in a group of one owner. */
    int partyCount();

    /** Whether the key is a client, the own key or a replica of a suspended party. */
    default boolean isSuspended(ClientId key) {
        return false;
    }

    /** An equal part of a resource for a party, and for the authority of parties. It is 0 for any other account. */
    default long equalPart(ClientId account, long whole) {
        return partyCount() > 0 && account.isKeyless() ? whole / partyCount() : 0;
    }
}
