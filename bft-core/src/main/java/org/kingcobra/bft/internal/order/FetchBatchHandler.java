package org.kingcobra.bft.internal.order;

/** Somebody has a certificate for a digest and lacks the batch: it is given what is here. */
final class FetchBatchHandler {
    private final OrderState state;
    private final PeerRateLimit rations;

    FetchBatchHandler(OrderState state, PeerRateLimit rations) {
        this.state = state;
        this.rations = rations;
    }

    void handle(int from, Message.FetchBatch message) {
        state.instances
                .find(message.sequence())
                .flatMap(instance -> instance.batch(message.digest()))
                .filter(batch -> rations.mayGive(from, batch))
                .ifPresent(batch -> state.send(from, new Message.FoundBatch(message.sequence(), batch)));
    }
}
