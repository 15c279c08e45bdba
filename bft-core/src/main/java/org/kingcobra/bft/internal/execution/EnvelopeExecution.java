package org.kingcobra.bft.internal.execution;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;

/**
 * The operations of one envelope, each executed once, in order (rule 16): below the floor, another operation under a used
 * number, the same one again, or a new one; none is beyond the window ({@link EnvelopeCheck}). From the first that is AHEAD
 * on, all are.
 */
final class EnvelopeExecution {
    /** Of an operation that finds too little work left in this batch: neither executed nor remembered. */
    static final Reply PUT_OFF = Reply.refused(CoreStatus.AHEAD);

    private final Envelope envelope;
    private final ClientWindow window;
    private final IntFunction<Reply> operations;
    private final List<Reply> replies;
    private Optional<ExecutedRun> run = Optional.empty();
    private boolean putOff;
    private boolean hasProgressed;
    private boolean hasUsedNumber;
    private final long firstFree;
    private long resultBytes;

    /** @param operations executes the operation at an index of the envelope */
    EnvelopeExecution(Envelope envelope, ClientWindow window, IntFunction<Reply> operations) {
        this.envelope = envelope;
        this.window = window;
        this.firstFree = window.firstFree();
        this.operations = operations;
        this.replies = new ArrayList<>(envelope.operations().size());
    }

    /**
     * Executes the operations. Once the results fill the room, the rest is AHEAD.
     *
     * @param hasRoom whether there is room after so many bytes of results
     */
    List<Reply> replies(LongPredicate hasRoom) {

        boolean isCut = false;
        for (int i = 0; i < envelope.operations().size(); i++) {
            Reply reply = !isCut && hasRoom.test(resultBytes) ? reply(i) : Reply.refused(CoreStatus.AHEAD);
            isCut |= isPutOff(reply);
            resultBytes += reply.result().size();
            replies.add(reply);
        }
        endRun();
        return replies;
    }

    private Reply reply(int index) {
        long number = envelope.firstOperation() + index;
        if (number < window.floor()) {
            hasUsedNumber = true;
            return Reply.refused(CoreStatus.EXPIRED);
        }
        long fingerprint = envelope.fingerprint(index);
        Optional<ExecutedRun> earlier = number < firstFree ? window.find(number) : Optional.empty();
        if (earlier.isPresent()) {
            hasUsedNumber = true;
            endRun();
            return earlier.get().fingerprint(number) == fingerprint
                    ? earlier.get().reply(number)
                    : Reply.refused(CoreStatus.CONFLICT);
        }
        Reply reply = operations.apply(index);
        if (isPutOff(index, reply)) {
            putOff = true;
            endRun();
        } else {
            hasProgressed = true;
            openRun(index).add(fingerprint, reply);
        }
        return reply;
    }

    private boolean isPutOff(int index, Reply reply) {
        boolean isChangePending =
                envelope.operations().get(index).service() == CoreCommands.TAG && reply.is(CoreStatus.CHANGE_PENDING);
        return isChangePending || isPutOff(reply);
    }

    static boolean isPutOff(Reply reply) {
        return !reply.effective() && reply.equals(PUT_OFF);
    }

    /** Whether one of them was not executed and is not remembered: it will be, once the change has taken effect. */
    boolean isPutOff() {
        return putOff;
    }

    /** Whether an operation's number had expired or was used before, so that the operation was not executed now. */
    boolean hasUsedNumber() {
        return hasUsedNumber;
    }

    /** Whether an operation was executed for the first time. */
    boolean hasProgressed() {
        return hasProgressed;
    }

    long resultBytes() {
        return resultBytes;
    }

    private ExecutedRun openRun(int index) {
        if (run.isEmpty()) {
            int rest = envelope.operations().size() - index;
            run = Optional.of(new ExecutedRun(envelope.firstOperation() + index, rest));
        }
        return run.get();
    }

    private void endRun() {
        run.ifPresent(window::remember);
        run = Optional.empty();
    }
}
