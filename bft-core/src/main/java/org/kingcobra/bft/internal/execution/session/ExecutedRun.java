package org.kingcobra.bft.internal.execution.session;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.Arrays;
import java.util.Objects;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;

/** Operations with consecutive numbers that were executed for one envelope, each with its fingerprint and its reply. */
final class ExecutedRun {
    /**
     * The memory of a run, and of each operation in it, beside the results. It is rounded up, and equal on every
     * replica.
     */
    private static final int RUN_BYTES = 160;

    private static final int OPERATION_BYTES = 80;
    private static final Reply FORGOTTEN_EFFECTIVE = Reply.ended(CoreStatus.RESULT_FORGOTTEN, Reply.DONE.result());
    private static final Reply FORGOTTEN_REFUSED = Reply.refused(CoreStatus.RESULT_FORGOTTEN);

    private final long first;
    private long[] fingerprints;
    private Reply[] replies;
    private int count;
    private long resultBytes;
    private long sequence;

    /** @param capacity the most operations that it will hold */
    ExecutedRun(long first, int capacity) {
        this.first = first;
        this.fingerprints = new long[capacity];
        this.replies = new Reply[capacity];
    }

    long first() {
        return first;
    }

    /** The number after its last operation. */
    long end() {
        return first + count;
    }

    int count() {
        return count;
    }

    void add(long fingerprint, Reply reply) {
        fingerprints[count] = fingerprint;
        replies[count] = reply;
        resultBytes += reply.result().size();
        count++;
    }

    /** The batch in which it was executed. */
    long sequence() {
        return sequence;
    }

    void executedAt(long batch) {
        sequence = batch;
    }

    /** Frees the unused capacity. */
    void trim() {
        if (count < fingerprints.length) {
            fingerprints = Arrays.copyOf(fingerprints, count);
            replies = Arrays.copyOf(replies, count);
        }
    }

    long fingerprint(long number) {
        return fingerprints[index(number)];
    }

    Reply reply(long number) {
        return replies[index(number)];
    }

    boolean hasEqualReplies() {
        for (int i = 1; i < count; i++) {
            if (!Objects.equals(replies[i], replies[0])) {
                return false;
            }
        }
        return true;
    }

    private int index(long number) {
        checkArgument(number >= first && number < end(), "expected %s to %s, got %s", first, end() - 1, number);
        return (int) (number - first);
    }

    long resultBytes() {
        return resultBytes;
    }

    long bytes() {
        return RUN_BYTES + (long) OPERATION_BYTES * count + resultBytes;
    }

    /** Drops the results, but remembers whether each operation took effect. */
    void forgetResults() {
        for (int i = 0; i < count; i++) {
            if (!replies[i].result().isEmpty()) {
                replies[i] = replies[i].effective() ? FORGOTTEN_EFFECTIVE : FORGOTTEN_REFUSED;
            }
        }
        resultBytes = 0;
    }
}
