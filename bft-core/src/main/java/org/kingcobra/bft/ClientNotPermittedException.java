package org.kingcobra.bft;

import org.apiguardian.api.API;
import org.kingcobra.bft.model.ClientId;

/** The group's client policy does not serve this key, so its replicas refused the connection. Nothing was sent. */
@API(status = API.Status.STABLE)
public final class ClientNotPermittedException extends ClientException {
    /** Creates the exception for a key that has no permit, or whose party is suspended. */
    @API(status = API.Status.INTERNAL)
    public ClientNotPermittedException(ClientId key, boolean isSuspended) {
        super(CoreStatus.CLIENT_NOT_PERMITTED
                + (isSuspended
                        ? ": this key's party is suspended. Ask the other parties for 'kingcobra govern suspend --lift'"
                        : ": the group does not serve this key. Ask its authority for 'kingcobra govern permit "
                                + key.toHex() + "'"));
    }
}
