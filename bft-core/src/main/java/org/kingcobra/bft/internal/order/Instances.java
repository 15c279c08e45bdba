package org.kingcobra.bft.internal.order;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LogRecord;

/** The sequences between the stable checkpoint and the end of the log, and how far this replica is. */
final class Instances {
    /** Ascending, mostly without gaps. */
    private final ArrayList<Instance> instances = new ArrayList<>();

    /** The executed multiples of K after the stable checkpoint at which no checkpoint was due. */
    private final TreeSet<Long> deferred = new TreeSet<>();

    private final OrderSettings settings;
    private Optional<Certificate> stable;
    private long stableSequence;
    private long delivered;
    private long executed;

    Instances(OrderSettings settings, Optional<Certificate> stable) {
        this.settings = settings;
        this.stable = stable;
        this.stableSequence = stable.map(Certificate::sequence).orElse(0L);
        this.delivered = stableSequence;
        this.executed = stableSequence;
    }

    /** The certificate of the stable checkpoint; none before the first, when the genesis stands for it. */
    Optional<Certificate> stable() {
        return stable;
    }

    long stableSequence() {
        return stableSequence;
    }

    /** Everything up to here was executed. */
    long executed() {
        return executed;
    }

    /** Everything up to here was handed out to be executed. */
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

    /** Whether it is worth knowing anything of the sequence. */
    boolean isOpen(long sequence) {
        return sequence > stableSequence() && sequence <= logEnd();
    }

    /** The last sequence of the log. Each deferred checkpoint moves it by K. */
    long logEnd() {
        return logEnd(deferred.size());
    }

    /** Where the log would end if this replica had executed only so far. */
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

    /** Whether this replica may vote for it: every voter has executed what lies a window before (rules 2 and 6). */
    boolean isInWindow(long sequence) {
        return isOpen(sequence) && sequence > executed && sequence <= executed + settings.window();
    }

    Instance at(long sequence) {
        check(isOpen(sequence), "sequence %s, stable %s", sequence, stableSequence());
        return make(sequence);
    }

    private Instance make(long sequence) {
        int index = indexOf(sequence);
        if (index == instances.size() || instances.get(index).sequence != sequence) {
            instances.add(index, new Instance(sequence));
        }
        return instances.get(index);
    }

    /** Where the first instance is, or would be, that is not below the sequence. */
    private int indexOf(long sequence) {
        if (instances.isEmpty() || sequence <= instances.get(0).sequence) {
            return 0;
        }
        long index = Math.min(sequence - instances.get(0).sequence, instances.size());
        while (instances.get((int) index - 1).sequence >= sequence) {
            index--; // there is a gap
        }
        return (int) index;
    }

    /** Puts a logged vote or decision back into its instance, after a restart. */
    void recall(LogRecord entry) {
        if (entry instanceof LogRecord.Wrote wrote) {
            remembered(wrote.write().slot().sequence()).ifPresent(instance -> {
                instance.hold(wrote.batch());
                instance.recallWrite(wrote.write());
            });
        } else if (entry instanceof LogRecord.Accepted accepted) {
            remembered(accepted.accept().slot().sequence())
                    .ifPresent(instance -> instance.recallAccept(accepted.accept(), accepted.lock()));
        } else if (entry instanceof LogRecord.Decided decided) {
            remembered(decided.decision().sequence()).ifPresent(instance -> {
                decided.batch().ifPresent(instance::hold);
                instance.decide(decided.decision());
                instance.logged();
            });
        }
    }

    /** The instance of something that was written down; none where the state covers it. */
    Optional<Instance> remembered(long sequence) {
        return sequence <= executed ? Optional.empty() : Optional.of(make(sequence));
    }

    Optional<Instance> find(long sequence) {
        int index = indexOf(sequence);
        boolean isThere = index < instances.size() && instances.get(index).sequence == sequence;
        return isThere ? Optional.of(instances.get(index)) : Optional.empty();
    }

    /** How many there are. */
    int size() {
        return instances.size();
    }

    /** Those with higher sequences, ascending; not to be added to meanwhile. */
    List<Instance> after(long sequence) {
        int index = sequence == Long.MAX_VALUE ? instances.size() : indexOf(sequence + 1);
        return index == instances.size() ? List.of() : instances.subList(index, instances.size());
    }

    /** Another membership decides what was not executed yet. */
    void reset(long membership) {
        after(executed).forEach(instance -> instance.reset(membership));
    }

    /** The log now begins after the checkpoint. */
    void stabilise(Certificate checkpoint) {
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
