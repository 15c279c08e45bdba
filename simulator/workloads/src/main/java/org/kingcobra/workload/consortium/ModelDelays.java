package org.kingcobra.workload.consortium;

import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;

/** The model of a service's short delays, which count from the clock reading after their command, in running time. */
final class ModelDelays {
    static final long AGE_MICROS_MAX = 5_000_000;
    private static final long KEPT_MICROS = 600_000_000 + AGE_MICROS_MAX;

    private final ModelJournal journal;
    private final TreeMap<Long, Long> startsBySeen = new TreeMap<>();
    private final ModelJournal.Cell<OptionalLong> unstarted;
    private final ModelJournal.Cell<Boolean> isRunning;
    private final ModelJournal.Cell<Long> outageMicros;

    ModelDelays(ModelJournal journal) {
        this.journal = journal;
        this.unstarted = journal.cell(OptionalLong.empty());
        this.isRunning = journal.cell(false);
        this.outageMicros = journal.cell(0L);
    }

    long outageMicros() {
        return outageMicros.get();
    }

    void begin(long nowMicros) {
        unstarted.set(OptionalLong.of(nowMicros));
    }

    void onReading(OptionalLong runningClockMicros, long allOutagesMicros) {
        isRunning.set(runningClockMicros.isPresent());
        if (allOutagesMicros > outageMicros()) {
            outageMicros.set(allOutagesMicros);
            return;
        }
        unstarted
                .get()
                .ifPresent(seen -> runningClockMicros.ifPresent(clock -> journal.put(
                        startsBySeen,
                        seen,
                        Math.min(
                                seen + AGE_MICROS_MAX,
                                startsBySeen.values().stream().reduce(clock - outageMicros(), Math::max)))));
        unstarted.set(OptionalLong.empty());
    }

    long correctionMicros(long seenMicros) {
        long startMicros =
                startsBySeen.tailMap(seenMicros).values().stream().reduce(seenMicros + AGE_MICROS_MAX, Math::min);
        return isRunning.get() && !unstarted.get().equals(OptionalLong.of(seenMicros))
                ? Math.max(0, startMicros - seenMicros)
                : 0;
    }

    void forgetOld(long nowMicros) {
        List.copyOf(startsBySeen
                        .headMap(nowMicros - outageMicros() - KEPT_MICROS)
                        .keySet())
                .forEach(seen -> journal.remove(startsBySeen, seen));
    }
}
