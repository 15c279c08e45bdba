package org.kingcobra.bft;

import org.apiguardian.api.API;

/** The reason why a client has no answer. The subclass says whether the operation may have taken effect. */
@API(status = API.Status.STABLE)
public abstract sealed class ClientException extends RuntimeException
        permits IndeterminateOutcomeException,
                NoQuorumReplyException,
                NoReceiptException,
                NotSentException,
                ClientNotPermittedException,
                ResultForgottenException,
                GroupClosedException,
                GroupStoppedException {
    ClientException(String message) {
        super(message);
    }
}
