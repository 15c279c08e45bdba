package org.kingcobra.bft.service;

import com.google.protobuf.ByteString;
import java.util.Iterator;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.ReplicatedCell;

/** The timers of one typed service, in the order in which they fall due. */
final class ServiceTimers {
    private static final long FIRST_RETRY_MICROS = 1_000_000;
    /** The longest delay is 4,096 seconds. */
    private static final int RETRY_DOUBLINGS_MAX = 12;

    /** @param failures how often its handler has thrown */
    private record Pending(ClientId client, String name, ByteString body, int failures) {}

    private final TypedService service;
    private final ServiceMap<TimerId, Pending> pending;
    /** The new time of each timer that waits for another attempt, by its number. */
    private final ServiceMap<Long, Long> postponed;

    private final ReplicatedCell<Long> lastNumber;

    ServiceTimers(TypedService service, ServiceState state) {
        this.service = service;
        int since = Mount.FIRST_VERSION;
        pending = new ServiceMap<>(
                state, StateEntry.TIMERS, since, RecordCodec.of(TimerId.class), RecordCodec.of(Pending.class));
        postponed =
                new ServiceMap<>(state, "$postponed", since, RecordCodec.of(Long.class), RecordCodec.of(Long.class));

        lastNumber = state.space().cell("$timer", Codec.LONG, 0L);
    }

    TimerId set(long dueMicros, Object value, ClientId client, long numberFloor) {
        RecordCodec<Object> codec = RecordCodec.ofValue(value);
        if (!service.hasTimerInForce(codec.name())) {
            return new TimerId(0, 0);
        }
        TimerId id = new TimerId(dueMicros, Math.max(lastNumber.get(), numberFloor) + 1);
        pending.put(id, new Pending(client, codec.name(), service.state().encode(codec, value), 0));
        lastNumber.set(id.number());
        return id;
    }

    void cancel(TimerId id) {
        if (pending.remove(id).isEmpty()) {
            postponed.remove(id.number()).ifPresent(due -> pending.remove(new TimerId(due, id.number())));
        }
    }

    /** The pending timers with their records, without counting work. */
    Stream<StateEntry> entries() {
        return pending.listed().map(entry -> {
            Pending timer = (Pending) entry.value();
            return new StateEntry(entry.collection(), entry.key(), service.timerValue(timer.name(), timer.body()));
        });
    }

    long nextDueMicros() {
        return pending.first().map(timer -> timer.getKey().dueMicros()).orElse(Long.MAX_VALUE);
    }

    /** Fires the timers that are due, until the budget ends. Timers that they set wait for the next clock reading. */
    void fire(Ordered reading, Context context, BooleanSupplier hasBudget) {

        Iterator<Map.Entry<TimerId, Pending>> due = pending.upTo(
                        new TimerId(reading.agreedTimeMicros(), Long.MAX_VALUE))
                .entries()
                .iterator();
        while (hasBudget.getAsBoolean() && due.hasNext()) {
            Map.Entry<TimerId, Pending> next = due.next();
            fire(next.getKey(), next.getValue(), reading, context);
        }
    }

    private void fire(TimerId id, Pending timer, Ordered reading, Context context) {
        pending.remove(id);
        if (timer.failures() > 0) {
            postponed.remove(id.number());
        }
        Ordered cause = reading.as(timer.client());
        Reply reply = context.attempt(
                cause,
                () -> "the timer " + service.timerValue(timer.name(), timer.body()),
                own -> service.runTimer(timer.name(), timer.body(), cause, own));
        if (reply.is(CoreStatus.SERVICE_FAILED) || reply.is(CoreStatus.INDEX_NOT_READY)) {
            int doublings = Math.min(timer.failures(), RETRY_DOUBLINGS_MAX);
            long dueMicros = reading.agreedTimeMicros() + retryMicros(doublings);
            postponed.put(id.number(), dueMicros);
            pending.put(
                    new TimerId(dueMicros, id.number()),
                    new Pending(timer.client(), timer.name(), timer.body(), doublings + 1));
        }
    }

    /** The delay after a failure that follows this many others. */
    private static long retryMicros(int failures) {
        return FIRST_RETRY_MICROS << Math.min(failures, RETRY_DOUBLINGS_MAX);
    }
}
