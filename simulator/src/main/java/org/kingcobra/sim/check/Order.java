package org.kingcobra.sim.check;

import java.util.OptionalLong;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.internal.execution.Envelope.RequestedOperation;

/** The order in which a group has executed operations. */
public interface Order {
    /** The last batch of which everything was told; below 0 once the group has left the order. */
    long lastSequence();

    /** The place of an operation among all that were executed; empty if it was not, or another under its number. */
    OptionalLong placeOf(OperationId id, RequestedOperation operation);
}
