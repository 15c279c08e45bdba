package org.kingcobra.bft.internal.bftsmart;

/** The engine did not start. The message names the replica and the step that failed. */
final class EngineStartException extends Exception {
    EngineStartException(String message) {
        super(message);
    }

    EngineStartException(String message, Throwable cause) {
        super(message, cause);
    }
}
