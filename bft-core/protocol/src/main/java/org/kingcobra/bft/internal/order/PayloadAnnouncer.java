package org.kingcobra.bft.internal.order;

import java.util.Optional;
import java.util.OptionalLong;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageBodyId;
import org.kingcobra.bft.internal.message.Refusal;

/**
 * Announces large messages to peers that may have missed them, and sends them on request.
 *
 * <p>Retransmitting whole requests and batches (<i>bodies</i>) could saturate a slow link. This class sends a short
 * HAVE message instead, and a peer that needs the body replies with WANT. A few small bodies are resent directly, which
 * saves a round trip. {@link PayloadFetcher} is the receiving side.
 *
 * <p>Source: the lazy push of Leitao, Pereira and Rodrigues, SRDS 2007. See rule 24 in
 * {@code docs/internals/protocol.md}.
 */
final class PayloadAnnouncer {
    /** The most decisions in one body. */
    static final int DECISIONS_MAX = 512;

    /** A run of decisions ends here, so that it crosses a slow link within a leader timeout. */
    private static final int DECISION_BYTES_MAX = 1 << 20;

    /** Full batches that one peer gets in half a status period. */
    private static final long BATCHES_PER_PERIOD = 2;

    /** A signature with its headers. */
    static final int SIGNATURE_BYTES = 80;

    /** Consecutive decisions: the last sequence, and their size with the certificates. */
    private record Run(long last, long bytes) {}

    private final OrderState state;
    private final PeerRateLimit unwantedBytes;
    private final PeerRateLimit allBytes;

    PayloadAnnouncer(OrderState state) {
        this.state = state;
        this.unwantedBytes =
                new PeerRateLimit(state.settings.shortcuts().inlineBytesMax(), state.settings.statusMicros());
        this.allBytes = new PeerRateLimit(
                BATCHES_PER_PERIOD * state.settings.batchBytesMax(), state.settings.statusMicros() / 2);
    }

    /** On a peer that seems to lack a body: send the body if it is small, and HAVE otherwise. */
    void offer(int to, MessageBodyId body, long bytes) {
        if (bytes <= state.settings.shortcuts().inlineBytesMax() && unwantedBytes.take(to, bytes, state.nowMicros)) {
            send(to, body);
        } else if (hasCredit(to, body)) {
            state.send(to, new Message.Have(body, Math.toIntExact(bytes)));
        }
    }

    /** Offers as many of these decisions as fit into one body. Returns the last sequence that it covers. */
    long offerDecisions(int to, long first, long last) {
        Run run = run(first, last);
        if (run.last() >= first) {
            offer(to, MessageBodyId.decisions(first, run.last()), run.bytes());
        }
        return run.last();
    }

    /** On WANT, if the body is here and the peer is within its rate limit: send it (rule 9). */
    void onWant(int from, MessageBodyId body) {
        if (state.require(allBytes.take(from, 0, state.nowMicros), Refusal.OVER_LIMIT)) {
            send(from, body);
        }
    }

    /** This replica's own timer paces a FORWARD. The peer causes all other bodies. */
    private boolean hasCredit(int peer, MessageBodyId body) {
        return body.kind() == MessageBodyId.Kind.FORWARD
                || state.require(allBytes.take(peer, 0, state.nowMicros), Refusal.OVER_LIMIT);
    }

    private void send(int to, MessageBodyId body) {
        if (!hasCredit(to, body)) {
            return;
        }
        switch (body.kind()) {
            case FORWARD ->
                state.pool
                        .find(body.digest())
                        .ifPresent(pending -> send(
                                to,
                                new Message.Forward(pending.envelope()),
                                pending.envelope().size()));
            case PROPOSE ->
                proposal(body)
                        .ifPresent(propose -> send(to, propose, propose.batch().bytes()));
            case FOUND_BATCH ->
                batch(body).ifPresent(batch -> send(to, new Message.FoundBatch(body.first(), batch), batch.bytes()));
            case DECIDED -> sendDecisions(to, body);
        }
    }

    /** An empty batch also counts against the limit. */
    private void send(int to, Message message, long bytes) {
        var _ = maySend(to, bytes + 1);
        state.send(to, message);
    }

    /** Charges the bytes of a repeat to the peer, unless it has reached its limit. */
    boolean maySend(int peer, long bytes) {
        return allBytes.take(peer, bytes, state.nowMicros);
    }

    /** A HAVE for the next decisions goes along, so that the peer need not wait for its status timer. */
    private void sendDecisions(int to, MessageBodyId body) {
        long last = run(body.first(), body.last()).last();
        long leastBytes = state.settings.batchBytesMax() / DECISIONS_MAX;
        for (long sequence = body.first(); sequence <= last; sequence++) {
            Optional<Message.Decided> decided = state.decision(sequence);
            if (decided.isEmpty()) {
                return;
            }
            send(to, decided.get(), Math.max(leastBytes, decided.get().batch().bytes()));
        }
        if (last >= body.first() && maySend(to, 0)) {
            Run rest = run(last + 1, Long.MAX_VALUE);
            if (rest.last() > last) {
                state.send(
                        to,
                        new Message.Have(
                                MessageBodyId.decisions(last + 1, rest.last()), Math.toIntExact(rest.bytes())));
            }
        }
    }

    /** The decisions from the first one on that fit into one body. This reads no batch. */
    private Run run(long first, long last) {
        long next = first;
        long bytes = 0;
        while (next <= last && next - first < DECISIONS_MAX && bytes < runBytesMax(state.settings)) {
            OptionalLong batchBytes = state.decidedBytes(next);
            if (batchBytes.isEmpty()) {
                break;
            }
            bytes += batchBytes.getAsLong();
            next++;
        }
        return new Run(next - 1, bytes + (next - first) * SIGNATURE_BYTES * state.quorum());
    }

    /** A run ends with the batch that reaches this size. */
    static long runBytesMax(OrderSettings settings) {
        return Math.min(DECISION_BYTES_MAX, settings.batchBytesMax());
    }

    Optional<Batch> batch(MessageBodyId body) {
        return state.instances.find(body.first()).flatMap(instance -> instance.batch(body.digest()));
    }

    private Optional<Message.Propose> proposal(MessageBodyId body) {
        return state.instances
                .find(body.first())
                .flatMap(instance -> instance.proposal(state.regencies.installed()))
                .flatMap(ConsensusInstance.Proposal::signed)
                .filter(vote -> state.leads() && vote.digest().equals(body.digest()))
                .flatMap(vote -> batch(body).map(batch -> new Message.Propose(vote, batch)));
    }
}
