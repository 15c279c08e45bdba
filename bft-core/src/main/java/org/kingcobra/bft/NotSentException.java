package org.kingcobra.bft;

import org.apiguardian.api.API;

/** The operation was not sent, so it will never take effect. The message gives the reason. */
@API(status = API.Status.STABLE)
public final class NotSentException extends ClientException {
    /** Creates the exception. The message is the reason, followed by "nothing was sent". */
    public NotSentException(String reason) {
        super(reason + ": nothing was sent");
    }
}
