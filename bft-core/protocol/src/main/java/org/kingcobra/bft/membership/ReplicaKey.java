package org.kingcobra.bft.membership;

import org.kingcobra.bft.model.ClientId;

/**
 * A replica's key and its owner, as each report of a fault names them. A replica id alone can blame the wrong party, because
 * the id of a retired key passes to a later replica.
 *
 * @param replicaId the id that the key has or had
 * @param party the party that runs or ran the replica; empty in a group of one owner
 * @param isRetired whether the key has left the group, in the newest configuration that the reporter knows. An offline verifier
 *     cannot know of a later retirement. The holder of a retired key can still sign anything, about any batch
 */
public record ReplicaKey(ClientId key, int replicaId, String party, boolean isRetired) {
    /** The replica in words, such as "replica 2 of acme" or "retired replica 2 of acme". */
    public String name() {
        return (isRetired ? "retired replica " : "replica ") + replicaId + (party.isEmpty() ? "" : " of " + party);
    }

    /** The {@link #name} and the first digits of the key. */
    @Override
    public String toString() {
        return name() + " (key " + key.abbreviated() + ")";
    }
}
