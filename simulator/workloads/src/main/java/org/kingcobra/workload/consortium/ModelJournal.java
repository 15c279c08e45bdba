package org.kingcobra.workload.consortium;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;

/**
 * Every change of the models since the bootstrap. A refusal takes back a command, and a recovery the batches after its
 * backup.
 */
public final class ModelJournal {
    private final ArrayDeque<Runnable> undos = new ArrayDeque<>();

    /** One value. */
    public final class Cell<V> {
        private V value;

        private Cell(V initial) {
            value = initial;
        }

        public V get() {
            return value;
        }

        public void set(V next) {
            V old = value;
            undos.push(() -> value = old);
            value = next;
        }
    }

    public <V> Cell<V> cell(V initial) {
        return new Cell<>(initial);
    }

    public <K, V> void put(Map<K, V> map, K key, V value) {
        record(map, key, map.put(key, value));
    }

    public <K, V> void remove(Map<K, V> map, K key) {
        record(map, key, map.remove(key));
    }

    private <K, V> void record(Map<K, V> map, K key, @Nullable V old) {
        undos.push(old == null ? () -> map.remove(key) : () -> map.put(key, old));
    }

    public <V> void add(List<V> list, V value) {
        list.add(value);
        undos.push(list::removeLast);
    }

    void onUndo(Runnable undo) {
        undos.push(undo);
    }

    public int mark() {
        return undos.size();
    }

    public void undoTo(int mark) {
        while (undos.size() > mark) {
            undos.pop().run();
        }
    }

    /** Runs a step, and undoes it unless it takes effect. */
    public Reply atomically(Supplier<Reply> step) {
        int mark = mark();
        Reply reply;
        try {
            reply = step.get();
        } catch (RefusedException e) {
            reply = e.reply();
        } catch (FactoringApi.PlannedFailure e) {
            reply = Reply.refused(CoreStatus.SERVICE_FAILED, e.getClass().getName());
        }
        if (!reply.effective()) {
            undoTo(mark);
        }
        return reply;
    }
}
