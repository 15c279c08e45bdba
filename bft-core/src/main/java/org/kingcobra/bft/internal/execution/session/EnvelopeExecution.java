package org.kingcobra.bft.internal.execution.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.LongPredicate;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.request.Envelope;

/**
 * Executes the operations of one envelope in order, each at most once (rule 16). An operation is below the floor,
 * conflicts with another under its number, is a repeat, or is new. {@code EnvelopeCheck} has refused numbers beyond the
 * session. After the first operation that is AHEAD, all others are AHEAD too.
 */
public final class EnvelopeExecution {
    /**
     * The reply to an operation that exceeds the remaining work of this batch. It is neither executed nor remembered.
     */
    public static final Reply PUT_OFF = Reply.refused(CoreStatus.AHEAD);

    private final Envelope envelope;
    private final ClientSession session;
    private final IntFunction<Reply> operations;
    private final List<Reply> replies;
    private Optional<ExecutedRun> run = Optional.empty();
    private boolean putOff;
    private boolean hasProgressed;
    private int repeats;
    private final long firstFree;
    private long resultBytes;

    /** @param operations executes the operation at an index of the envelope */
    public EnvelopeExecution(Envelope envelope, ClientSession session, IntFunction<Reply> operations) {
        this.envelope = envelope;
        this.session = session;
        this.firstFree = session.firstFree();
        this.operations = operations;
        this.replies = new ArrayList<>(envelope.operations().size());
    }

    /**
     * Executes the operations. Once the results reach their limit, the remaining operations are AHEAD.
     *
     * @param hasCapacity whether the limit allows more after this many bytes of results
     */
    public List<Reply> replies(LongPredicate hasCapacity) {

        boolean isCut = false;
        for (int i = 0; i < envelope.operations().size(); i++) {
            Reply reply = !isCut && hasCapacity.test(resultBytes) ? reply(i) : PUT_OFF;
            isCut |= isPutOff(reply);
            resultBytes += reply.result().size();
            replies.add(reply);
        }
        endRun();
        return replies;
    }

    private Reply reply(int index) {
        long number = envelope.firstOperation() + index;
        if (number < session.floor()) {
            repeats++;
            return Reply.refused(CoreStatus.EXPIRED);
        }
        long fingerprint = envelope.fingerprint(index);
        Optional<ExecutedRun> earlier = number < firstFree ? session.find(number) : Optional.empty();
        if (earlier.isPresent()) {
            repeats++;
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
        boolean isChangePending = envelope.operations().get(index).service() == AuthorityCommands.TAG
                && reply.is(CoreStatus.CHANGE_PENDING);
        return isChangePending || isPutOff(reply);
    }

    public static boolean isPutOff(Reply reply) {
        return !reply.effective() && reply.equals(PUT_OFF);
    }

    /**
     * Whether an operation was deferred to a later batch, for lack of work or because a membership change is pending.
     */
    public boolean isPutOff() {
        return putOff;
    }

    /** Whether an operation's number had expired or was used before, so that the operation was not executed now. */
    public boolean hasUsedNumber() {
        return repeats > 0;
    }

    /** The number of those operations. */
    public int repeats() {
        return repeats;
    }

    /** Whether an operation was executed for the first time. */
    public boolean hasProgressed() {
        return hasProgressed;
    }

    public long resultBytes() {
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
        run.ifPresent(session::remember);
        run = Optional.empty();
    }
}
