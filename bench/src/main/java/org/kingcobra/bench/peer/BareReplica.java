package org.kingcobra.bench.peer;

import bftsmart.statemanagement.ApplicationState;
import bftsmart.statemanagement.StateManager;
import bftsmart.statemanagement.strategy.StandardStateManager;
import bftsmart.tom.MessageContext;
import bftsmart.tom.ReplicaContext;
import bftsmart.tom.core.DeliveryThread;
import bftsmart.tom.core.TOMLayer;
import bftsmart.tom.server.Recoverable;
import bftsmart.tom.server.SingleExecutable;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Passes each command to a service, and keeps no log and no snapshot. */
final class BareReplica implements SingleExecutable, Recoverable {
    private static final int NOTHING_DECIDED = -1;

    private final UnaryOperator<byte[]> service;
    private final StateManager stateless;

    /** Receives the ordering layer as soon as it exists. */
    BareReplica(UnaryOperator<byte[]> service, Consumer<TOMLayer> layer) {
        this.service = service;
        stateless = new Stateless(layer);
    }

    @Override
    public byte[] executeOrdered(byte[] request, MessageContext context) {
        return service.apply(request);
    }

    @Override
    public byte[] executeUnordered(byte[] request, MessageContext context) {
        return request;
    }

    @Override
    public StateManager getStateManager() {
        return stateless;
    }

    @Override
    public void setReplicaContext(ReplicaContext context) {
        // not needed
    }

    @Override
    public @Nullable ApplicationState getState(int consensus, boolean sendState) {
        return null;
    }

    @Override
    public int setState(ApplicationState state) {
        return NOTHING_DECIDED;
    }

    @Override
    public void Op(int consensus, byte[] request, MessageContext context) {
        // nothing is logged
    }

    @Override
    public void noOp(int consensus, byte[][] requests, MessageContext[] contexts) {
        // Nothing is logged.
    }

    /** There is no state to agree upon at the start. */
    private static final class Stateless extends StandardStateManager {
        private final Consumer<TOMLayer> layer;

        Stateless(Consumer<TOMLayer> layer) {
            this.layer = layer;
        }

        @Override
        public void init(TOMLayer built, DeliveryThread delivery) {
            super.init(built, delivery);
            layer.accept(built);
        }

        @Override
        public void askCurrentConsensusId() {
            // no batch has been decided yet
        }

        @Override
        public boolean isRetrievingState() {
            return false;
        }
    }
}
