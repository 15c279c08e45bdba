package org.kingcobra.workload.consortium;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.TimerId;
import org.kingcobra.workload.consortium.FactoringApi.Reminder;

/** The model of a service's timers. A timer keeps its first id, however often it is postponed. */
final class ModelTimers {
    private static final int DOUBLINGS_MAX = 12;

    private record Waiting(TimerId id, long dueMicros, ClientId client, Reminder reminder, int failures) {}

    /** The fields for which a timer is charged. */
    private record Charged(ClientId client, String name, ByteString body, int failures) {}

    private final ModelJournal journal;
    private final ModelStorage storage;
    private final Map<Long, Waiting> byNumber = new TreeMap<>();
    private final ModelJournal.Cell<Long> lastNumber;

    ModelTimers(ModelJournal journal, ModelStorage storage) {
        this.journal = journal;
        this.storage = storage;
        this.lastNumber = journal.cell(0L);
    }

    static long retryMicros(int failures) {
        return 1_000_000L << Math.min(failures, DOUBLINGS_MAX);
    }

    List<TimerId> ids() {
        return byNumber.values().stream().map(Waiting::id).toList();
    }

    void continueAbove(long number) {
        lastNumber.set(number);
    }

    TimerId set(long delayMicros, Reminder reminder, ModelCall call) {
        lastNumber.set(lastNumber.get() + 1);
        TimerId id = new TimerId(call.nowMicros() + Math.max(0, delayMicros), lastNumber.get());
        Waiting timer = new Waiting(id, id.dueMicros(), call.client(), reminder, 0);
        storage.write(id, chargeFor(timer), call);
        journal.put(byNumber, id.number(), timer);
        return id;
    }

    private static int chargeFor(Waiting timer) {
        RecordCodec<Reminder> codec = RecordCodec.of(Reminder.class);
        return ModelStorage.chargeFor(
                        timer.id(),
                        new Charged(timer.client(), codec.name(), codec.encode(timer.reminder()), timer.failures()))
                + (timer.failures() > 0 ? ModelStorage.chargeFor(timer.id().number(), timer.dueMicros()) : 0);
    }

    void cancel(TimerId id) {
        storage.free(id);
        journal.remove(byNumber, id.number());
    }

    long nextDueMicros() {
        return byNumber.values().stream().mapToLong(Waiting::dueMicros).min().orElse(Long.MAX_VALUE);
    }

    void fire(long nowMicros, BiFunction<ClientId, Reminder, Reply> handler) {
        int costly = 0;
        for (Waiting timer :
                ImmutableList.sortedCopyOf(Comparator.comparingLong(Waiting::dueMicros), byNumber.values())) {
            if (timer.dueMicros() > nowMicros || costly == 2) {
                return;
            }
            costly += timer.reminder().isCostly() ? 1 : 0;
            cancel(timer.id());
            Reply reply = journal.atomically(() -> handler.apply(timer.client(), timer.reminder()));
            if (reply.is(CoreStatus.SERVICE_FAILED) || reply.is(CoreStatus.INDEX_NOT_READY)) {
                Waiting later = new Waiting(
                        timer.id(),
                        nowMicros + retryMicros(timer.failures()),
                        timer.client(),
                        timer.reminder(),
                        Math.min(timer.failures(), DOUBLINGS_MAX) + 1);
                storage.resize(later.id(), chargeFor(later));
                journal.put(byNumber, later.id().number(), later);
            }
        }
    }
}
