package org.kingcobra.bft.internal.order;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageBodyId;

/**
 * Decides whether a lagging replica replays its peers' logs, or needs a state transfer.
 *
 * <p><b>Problem.</b> The group passes further checkpoints while a large snapshot is fetched and installed. A replica
 * that fetched each of them would never catch up. Yet it must not wait for ever for batches that only faulty peers
 * claim to have.
 *
 * <p><b>Steps.</b> Each STATUS names the oldest batch that its sender serves. A voter counts as a <i>source</i> unless
 * it has reported that it lacks this replica's next batch. Once a certificate proves a checkpoint that this replica has
 * not reached, it fetches a state in these cases:
 *
 * <ol>
 *   <li>No source is left.
 *   <li>At most f sources are left, which may all be faulty. They have supplied nothing for {@link #DOUBTED_TIMEOUTS}
 *       leader timeouts.
 *   <li>For {@link #DOUBTED_TIMEOUTS_MAX} leader timeouts, at most f sources have reached that checkpoint. The others lag too,
 *       so faulty peers could set the pace.
 *   <li>Nobody has supplied anything for {@link #STALLED_TIMEOUTS} leader timeouts and the transit of a full batch from
 *       each peer.
 * </ol>
 *
 * <p>So f faulty peers can delay a necessary transfer by a bounded time. They cannot cause a transfer while all correct
 * peers supply the batches. See rule 14 in {@code docs/internals/protocol.md}.
 */
final class CatchUp {
    static final int DOUBTED_TIMEOUTS = 2;
    static final int DOUBTED_TIMEOUTS_MAX = 64;
    static final int STALLED_TIMEOUTS = 8;

    private final OrderState state;
    private final LeaderTimeout timeout;

    /** The last STATUS of each peer. */
    private final TreeMap<Integer, Message.Status> statuses = new TreeMap<>();

    /** The highest certified checkpoint, while this replica has not executed so far. */
    private Optional<Certificate> ahead = Optional.empty();

    /** The checkpoint that a trusted source has reached. It moves only when this replica has, because a STATUS may be old. */
    private long goal;

    private long lastExecuted;
    private long heardMicros;
    private long progressMicros;
    private long trustedMicros;

    CatchUp(OrderState state, LeaderTimeout timeout) {
        this.state = state;
        this.timeout = timeout;
    }

    /** On STATUS: note which batches the peer serves. */
    void onStatus(int peer, Message.Status status) {
        statuses.put(peer, status);
        decide();
    }

    /** On a new link: the peer may have restarted with other files. */
    void forget(int peer) {
        statuses.remove(peer);
    }

    /**
     * Whether f+1 voters have executed beyond the end of this replica's log. It cannot use new requests, proposals and
     * votes then, and they would take half of a thin link from the replay.
     */
    boolean isFarBehind() {
        long logEnd = state.instances.logEnd();
        int beyond = 0;
        for (Map.Entry<Integer, Message.Status> peer : statuses.entrySet()) {
            beyond += peer.getValue().executed() > logEnd && state.membership.isVoter(peer.getKey()) ? 1 : 0;
        }
        return beyond >= state.membership.size().oneCorrect();
    }

    /** On the valid certificate of a checkpoint that this replica has not reached. */
    void onAhead(Certificate checkpoint) {
        if (!isBehind()) {
            restartTimers();
        }
        ahead = ahead.filter(known -> known.sequence() > checkpoint.sequence()).or(() -> Optional.of(checkpoint));
        decide();
    }

    /** On a state from others: its peers get the full time to supply the batches after it. */
    void restartTimers() {
        progressMicros = state.nowMicros;
        trustedMicros = state.nowMicros;
    }

    private boolean isBehind() {
        return ahead.filter(checkpoint -> checkpoint.sequence() > state.instances.executed())
                .isPresent();
    }

    /** Asks for a state transfer if the peers' logs cannot help. An outage of this replica's links restarts the timers. */
    private void decide() {
        if (state.nowMicros - heardMicros > state.settings.idleStatusMicros() + timeout.undoubledMicros()) {
            restartTimers();
        }
        heardMicros = state.nowMicros;
        if (!isBehind()) {
            return;
        }
        long executed = state.instances.executed();
        if (executed != lastExecuted || state.instances.delivered() > executed) {
            lastExecuted = executed;
            progressMicros = state.nowMicros;
        }
        goal = goal > executed ? goal : ahead.orElseThrow().sequence();
        int oneCorrect = state.membership.size().oneCorrect();
        trustedMicros = sources(goal) < oneCorrect ? trustedMicros : state.nowMicros;
        int sources = sources(Long.MIN_VALUE);
        boolean isDoubted = sources < oneCorrect;
        long timeoutMicros = timeout.undoubledMicros();
        long patienceMicros = isDoubted ? DOUBTED_TIMEOUTS * timeoutMicros : stalledMicros(timeoutMicros);
        if (sources == 0
                || state.nowMicros - progressMicros >= patienceMicros
                || state.nowMicros - trustedMicros >= DOUBTED_TIMEOUTS_MAX * timeoutMicros) {
            state.emit(new Effect.Behind(ahead.orElseThrow(), state.instances.delivered()));
        }
    }

    private long stalledMicros(long timeoutMicros) {
        long peers = state.membership.size().n() - 1L;
        return STALLED_TIMEOUTS * timeoutMicros + MessageBodyId.transitMicros(peers * state.settings.batchBytesMax());
    }

    /** The other voters of the newest known configuration that may have the next batch, and may have executed so far. */
    private int sources(long executed) {
        long next = state.instances.delivered() + 1;
        List<Integer> voters = state.membership.chain().newest().voters();
        return (int) voters.stream()
                .filter(voter -> voter != state.me)
                .map(statuses::get)
                .filter(status -> status == null || (status.firstServed() <= next && status.executed() >= executed))
                .count();
    }
}
