package org.kingcobra.bft.internal.order;

/** How much a peer is given of batches and SYNCs that it has missed: only so much in a while. */
final class PeerRateLimit {
    /** What one peer is given in half a status period, in batches as large as they may be: it needs no more to keep up. */
    private static final int BATCHES_PER_PERIOD = 2;

    private final OrderState state;
    private final Allowance allowance;

    PeerRateLimit(OrderState state) {
        this.state = state;
        this.allowance = new Allowance(
                (long) BATCHES_PER_PERIOD * state.settings.batchBytesMax(), state.settings.statusMicros() / 2);
    }

    /** Whether a peer is given a batch once more. */
    boolean mayGive(int peer, Batch batch) {
        return allowance.take(peer, weight(batch), state.nowMicros);
    }

    /** As {@link #mayGive(int, Batch)}, of what started the regency. */
    boolean mayGive(int peer, Message.Sync sync) {
        long bytes =
                sync.proofs().stream().mapToLong(proof -> proof.body().size()).sum();
        return allowance.take(peer, bytes, state.nowMicros);
    }

    /** Of an answer: an empty batch is an answer, too. */
    static long weight(Batch batch) {
        return batch.bytes() + 1;
    }
}
