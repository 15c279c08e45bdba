package org.kingcobra.bft.internal.bftsmart;

import bftsmart.statemanagement.ApplicationState;
import bftsmart.statemanagement.SMMessage;
import bftsmart.statemanagement.StateManager;
import bftsmart.tom.MessageContext;
import bftsmart.tom.ReplicaContext;
import bftsmart.tom.core.DeliveryThread;
import bftsmart.tom.core.TOMLayer;
import bftsmart.tom.server.Recoverable;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the artifact's state transfer. This engine installs no state that a quorum has not certified, so a replica
 * that would need one stops instead. Every group starts empty, so its start needs no state either.
 */
public final class NoStateTransfer implements StateManager, Recoverable {
    private static final int NOTHING_DECIDED = -1;

    private final Consumer<TOMLayer> beforeItRuns;
    private final Consumer<String> halt;

    public NoStateTransfer(Consumer<TOMLayer> beforeItRuns, Consumer<String> halt) {
        this.beforeItRuns = beforeItRuns;
        this.halt = halt;
    }

    /** Called from the constructor of the artifact's ordering layer, before any of its threads reads a message. */
    @Override
    public void init(TOMLayer layer, DeliveryThread delivery) {
        beforeItRuns.accept(layer);
    }

    @Override
    public void requestAppState(int consensus) {
        halt.accept("it would need the unverified state of another replica to continue after batch " + consensus);
    }

    @Override
    public void analyzeState(int consensus) {
        requestAppState(consensus);
    }

    @Override
    public boolean isRetrievingState() {
        return false;
    }

    @Override
    public int getLastCID() {
        return NOTHING_DECIDED;
    }

    @Override
    public StateManager getStateManager() {
        return this;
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
    public void stateTimeout() {
        // This replica never asks for a state.
    }

    @Override
    public void SMRequestDeliver(SMMessage message, boolean isBft) {
        // The guard drops these messages.
    }

    @Override
    public void SMReplyDeliver(SMMessage message, boolean isBft) {
        // The guard drops these messages.
    }

    @Override
    public void askCurrentConsensusId() {
        // There is no state transfer.
    }

    @Override
    public void currentConsensusIdAsked(int sender) {
        // There is no state transfer.
    }

    @Override
    public void currentConsensusIdReceived(SMMessage message) {
        // There is no state transfer.
    }

    @Override
    public void setLastCID(int consensus) {
        // There is no state transfer.
    }

    @Override
    public void setReplicaContext(ReplicaContext context) {
        // The context is not needed.
    }

    @Override
    public void Op(int consensus, byte[] request, MessageContext context) {
        // CheckedReplica executes the decisions.
    }

    @Override
    public void noOp(int consensus, byte[][] requests, MessageContext[] contexts) {
        // CheckedReplica executes the decisions.
    }
}
