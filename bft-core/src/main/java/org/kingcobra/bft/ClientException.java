package org.kingcobra.bft;

/** Why a client has no answer; the subclass says what may be concluded from that. */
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
