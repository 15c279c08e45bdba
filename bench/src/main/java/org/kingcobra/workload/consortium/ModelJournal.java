package org.kingcobra.workload.consortium;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;

/** Every change of the models since the founding. A refusal takes back a command, and a recovery the batches after its backup. */
final class ModelJournal {
    private final ArrayDeque<Runnable> undos = new ArrayDeque<>();

    /** One value. */
    final class Cell<V> {
        private V value;

        private Cell(V initial) {
            value = initial;
        }

        V get() {
            return value;
        }

        void set(V next) {
            V old = value;
            undos.push(() -> value = old);
            value = next;
        }
    }

    <V> Cell<V> cell(V initial) {
        return new Cell<>(initial);
    }

    <K, V> void put(Map<K, V> map, K key, V value) {
        record(map, key, map.put(key, value));
    }

    <K, V> void remove(Map<K, V> map, K key) {
        record(map, key, map.remove(key));
    }

    private <K, V> void record(Map<K, V> map, K key, @Nullable V old) {
        undos.push(old == null ? () -> map.remove(key) : () -> map.put(key, old));
    }

    <V> void add(List<V> list, V value) {
        list.add(value);
        undos.push(() -> list.remove(list.size() - 1));
    }

    int mark() {
        return undos.size();
    }

    void undoTo(int mark) {
        while (undos.size() > mark) {
            undos.pop().run();
        }
    }

    /** Runs a step, and undoes it unless it takes effect. */
    Reply atomically(Supplier<Reply> step) {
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
