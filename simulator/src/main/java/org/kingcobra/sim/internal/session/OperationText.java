package org.kingcobra.sim.internal.session;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.RequestedOperation;

/** Shows a workload's operations, answers and events on the page of a run. Each text is one line. */
public interface OperationText {
    /** Describes an operation for a report. */
    String operation(RequestedOperation operation);

    /** Describes the reply to an operation for a report. */
    String answer(RequestedOperation operation, Reply reply);

    /** The text of an event; empty if its type is unknown. */
    Optional<String> event(String topic, ByteString payload);
}
