package org.kingcobra.bft.internal.execution;

import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.untyped.DueWork;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;

/**
 * Something that a service did within an operation, for tools that explain a history. It is no part of the state or of
 * any signed bytes. An effect that was undone is not reported. A refused call is, because it explains an outcome.
 */
public sealed interface ServiceEffect {
    /** The name of the service that has published, called or run. */
    String service();

    /** A published event. */
    record Event(String service, String topic, ByteString payload) implements ServiceEffect {}

    /** A nested call, whose payload is a {@link NamedRequest}. It runs for the client of the enclosing command or run. */
    record Call(String service, ByteString payload, Reply reply, List<ServiceEffect> effects)
            implements ServiceEffect {}

    /**
     * A run of due work within a clock reading. No other effect contains a run.
     *
     * @param timeMicros the agreed time that the work has seen
     */
    record Run(String service, DueWork work, ClientId client, long timeMicros, Reply reply, List<ServiceEffect> effects)
            implements ServiceEffect {}
}
