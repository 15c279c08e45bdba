package org.kingcobra.bft.internal.execution;

/**
 * A replica's code cannot continue the group's history: it lacks an active version, or answers its own log differently.
 * The replica must stop and keep its files. The message says what to do.
 */
public final class IncompatibleServicesException extends RuntimeException {
    private final boolean lacksVersion;

    public IncompatibleServicesException(String message, boolean lacksVersion) {
        super(message);
        this.lacksVersion = lacksVersion;
    }

    /** Whether the mounts lack the version.  Otherwise their code has changed without a new version. */
    public boolean lacksVersion() {
        return lacksVersion;
    }
}
