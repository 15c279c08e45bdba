package org.kingcobra.bft;

import java.util.HexFormat;
import org.kingcobra.bft.model.ClientId;

/** The group's client policy does not serve this key, so its replicas refused the connection. Nothing was sent. */
public final class ClientNotPermittedException extends ClientException {
    /** Creates the exception for the refused key. */
    public ClientNotPermittedException(ClientId key) {
        super(CoreStatus.CLIENT_NOT_PERMITTED
                + ": the group does not serve this key. Ask its authority for 'kingcobra govern permit "
                + HexFormat.of().formatHex(key.key().toByteArray()) + "'");
    }
}
