package org.kingcobra.workload.consortium;

import org.kingcobra.bft.Requester;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.OperationId;

/**
 * The circumstances of one step of the models.
 *
 * @param cause the operation in which it happens, which is a clock reading for a timer
 * @param hasQuota false for the group's own work, which is never refused for lack of storage
 */
record ModelCall(Requester caller, OperationId cause, long sequence, long nowMicros, int version, boolean hasQuota) {
    ClientId client() {
        return caller.client();
    }

    /** The signer of the operation. */
    ClientId key() {
        return cause.client();
    }

    String party() {
        return Factoring.party(caller);
    }

    ModelCall at(long dueMicros) {
        return new ModelCall(caller, cause, sequence, dueMicros, version, hasQuota);
    }

    ModelCall as(Requester other) {
        return new ModelCall(other, cause, sequence, nowMicros, version, hasQuota);
    }
}
