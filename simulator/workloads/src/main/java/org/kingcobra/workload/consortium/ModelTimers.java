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

    private enum Lane {
        CALENDAR,
        RUNNING,
        FAILING
    }

    /** @param micros the due time, on the clock of its lane */
    private record Slot(String queue, Lane lane, long micros, long number) {}

    /**
     * @param scheduledMicros empty for a timer that fires once and has not been repeated
     * @param delayFromMicros the running time of its command, while its delay is not corrected
     */
    private record Waiting(
            Slot slot,
            Optional<Long> scheduledMicros,
            ClientId client,
            Remind remind,
            int failures,
            Optional<Long> delayFromMicros,
            int overdueRuns) {
        Waiting moved(Lane lane, long due, Optional<Long> scheduled, int repeats, long agreedMicros) {
            return new Waiting(
                    new Slot("", lane, due, slot.number),
                    scheduled,
                    client,
                    remind,
                    repeats,
                    Optional.empty(),
                    due > agreedMicros ? 0 : overdueRuns + 1);
        }

        TimerId id() {
            return new TimerId(slot.number);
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
            Optional<Long> delayFromMicros,
            int overdueRuns,
            Optional<ChargedRun> run) {}

    private record ChargedRun(long scheduledMicros, long periodMicros, Optional<ChargedDate> local) {}

    private record ChargedDate(String zone, int dayOfWeek, int dayOfMonth, long nanoOfDay, long epochDay) {}

    private final ModelJournal journal;
    private final ModelStorage storage;
    private final ModelDelays delays;
    private final Map<Long, Waiting> byNumber = new TreeMap<>();
    private final ModelJournal.Cell<Long> lastNumber;
    private final PartyModel parties;

    /** How often its client had been reinstated when it set each timer. */
    private final Map<Long, Long> reinstatements = new TreeMap<>();

    ModelTimers(ModelJournal journal, ModelStorage storage, ModelDelays delays, PartyModel parties) {
        this.parties = parties;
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
        Optional<Long> delayFrom = Optional.of(now - delays.outageMicros()).filter(_ -> isDelay);
        delayFrom.ifPresent(delays::begin);
        TimerId id = new TimerId(lastNumber.get());
        Slot slot = isDelay && remind.timing() == Timing.AFTER
                ? new Slot("", Lane.RUNNING, due - delays.outageMicros(), id.number())
                : new Slot("", Lane.CALENDAR, due, id.number());
        boolean recurs = remind.timing() == Timing.DAILY || (isDelay && remind.timing() == Timing.PERIODIC);
        Waiting timer = new Waiting(
                slot, Optional.of(due).filter(_ -> recurs), call.client(), remind, 0, delayFrom, overdueRuns);
        storage.write(id, chargeFor(timer), call);
        journal.put(byNumber, id.number(), timer);
        journal.put(reinstatements, id.number(), parties.permits.reinstatements(call.client()));
        return id;
    }

    private static int chargeFor(Waiting timer) {
        RecordCodec<Reminder> codec = RecordCodec.of(Reminder.class);
        long localMicros = timer.scheduledMicros.orElse(0L) + OFFSET_MICROS;
        Optional<ChargedDate> date = Optional.of(new ChargedDate(
                        "Asia/Kolkata", 0, 0, localMicros % DAY_MICROS * 1_000, localMicros / DAY_MICROS))
                .filter(_ -> timer.isDaily());
        Optional<ChargedRun> run =
                timer.scheduledMicros.map(micros -> new ChargedRun(micros, timer.periodMicros(), date));
        ByteString body = codec.encode(timer.remind().reminder());
        return ModelStorage.chargeFor(
                        timer.slot,
                        new Charged(
                                timer.client(),
                                codec.name(),
                                body,
                                timer.failures(),
                                timer.delayFromMicros(),
                                timer.overdueRuns(),
                                run))
                + ModelStorage.chargeFor(timer.slot.number, timer.slot);
    }

    void cancel(TimerId id) {
        storage.free(id);
        journal.remove(byNumber, id.number());
    }

    private long dueMicros(Waiting timer) {
        return timer.slot.micros + (timer.slot.lane == Lane.RUNNING ? delays.outageMicros() : 0);
    }

    long nextDueMicros() {
        return byNumber.values().stream().mapToLong(this::dueMicros).min().orElse(Long.MAX_VALUE);
    }

    /**
     * Corrects the delay of the first timer, or fires it. Returns whether a costly run took place.
     *
     * @param callOf the circumstances of a run for its client
     */
    boolean runNext(long agreedMicros, Function<ClientId, ModelCall> callOf, BiConsumer<Reminder, ModelCall> handler) {
        Waiting timer = Collections.min(byNumber.values(), Comparator.comparingLong(this::dueMicros));
        long end = timer.slot.micros
                + timer.delayFromMicros.map(delays::correctionMicros).orElse(0L);
        if (end > timer.slot.micros) {
            keep(timer.moved(timer.slot.lane, end, timer.scheduledMicros.map(first -> end), 0, /* agreedMicros= */ 0));
            return false;
        }
        boolean wasRevoked = parties.permits.isRevoked(timer.client())
                || parties.permits.reinstatements(timer.client())
                        > reinstatements.getOrDefault(timer.id().number(), 0L);
        if (timer.recurs() && wasRevoked) {
            cancel(timer.id());
            return false;
        }
        long now = dueMicros(timer);
        long scheduled = timer.scheduledMicros.orElse(now);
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
                    reply.is(CoreStatus.SERVICE_FAILED) || timer.failures() >= 10 ? Lane.FAILING : Lane.CALENDAR,
                    now + retryMicros(timer.failures()),
                    Optional.of(scheduled),
                    timer.failures() + 1,
                    agreedMicros));
        } else if (timer.recurs() && !(reply.isDone() && scheduled > reminder.untilMicros())) {
            long next = scheduled
                    + (timer.isDaily()
                            ? DAY_MICROS
                            : ((agreedMicros - scheduled) / timer.periodMicros() + 1) * timer.periodMicros());
            keep(timer.moved(Lane.CALENDAR, Math.max(now, next), Optional.of(next), 0, agreedMicros));
        }
        return reminder.isCostly();
    }

    private void keep(Waiting timer) {
        storage.assign(timer.id(), chargeFor(timer), timer.client());
        journal.put(byNumber, timer.id().number(), timer);
    }
}
