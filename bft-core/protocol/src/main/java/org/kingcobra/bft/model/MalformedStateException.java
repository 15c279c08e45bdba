package org.kingcobra.bft.model;

/** A snapshot, or a part of one, does not decode. The message describes the expected form. */
public final class MalformedStateException extends Exception {
    public MalformedStateException(String message) {
        super(message);
    }

    public MalformedStateException(String message, Throwable cause) {
        super(message, cause);
    }
}
