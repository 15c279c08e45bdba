package org.kingcobra.bft.internal.order;

import com.google.common.primitives.Longs;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageBodyId;

/**
 * Keeps a replica close to its peers although a faulty leader withholds batches from it.
 *
 * <p><b>Problem.</b> A replica that is a window behind can neither propose nor vote. A faulty leader can starve f
 * replicas, and ordinary retransmission is then too slow. Peers offer decisions only to a replica without any progress,
 * and the {@link PayloadFetcher} tries faulty holders one after the other. The starved replicas would lose their turns
 * as leader, or be missing from the quorum of the next correct leader.
 *
 * <p><b>Steps.</b>
 *
 * <ol>
 *   <li>The STATUS messages of f+1 voters show how far a correct replica has executed. A leader also has its STOPDATAs.
 *   <li>A follower that lacks a window of those decisions for an eighth of the leader timeout asks the f+1 voters that
 *       are furthest ahead. One of them is correct. A leader asks all voters at once.
 *   <li>Faulty peers therefore cannot keep a replica behind for a whole leader timeout. If it lags that long, the cause
 *       is its own link or processor, and it counts as <i>absent</i>. So does a replica after a start, or without links.
 *   <li>An absent replica fetches each batch only once, and gives up its turn, until it is within a window again.
 * </ol>
 *
 * <p><b>Invariants.</b> A peer is asked again only after its answer, or after a leader timeout. This class accepts no decision
 * itself, so it cannot affect safety.
 *
 * <p><b>Threads.</b> Only the thread that drives the {@link OrderingReplica} calls it.
 *
 * <p>See rule 22 in {@code docs/internals/protocol.md}.
 */
final class StarvationGuard {
    private static final long NEVER = Long.MAX_VALUE;
    private static final long UNKNOWN = -1;

    /** A follower waits for this fraction of the leader timeout, because the leader's proposals may be on their way. */
    private static final int WAITS_PER_TIMEOUT = 8;

    /** A run ends at the last decision or at a size. {@code bytesLeft} is 0 or less once it has arrived. */
    private record Request(long first, long last, long atMicros, long bytesLeft) {}

    private final OrderState state;
    private final LeaderTimeout timeout;

    /** The executed sequence in the last STATUS of each linked peer. */
    private final TreeMap<Integer, Long> reported = new TreeMap<>();

    private final TreeMap<Integer, Request> requests = new TreeMap<>();

    /** The f+1 voters that have reported the highest sequences, and the lowest of those sequences. */
    private List<Integer> furthest = List.of();

    private long reportedByOneCorrect = UNKNOWN;

    /** A sequence that the group had reached at {@link #goalMicros}. It moves once this replica is within a window of it. */
    private long goal;

    private long goalMicros;
    private long askAtMicros = NEVER;
    private boolean isAbsent = true;

    StarvationGuard(OrderState state, LeaderTimeout timeout) {
        this.state = state;
        this.timeout = timeout;
    }

    /** On STATUS: note how far the peer has executed. */
    void onStatus(int peer, Message.Status status) {
        reported.put(peer, status.executed());
        rank();
    }

    /** On a link that has closed or is new: the peer's position is unknown, and its answer may be lost. */
    void forget(int peer) {
        reported.remove(peer);
        requests.remove(peer);
        rank();
    }

    private void rank() {
        int oneCorrect = state.membership.size().oneCorrect();
        furthest = reported.keySet().stream()
                .filter(state.membership::isVoter)
                .sorted(Comparator.comparing(reported::get, Comparator.reverseOrder()))
                .limit(oneCorrect)
                .toList();
        reportedByOneCorrect =
                furthest.size() < oneCorrect ? UNKNOWN : reported.getOrDefault(furthest.get(oneCorrect - 1), UNKNOWN);
    }

    /** On DECIDED: the peer may be asked again once its run has arrived. */
    void onDecided(int peer, Message.Decided decided) {
        Request open = requests.get(peer);
        if (open != null) {
            boolean isLast = decided.certificate().sequence() >= open.last();
            long bytesLeft = isLast ? 0 : open.bytesLeft() - decided.batch().bytes();
            requests.put(peer, new Request(open.first(), open.last(), open.atMicros(), bytesLeft));
        }
    }

    /** On an empty inbox or a tick, if this replica lacks a window of decisions: send WANT. */
    void advance() {
        long reached = Math.max(reportedByOneCorrect, state.regencies.executedByOthers());
        judgeAbsence(reached);
        long delivered = state.instances.delivered();
        if (isAbsent || !state.takesPart() || isWithinWindow(delivered, reached)) {
            askAtMicros = NEVER;
            return;
        }
        long waitMicros = state.leads() ? 0 : timeout.undoubledMicros() / WAITS_PER_TIMEOUT;
        askAtMicros = Math.min(askAtMicros, state.nowMicros + waitMicros);
        long logEnd = state.instances.logEnd();
        if (state.nowMicros >= askAtMicros && delivered < logEnd) {
            long last = Longs.min(reached, logEnd, delivered + PayloadAnnouncer.DECISIONS_MAX);
            Request request =
                    new Request(delivered + 1, last, state.nowMicros, PayloadAnnouncer.runBytesMax(state.settings));
            for (int peer : state.leads() ? state.membership.voters() : furthest) {
                if (peer != state.me && mayAsk(peer)) {
                    requests.put(peer, request);
                    state.send(peer, new Message.Want(MessageBodyId.decisions(delivered + 1, logEnd)));
                }
            }
        }
    }

    private void judgeAbsence(long reached) {
        long executed = state.instances.executed();
        if (isWithinWindow(executed, goal)) {
            goal = reached;
            goalMicros = state.nowMicros;
        }
        isAbsent = reportedByOneCorrect < 0
                || (!isWithinWindow(executed, reached)
                        && (isAbsent || state.nowMicros - goalMicros >= timeout.undoubledMicros()));
    }

    private boolean isWithinWindow(long own, long other) {
        return other < own + state.settings.window();
    }

    private boolean mayAsk(int peer) {
        Request last = requests.get(peer);
        return last == null
                || (last.bytesLeft() <= 0 && state.instances.delivered() >= last.first())
                || state.nowMicros - last.atMicros() >= timeout.undoubledMicros();
    }

    /** Whether this replica may lag for a reason of its own, so that the group should not wait for it. */
    boolean isAbsent() {
        return isAbsent;
    }

    long nextWakeMicros() {
        return askAtMicros > state.nowMicros ? askAtMicros : NEVER;
    }
}
