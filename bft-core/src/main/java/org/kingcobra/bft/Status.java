package org.kingcobra.bft;

import org.apiguardian.api.API;

/**
 * A numeric outcome of a request, such as the reason for a refusal. A service that creates its own {@link Reply}
 * objects implements this interface with one enum. A typed service can refuse with any enum instead. Implementations
 * must be immutable and thread-safe.
 */
@API(status = API.Status.STABLE)
public interface Status {
    /** The lowest code that a service may use. Lower codes are reserved for {@link CoreStatus}. */
    int FIRST_SERVICE_CODE = 100;

    /**
     * Returns the number that represents this status on the wire.
     *
     * @return a code that is unique within the service and never changes
     */
    int code();

    /**
     * Returns the name of this status.
     *
     * @return the name of the enum constant
     */
    String name();
}
