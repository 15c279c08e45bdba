package org.kingcobra.bft.internal.node.client;

import com.google.common.base.Ascii;
import com.google.common.base.CharMatcher;
import java.util.Comparator;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.node.client.InFlight.OutgoingEnvelope;
import org.kingcobra.bft.model.GroupSize;

/**
 * How a client reacts to BUSY (docs/internals/clients.md). One replica's BUSY changes only what is sent to that
 * replica. It takes f+1 to shrink the window, so faulty replicas alone cannot slow a client.
 */
final class Backoff<C> {
    private static final long FIRST_DELAY_MICROS = 5_000;
    private static final long DELAY_MAX_MICROS = 500_000;
    private static final int REASON_CHARACTERS_MAX = 100;

    /** One replica's refusals of one envelope. */
    private static final class Refusal {
        long delayMicros;
        long dueMicros = Long.MAX_VALUE;
        String reason = "";
    }

    private GroupSize size;
    private final int windowMax;
    private final long delayMaxMicros;
    private final Consumer<ClientEffect<C>> effects;

    /** By envelope in flight, then by replica. */
    private final TreeMap<OutgoingEnvelope<C>, TreeMap<Integer, Refusal>> refused =
            new TreeMap<>(Comparator.comparingLong(OutgoingEnvelope::firstOperation));

    private int window;

    /** The number of answers since the window last changed. */
    private int answers;

    /** Envelopes below this number left before the window last shrank. They do not shrink it again. */
    private long shrunkAt;

    private long wakeMicros = Long.MAX_VALUE;

    Backoff(GroupSize size, ClientCore.Settings settings, Consumer<ClientEffect<C>> effects) {
        this.size = size;
        this.windowMax = settings.envelopesInFlight();
        this.window = windowMax;
        this.delayMaxMicros = Math.min(DELAY_MAX_MICROS, settings.retryMicros() / 2);
        this.effects = effects;
    }

    /** On a new configuration: the refusals of the old one no longer count. */
    void follow(GroupSize newSize) {
        size = newSize;
        clear();
    }

    /** How many envelopes may be in flight. */
    int window() {
        return window;
    }

    /** On BUSY: resend to that replica after a delay that doubles. On BUSY from f+1: halve the window, and report it. */
    void refused(OutgoingEnvelope<C> envelope, int replica, String reason, long nextNumber, long nowMicros) {
        TreeMap<Integer, Refusal> byReplica = refused.computeIfAbsent(envelope, _ -> new TreeMap<>());
        Refusal refusal = byReplica.computeIfAbsent(replica, _ -> new Refusal());
        refusal.reason = Ascii.truncate(reason, REASON_CHARACTERS_MAX, "...");
        if (refusal.dueMicros == Long.MAX_VALUE) {
            refusal.delayMicros = Math.min(delayMaxMicros, Math.max(FIRST_DELAY_MICROS, 2 * refusal.delayMicros));
            refusal.dueMicros = nowMicros + refusal.delayMicros;
            wakeMicros = Math.min(wakeMicros, refusal.dueMicros);
        }
        if (isOverload(byReplica) && envelope.firstOperation() >= shrunkAt) {
            shrunkAt = nextNumber;
            answers = 0;
            window = Math.max(1, window / 2);
            StringJoiner reasons = new StringJoiner("; ");
            byReplica.forEach((replicaId, each) -> reasons.add("replica " + replicaId + ": " + each.reason));
            effects.accept(
                    new ClientEffect.Overloaded<>(CharMatcher.javaIsoControl().removeFrom(reasons.toString())));
        }
    }

    private boolean isOverload(Map<Integer, Refusal> byReplica) {
        return byReplica.size() >= size.oneCorrect();
    }

    /** Whether f+1 replicas have refused an envelope that is still in flight. */
    boolean isOverloaded() {
        return refused.values().stream().anyMatch(this::isOverload);
    }

    /** Whether f+1 replicas have refused this envelope. */
    boolean isRefused(OutgoingEnvelope<C> envelope) {
        return refused.containsKey(envelope) && isOverload(refused.get(envelope));
    }

    /** On a window of answers to envelopes that fewer than f+1 refused: widen it by one (Chiu and Jain, 1989). */
    void answered(OutgoingEnvelope<C> envelope) {
        if (!forget(envelope) && window < windowMax && ++answers >= window) {
            answers = 0;
            window++;
        }
    }

    /** The envelope is no longer in flight. Returns whether f+1 replicas refused it. */
    boolean forget(OutgoingEnvelope<C> envelope) {
        TreeMap<Integer, Refusal> byReplica = refused.remove(envelope);
        return byReplica != null && isOverload(byReplica);
    }

    long nextWakeMicros() {
        return wakeMicros;
    }

    void tick(long nowMicros) {
        wakeMicros = Long.MAX_VALUE;
        refused.forEach((envelope, byReplica) -> byReplica.forEach((replica, refusal) -> {
            if (nowMicros >= refusal.dueMicros) {
                refusal.dueMicros = Long.MAX_VALUE;
                effects.accept(new ClientEffect.Resend<>(replica, envelope.bytes()));
            }
            wakeMicros = Math.min(wakeMicros, refusal.dueMicros);
        }));
    }

    void clear() {
        refused.clear();
    }
}
