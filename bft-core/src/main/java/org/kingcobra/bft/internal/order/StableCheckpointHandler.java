package org.kingcobra.bft.internal.order;

/** A checkpoint that a quorum has signed: it cuts the log here, or says that only a state helps to catch up. */
final class StableCheckpointHandler {
    private final OrderState state;
    private final CheckpointHandler checkpoints;

    StableCheckpointHandler(OrderState state, CheckpointHandler checkpoints) {
        this.state = state;
        this.checkpoints = checkpoints;
    }

    void handle(Message.StableCheckpoint message) {
        Certificate checkpoint = message.certificate();
        if (checkpoint.sequence() <= state.instances.stableSequence()
                || !state.verifies(checkpoint, SignedKind.CHECKPOINT)) {
            return;
        }
        if (checkpoint.sequence() <= state.instances.executed()) {
            checkpoints.proven(checkpoint);
        } else {
            state.emit(new Effect.Behind(checkpoint));
        }
    }
}
