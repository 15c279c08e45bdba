package org.kingcobra.workload.consortium;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.TimerId;
import org.kingcobra.workload.consortium.FactoringApi.Remind;
import org.kingcobra.workload.consortium.FactoringApi.Reminder;
import org.kingcobra.workload.consortium.FactoringApi.Timing;

/** The model of a service's timers. A timer keeps its first id, however often it is postponed. */
final class ModelTimers {
    private static final int DOUBLINGS_MAX = 12;
    private static final long DAY_MICROS = TimeUnit.DAYS.toMicros(1);
    private static final long OFFSET_MICROS = TimeUnit.MINUTES.toMicros(330);

    /** @param delayFromMicros the time of its command while its delay is not corrected; otherwise 0 */
    private record Waiting(
            TimerId id,
            long dueMicros,
            long scheduledMicros,
            ClientId client,
            Remind remind,
            int failures,
            long delayFromMicros,
            int overdueRuns,
            boolean hasMoved) {
        Waiting moved(long due, long scheduled, int repeats, long agreedMicros) {
            return new Waiting(
                    id, due, scheduled, client, remind, repeats, 0, due > agreedMicros ? 0 : overdueRuns + 1, true);
        }

        long periodMicros() {
            return remind.timing() == Timing.PERIODIC ? remind.delayMicros() : 0;
        }

        boolean isDaily() {
            return remind.timing() == Timing.DAILY;
        }

        boolean recurs() {
            return isDaily() || periodMicros() > 0;
        }
    }

    /** The fields for which a timer is charged. */
    private record Charged(
            ClientId client,
            String name,
            ByteString body,
            int failures,
            long delayFromMicros,
            int overdueRuns,
            Optional<ChargedRun> run) {}

    private record ChargedRun(long scheduledMicros, long periodMicros, Optional<ChargedDate> local) {}

    private record ChargedDate(String zone, int dayOfWeek, int dayOfMonth, long nanoOfDay, long epochDay) {}

    private final ModelJournal journal;
    private final ModelStorage storage;
    private final ModelDelays delays;
    private final Map<Long, Waiting> byNumber = new TreeMap<>();
    private final ModelJournal.Cell<Long> lastNumber;

    ModelTimers(ModelJournal journal, ModelStorage storage, ModelDelays delays) {
        this.delays = delays;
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

    TimerId set(Remind remind, ModelCall call) {
        return set(remind, 0, call);
    }

    private TimerId set(Remind remind, int overdueRuns, ModelCall call) {
        lastNumber.set(lastNumber.get() + 1);
        long now = call.nowMicros();
        long delay = remind.delayMicros();
        long due = now + (delay <= 0 && remind.timing() == Timing.DAILY ? delay + DAY_MICROS : Math.max(0, delay));
        boolean isDelay = delay > 0 && (remind.timing() == Timing.AFTER || remind.timing() == Timing.PERIODIC);
        if (isDelay) {
            delays.begin(now);
        }
        TimerId id = new TimerId(due, lastNumber.get());
        Waiting timer = new Waiting(id, due, due, call.client(), remind, 0, isDelay ? now : 0, overdueRuns, false);
        storage.write(id, chargeFor(timer), call);
        journal.put(byNumber, id.number(), timer);
        return id;
    }

    private static int chargeFor(Waiting timer) {
        RecordCodec<Reminder> codec = RecordCodec.of(Reminder.class);
        long localMicros = timer.scheduledMicros() + OFFSET_MICROS;
        Optional<ChargedDate> date = Optional.of(new ChargedDate(
                        "Asia/Kolkata", 0, 0, localMicros % DAY_MICROS * 1_000, localMicros / DAY_MICROS))
                .filter(unused -> timer.isDaily());
        Optional<ChargedRun> run = Optional.of(new ChargedRun(timer.scheduledMicros(), timer.periodMicros(), date))
                .filter(unused -> timer.hasMoved() || timer.recurs());
        ByteString body = codec.encode(timer.remind().reminder());
        return ModelStorage.chargeFor(
                        timer.id(),
                        new Charged(
                                timer.client(),
                                codec.name(),
                                body,
                                timer.failures(),
                                timer.delayFromMicros(),
                                timer.overdueRuns(),
                                run))
                + (run.isPresent() ? ModelStorage.chargeFor(timer.id().number(), timer.dueMicros()) : 0);
    }

    void cancel(TimerId id) {
        storage.free(id);
        journal.remove(byNumber, id.number());
    }

    long nextDueMicros() {
        return byNumber.values().stream().mapToLong(Waiting::dueMicros).min().orElse(Long.MAX_VALUE);
    }

    /**
     * Corrects the delay of the first timer, or fires it. Returns whether a costly run took place.
     *
     * @param callOf the circumstances of a run for its client
     */
    boolean runNext(long agreedMicros, Function<ClientId, ModelCall> callOf, BiConsumer<Reminder, ModelCall> handler) {
        Waiting timer = Collections.min(byNumber.values(), Comparator.comparingLong(Waiting::dueMicros));
        long now = timer.dueMicros();
        long end = now + (timer.delayFromMicros() > 0 ? delays.correctionMicros(timer.delayFromMicros()) : 0);
        if (end > now) {
            keep(timer.moved(end, end, 0, /* agreedMicros= */ now));
            return false;
        }
        Reminder reminder = timer.remind().reminder();
        ModelCall call = callOf.apply(timer.client());
        cancel(timer.id());
        Reply reply = journal.atomically(() -> {
            handler.accept(reminder, call);
            if (reminder.repeats()) {
                set(new Remind(0, Timing.AFTER, reminder.repetition()), timer.overdueRuns() + 1, call);
            }
            reminder.end(now);
            return Reply.DONE;
        });
        if (reply.is(CoreStatus.SERVICE_FAILED)
                || reply.is(CoreStatus.INDEX_NOT_READY)
                || reply.is(FactoringApi.Reason.NOT_YET)) {
            keep(timer.moved(
                    now + retryMicros(timer.failures()),
                    timer.scheduledMicros(),
                    Math.min(timer.failures(), DOUBLINGS_MAX) + 1,
                    agreedMicros));
        } else if (timer.recurs() && !(reply.isDone() && timer.scheduledMicros() > reminder.untilMicros())) {
            long next = timer.scheduledMicros()
                    + (timer.isDaily()
                            ? DAY_MICROS
                            : ((agreedMicros - timer.scheduledMicros()) / timer.periodMicros() + 1)
                                    * timer.periodMicros());
            keep(timer.moved(Math.max(now, next), next, 0, agreedMicros));
        }
        return reminder.isCostly();
    }

    private void keep(Waiting timer) {
        storage.assign(timer.id(), chargeFor(timer), timer.client());
        journal.put(byNumber, timer.id().number(), timer);
    }
}
