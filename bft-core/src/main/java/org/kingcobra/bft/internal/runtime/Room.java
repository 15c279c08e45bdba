package org.kingcobra.bft.internal.runtime;

import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.NotSentException;

/**
 * How many bytes the unanswered operations of a group's clients may take together. Where there is no room a caller waits, first come
 * first served. What is larger than the whole goes alone.
 */
final class Room {
    private final long capacity;
    private final ArrayDeque<Object> waiting = new ArrayDeque<>();
    private long taken;

    Room(long capacity) {
        this.capacity = capacity;
    }

    /** Takes the bytes for an operation that is to be sent, or says why it is not. */
    void takeInTime(long bytes, int timeoutMillis) {
        try {
            if (!take(bytes, TimeUnit.MILLISECONDS.toNanos(timeoutMillis))) {
                throw new NotSentException(
                        "unanswered operations of this group's clients left no room for " + timeoutMillis + " ms");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NotSentException("interrupted while unanswered operations of this group's clients left no room");
        }
    }

    /** Takes the bytes as soon as there is room for them; false if there was none in time. */
    synchronized boolean take(long bytes, long timeoutNanos) throws InterruptedException {
        if (waiting.isEmpty() && fits(bytes)) {
            taken += bytes;
            return true;
        }
        Object ticket = new Object();
        waiting.add(ticket);
        try {
            long deadline = System.nanoTime() + timeoutNanos;
            for (long left = timeoutNanos;
                    waiting.peek() != ticket || !fits(bytes);
                    left = deadline - System.nanoTime()) {
                if (left <= 0) {
                    return false;
                }
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
            taken += bytes;
            return true;
        } finally {
            waiting.remove(ticket);
            notifyAll(); // the next one may fit as well
        }
    }

    private boolean fits(long bytes) {
        return taken <= 0 || taken + bytes <= capacity;
    }

    /** Takes more for what is there already, whether or not there is room; others wait the longer. */
    synchronized void grow(long bytes) {
        taken += bytes;
    }

    synchronized void give(long bytes) {
        taken -= bytes;
        if (!waiting.isEmpty()) {
            notifyAll();
        }
    }
}
