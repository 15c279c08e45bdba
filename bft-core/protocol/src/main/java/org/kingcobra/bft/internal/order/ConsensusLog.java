package org.kingcobra.bft.internal.order;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;

/**
 * The in-memory log of consensus instances, together with this replica's progress through them. It spans the sequence
 * numbers from the stable checkpoint to the end of the log, which are PBFT's low and high water marks.
 */
final class ConsensusLog {
    /** The instances are ascending by sequence, and mostly without gaps. */
    private final ArrayList<ConsensusInstance> instances = new ArrayList<>();

    /** The executed multiples of K after the stable checkpoint at which no checkpoint was due. */
    private final TreeSet<Long> deferred = new TreeSet<>();

    private final OrderSettings settings;
    private Optional<Certificate> stable;
    private long stableSequence;
    private long delivered;
    private long executed;

    ConsensusLog(OrderSettings settings, Optional<Certificate> stable) {
        this.settings = settings;
        this.stable = stable;
        this.stableSequence = stable.map(Certificate::sequence).orElse(0L);
        this.delivered = stableSequence;
        this.executed = stableSequence;
    }

    /** The certificate of the stable checkpoint; empty while the genesis is the only stable state. */
    Optional<Certificate> stable() {
        return stable;
    }

    long stableSequence() {
        return stableSequence;
    }

    /** The last executed sequence. */
    long executed() {
        return executed;
    }

    /** The last sequence that was delivered for execution. */
    long delivered() {
        return delivered;
    }

    void deliver(long sequence) {
        check(sequence == delivered + 1, "delivering %s after %s", sequence, delivered);
        delivered = sequence;
    }

    void execute(long sequence) {
        check(sequence == executed + 1 && sequence <= delivered, "executed %s after %s", sequence, executed);
        executed = sequence;
    }

    /** Whether the sequence lies within the log: after the low watermark, and not after the high one. */
    boolean isOpen(long sequence) {
        return sequence > stableSequence() && sequence <= logEnd();
    }

    /** The last sequence of the log. Each deferred checkpoint moves it by K. */
    long logEnd() {
        return logEnd(deferred.size());
    }

    /** The end of the log at the time when this replica had executed only this sequence. */
    long logEndAfter(long sequence) {
        return logEnd(deferred.size() - deferred.tailSet(sequence, false).size());
    }

    private long logEnd(long deferrals) {
        return stableSequence + settings.logLength() + deferrals * settings.checkpointInterval();
    }

    void defer(long sequence) {
        deferred.add(sequence);
    }

    boolean isDeferred(long sequence) {
        return deferred.contains(sequence);
    }

    /**
     * Whether this replica may vote for the sequence. A voter must have executed the sequence W before it (rules 2 and
     * 6).
     */
    boolean isInWindow(long sequence) {
        return isOpen(sequence) && sequence > executed && sequence <= executed + settings.window();
    }

    /** Whether the sequence lies within two windows. Only such batches are fetched one by one (rule 9). */
    boolean isNear(long sequence) {
        return sequence <= executed + 2L * settings.window();
    }

    ConsensusInstance at(long sequence) {
        check(isOpen(sequence), "sequence %s, stable %s", sequence, stableSequence());
        return make(sequence);
    }

    private ConsensusInstance make(long sequence) {
        int index = indexOf(sequence);
        if (index == instances.size() || instances.get(index).sequence != sequence) {
            instances.add(index, new ConsensusInstance(sequence));
        }
        return instances.get(index);
    }

    /** The index of the first instance that is not below the sequence, or the size of the list. */
    private int indexOf(long sequence) {
        if (instances.isEmpty() || sequence <= instances.getFirst().sequence) {
            return 0;
        }
        long index = Math.min(sequence - instances.getFirst().sequence, instances.size());
        while (instances.get((int) index - 1).sequence >= sequence) {
            index--; // The list has a gap.
        }
        return (int) index;
    }

    /** Puts a logged vote or decision back into its instance, after a restart. */
    void recall(LogRecord entry) {
        switch (entry) {
            case LogRecord.Wrote(var write, var batch) ->
                remembered(write.slot().sequence()).ifPresent(instance -> {
                    instance.hold(batch);
                    instance.recallWrite(write);
                });
            case LogRecord.Accepted(var accept, var lock) ->
                remembered(accept.slot().sequence()).ifPresent(instance -> instance.recallAccept(accept, lock));
            case LogRecord.Decided(var decision, var batch) ->
                remembered(decision.sequence()).ifPresent(instance -> {
                    batch.ifPresent(instance::hold);
                    instance.decide(decision);
                    instance.logged();
                });
            case LogRecord.Stopped _, LogRecord.Led _, LogRecord.Entered _, LogRecord.Executed _ -> {}
        }
    }

    /** The instance for a log record; empty if the state already covers its sequence. */
    Optional<ConsensusInstance> remembered(long sequence) {
        return sequence <= executed ? Optional.empty() : Optional.of(make(sequence));
    }

    Optional<ConsensusInstance> find(long sequence) {
        int index = indexOf(sequence);
        boolean isThere = index < instances.size() && instances.get(index).sequence == sequence;
        return isThere ? Optional.of(instances.get(index)) : Optional.empty();
    }

    int size() {
        return instances.size();
    }

    /** A view of the instances with higher sequences, ascending. Adding an instance invalidates it. */
    List<ConsensusInstance> after(long sequence) {
        int index = sequence == Long.MAX_VALUE ? instances.size() : indexOf(sequence + 1);
        return index == instances.size() ? List.of() : instances.subList(index, instances.size());
    }

    /** On a new membership: reset the instances that are not executed yet. */
    void reset(long membership) {
        after(executed).forEach(instance -> instance.reset(membership));
    }

    /** The log now begins after the checkpoint. */
    void stabilize(Certificate checkpoint) {
        check(checkpoint.sequence() > stableSequence(), "checkpoint %s below the stable one", checkpoint.sequence());
        stable = Optional.of(checkpoint);
        stableSequence = checkpoint.sequence();
        deferred.headSet(stableSequence, true).clear();
        instances.subList(0, indexOf(checkpoint.sequence() + 1)).clear();
    }

    /** The state is now that of the checkpoint. Later decisions are executed again. */
    void restore(Certificate checkpoint) {
        executed = checkpoint.sequence();
        delivered = checkpoint.sequence();
        deferred.clear();
    }
}
