package org.kingcobra.bench.peer;

import bftsmart.tom.MessageContext;
import bftsmart.tom.server.SingleExecutable;
import java.util.function.UnaryOperator;

/** Passes each command to a service. */
record BareReplica(UnaryOperator<byte[]> service) implements SingleExecutable {
    @Override
    public byte[] executeOrdered(byte[] request, MessageContext context) {
        return service.apply(request);
    }

    @Override
    public byte[] executeUnordered(byte[] request, MessageContext context) {
        return request;
    }
}
