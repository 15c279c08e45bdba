package org.kingcobra.bft.admin;

import org.kingcobra.bft.model.ClientId;

/**
 * The group's record of one client (docs/explanation/parties.md). {@link ClientRequests} change it.
 *
 * @param client the id by which services know the client. It is the client's first key, and never changes
 * @param key the only key that can sign for the client now
 * @param party empty in a group of one owner, where the authority has the party's role
 * @param recovery the client has chosen it with its consent
 * @param issuer the key that last permitted or revoked the client, assigned its role or replaced its lost key
 * @param batch the batch in which the issuer did that
 * @param replacements the number of the client's former keys
 */
public record Permit(
        ClientId client,
        ClientId key,
        String party,
        State state,
        Role role,
        KeyRecovery recovery,
        ClientId issuer,
        long batch,
        long replacements) {

    /** Whether the group serves the client. */
    public enum State {
        PERMITTED,
        /** Its party has revoked it, and may permit it again. */
        REVOKED,
        /** As {@link #REVOKED}, but outside its party's storage quota. */
        DROPPED,
        /** The parties have revoked it together, and only they together can permit it again. */
        BANNED,
        /** Nobody has permitted it. It has replaced its key in a group that serves every client. */
        UNLISTED
    }

    /** What a client may do to the other clients of its party. No role approves proposals, or reads a client's data. */
    public enum Role {
        CLIENT,
        /** It permits and revokes clients that are no registrars. */
        REGISTRAR,
        /** It also replaces their lost keys. */
        RECOVERY_REGISTRAR
    }

    /** Whether a client's key can be replaced without that key. */
    public enum KeyRecovery {
        /** Only the current key names its successor. If it is lost, so is all that the client owns. */
        NONE,
        /** The party can replace the key, and can therefore also take all that the client owns. */
        BY_PARTY
    }
}
