package org.kingcobra.bft.internal.runtime;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.kingcobra.bft.internal.replica.PendingReads;
import org.kingcobra.bft.model.Limits;

/**
 * What waits for one replica's thread. Messages of replicas and requests of clients have room of their own, so that a crowd of clients
 * keeps no vote out. What finds no room is dropped: replicas repeat themselves, and clients get BUSY.
 */
final class Inbox {
    /** Something that is to happen to a replica. */
    sealed interface Input {
        /** For the replica's own use, such as a confirmation of its disk: always finds room. */
        record Task(Runnable action) implements Input {}

        /** Another replica can be reached anew. */
        record Link(int peer) implements Input {}

        /** A message of another replica, encoded. */
        record Frame(int from, Links.Topic topic, ByteString bytes) implements Input {}

        /** An envelope, or what a client sends in place of one. */
        record Request(ByteString bytes) implements Input {}

        /** An unordered read. It counts as a request of the largest size that a read may have. */
        record Query(PendingReads.ReadRequest request) implements Input {}
    }

    private final long bytesMax;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition arrived = lock.newCondition();
    private ArrayDeque<Input> waiting = new ArrayDeque<>();
    private long frameBytes;
    private long requestBytes;
    private boolean isParked;

    /** @param bytesMax room for the messages of all replicas together, and as much for requests */
    Inbox(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Whether there was room. */
    boolean put(Input input) {
        lock.lock();
        try {
            if (!takeRoom(input)) {
                return false;
            }
            waiting.add(input);
            if (isParked) {
                isParked = false;
                arrived.signal();
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    private boolean takeRoom(Input input) {
        if (input instanceof Input.Frame frame) {
            frameBytes += frame.bytes().size();
            return frameBytes <= bytesMax || giveBack(frame.bytes().size(), 0);
        } else if (input instanceof Input.Request request) {
            requestBytes += request.bytes().size();
            return requestBytes <= bytesMax || giveBack(0, request.bytes().size());
        } else if (input instanceof Input.Query) {
            requestBytes += Limits.UNORDERED_QUERY_BYTES_MAX;
            return requestBytes <= bytesMax || giveBack(0, Limits.UNORDERED_QUERY_BYTES_MAX);
        }
        return true;
    }

    private boolean giveBack(long ofFrames, long ofRequests) {
        frameBytes -= ofFrames;
        requestBytes -= ofRequests;
        return false;
    }

    /** All that waits, in order of arrival; waits itself for so long if there is nothing. Called by the replica's thread alone. */
    ArrayDeque<Input> take(long nanos) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            long left = nanos;
            while (waiting.isEmpty() && left > 0) {
                isParked = true;
                left = arrived.awaitNanos(left);
            }
            isParked = false;
            ArrayDeque<Input> taken = waiting;
            waiting = new ArrayDeque<>();
            frameBytes = 0;
            requestBytes = 0;
            return taken;
        } finally {
            lock.unlock();
        }
    }
}
