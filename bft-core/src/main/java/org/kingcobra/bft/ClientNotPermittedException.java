package org.kingcobra.bft;

import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;

/**
 * Thrown when the group's access control rejects the client's key. The key is not on the group's allowlist, or the
 * organization (party) that permitted it is suspended. The replicas refused the connection, so nothing was sent.
 */
@API(status = API.Status.STABLE)
public final class ClientNotPermittedException extends ClientException {
    /**
     * Creates an exception whose message explains how to obtain access.
     *
     * @param key the rejected public key
     * @param isSuspended {@code true} if the key's party is suspended, or {@code false} if the key has no permit
     */
    @API(status = API.Status.INTERNAL)
    public ClientNotPermittedException(ClientId key, boolean isSuspended) {
        super(
                CoreStatus.CLIENT_NOT_PERMITTED
                        + (isSuspended
                                ? ": this key's party is suspended. Ask the other parties for 'kingcobra govern suspend --lift PARTY'"
                                : ": the group does not serve this key, " + key.abbreviated()
                                        + ". If it was replaced, use the new one."
                                        + " If it was revoked, ask for 'kingcobra govern reinstate NAME'."
                                        + " Otherwise ask the authority or a party to run 'kingcobra govern permit NAME'."
                                        + " If they lack the key file, send them your consent from 'kingcobra client key NAME PARTY' to use in place of NAME"));
    }
}
