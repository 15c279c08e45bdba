package org.kingcobra.bft.internal.order;

/** A batch that was asked for, from whomever: it is kept if it is still of use. */
final class FoundBatchHandler {
    private final OrderState state;
    private final Fetching fetching;

    FoundBatchHandler(OrderState state, Fetching fetching) {
        this.state = state;
        this.fetching = fetching;
    }

    void handle(Message.FoundBatch message) {
        Batch batch = message.batch();
        state.instances
                .find(message.sequence())
                .filter(instance -> instance.needs(batch.digest()) || fetching.isMissing(instance, batch.digest()))
                .ifPresent(instance -> instance.hold(batch));
    }
}
