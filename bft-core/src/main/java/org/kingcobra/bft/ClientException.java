package org.kingcobra.bft;

import org.apiguardian.api.API;

/**
 * Thrown when a {@link Client} cannot obtain an answer or a receipt. A refusal by a service is an answer, and is
 * reported as a {@link RefusedException} instead. The subclass tells you whether it is safe to send the command again.
 *
 * <p><b>The command had no effect:</b> {@link NotSentException}, {@link ClientNotPermittedException} and
 * {@link GroupClosedException}.
 *
 * <p><b>The command may have taken effect:</b> {@link IndeterminateOutcomeException}, {@link NoQuorumReplyException}
 * and {@link GroupStoppedException}.
 *
 * <p><b>The command was executed:</b> {@link ResultForgottenException} and {@link NoReceiptException}.
 *
 * <p>These exceptions add no mutable state to {@link Throwable}, and can be passed between threads.
 */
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
