package org.kingcobra.bft;

import org.apiguardian.api.API;

/** The reason why a command was refused, or the way in which it ended. Each service implements this with one enum. */
@API(status = API.Status.STABLE)
public interface Status {
    /** Codes below this one belong to {@link CoreStatus}. {@link Reply} rejects a service's status with such a code. */
    int FIRST_SERVICE_CODE = 100;

    /** The status on the wire. It never changes, and is unique within the service. */
    int code();

    /** The name of the enum constant. */
    String name();
}
