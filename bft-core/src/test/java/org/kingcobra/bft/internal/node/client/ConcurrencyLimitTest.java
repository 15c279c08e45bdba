package org.kingcobra.bft.internal.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.internal.node.client.ConcurrencyLimit.Departure;

/** The limits of some clients in front of one queue, in virtual time. No operation is withdrawn here. */
class ConcurrencyLimitTest {
    private static final long MILLI = 1_000;
    private static final long SECOND = 1_000_000;

    private record Event(long atMicros, long number, Runnable action) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::atMicros).thenComparingLong(Event::number));
    private final List<Long> answeredMicros = new ArrayList<>();
    private long scheduled;
    private long nowMicros;
    private long idleFromMicros;
    private long costMicros;
    private long roundTripMicros = 5 * MILLI;
    private int shed;

    private final class Caller {
        final long timeoutMicros;
        final ConcurrencyLimit limit;
        final ArrayDeque<Long> deadlines = new ArrayDeque<>();
        int inFlight;

        Caller(long timeoutMicros) {
            this.timeoutMicros = timeoutMicros;
            this.limit = new ConcurrencyLimit(timeoutMicros);
        }

        void callAt(long micros) {
            at(micros, () -> {
                deadlines.add(nowMicros + timeoutMicros);
                flush();
            });
        }

        void flush() {
            while (!deadlines.isEmpty() && deadlines.element() <= nowMicros + limit.neededMicros(nowMicros)) {
                deadlines.remove();
                shed++;
            }
            while (!deadlines.isEmpty() && limit.room(inFlight, nowMicros) > 0) {
                send(deadlines.remove(), limit.depart(inFlight++, nowMicros));
            }
        }

        void send(long deadlineMicros, Departure departure) {
            idleFromMicros = Math.max(idleFromMicros, nowMicros) + costMicros;
            long doneMicros = idleFromMicros + roundTripMicros;
            at(doneMicros, () -> {
                limit.onAnswer(departure, 1, nowMicros);
                if (nowMicros <= deadlineMicros) {
                    answeredMicros.add(nowMicros);
                }
            });
            at(Math.min(doneMicros, nowMicros + timeoutMicros), () -> {
                inFlight--;
                flush();
            });
        }
    }

    private void at(long micros, Runnable action) {
        events.add(new Event(micros, scheduled++, action));
    }

    private void run() {
        for (Event next = events.poll(); next != null; next = events.poll()) {
            nowMicros = next.atMicros();
            next.action().run();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1, 30, 5, 1.2",
        "1, 30, 5, 2",
        "1, 30, 5, 10",
        "1, 1, 1, 2",
        "1, 200, 1, 2",
        "1, 200, 30, 10",
        "64, 30, 5, 1.2",
        "64, 30, 5, 2",
        "64, 30, 5, 10",
        "64, 5, 1, 2",
        "64, 200, 30, 2"
    })
    void anOverloadedGroupAnswersMostOfItsCapacityInTime(int clients, int costMillis, int timeoutSeconds, double load) {
        costMicros = costMillis * MILLI;
        long halfMicros = Math.max(4, 3 * timeoutSeconds) * SECOND;
        List<Caller> callers = new ArrayList<>();
        while (callers.size() < clients) {
            callers.add(new Caller(timeoutSeconds * SECOND));
        }
        for (int i = 0; i * costMicros / load < 2 * halfMicros; i++) {
            callers.get(i % clients).callAt((long) (i * costMicros / load));
        }

        run();

        long inTime = answeredMicros.stream()
                .filter(micros -> micros / halfMicros == 1)
                .count();
        assertTrue(inTime >= 0.8 * halfMicros / costMicros, () -> inTime + " of " + halfMicros / costMicros);
    }

    @Test
    void aBurstLeavesNoWorkBeyondItsTimeout() {
        costMicros = 30 * MILLI;
        Caller caller = new Caller(5 * SECOND);
        for (int i = 0; i < 10_000; i++) {
            caller.callAt(0);
        }

        run();

        assertTrue(idleFromMicros <= 5 * SECOND, () -> "busy until " + idleFromMicros);
        assertEquals(10_000, shed + answeredMicros.size());
    }

    @ParameterizedTest
    @CsvSource({"5, 1, 8000", "600, 5, 8000", "600, 15, 8000", "300, 2, 1000"})
    void aNewClientShedsNothingOfACheapBurstAcrossADistance(int roundTripMillis, int timeoutSeconds, int calls) {
        roundTripMicros = roundTripMillis * MILLI;
        costMicros = 10;
        Caller caller = new Caller(timeoutSeconds * SECOND);
        for (int i = 0; i < calls; i++) {
            caller.callAt(0);
        }

        run();

        assertEquals(calls, answeredMicros.size());
    }

    @Test
    void aPauseOfTheGroupShedsNothing() {
        costMicros = 100;
        Caller caller = new Caller(5 * SECOND);
        for (long micros = 0; micros < 8 * SECOND; micros += MILLI) {
            caller.callAt(micros);
        }
        at(SECOND, () -> idleFromMicros = 5_500 * MILLI);

        run();

        assertEquals(8_000, answeredMicros.size());
    }

    @ParameterizedTest
    @CsvSource({"600, 2", "450, 1"})
    void aDistantClientRegainsItsLimitAfterAPause(int roundTripMillis, int timeoutSeconds) {
        roundTripMicros = roundTripMillis * MILLI;
        Caller caller = new Caller(timeoutSeconds * SECOND);
        for (int second = 0; second < 60; second += 3) {
            caller.callAt(second * SECOND);
        }
        at(2 * SECOND, () -> idleFromMicros = (3 + timeoutSeconds) * SECOND);
        for (long micros = 60 * SECOND; micros < 90 * SECOND; micros += 10 * MILLI) {
            caller.callAt(micros);
        }

        run();

        assertEquals(
                2_000,
                answeredMicros.stream()
                        .filter(micros -> micros - roundTripMicros >= 70 * SECOND)
                        .count());
    }

    @ParameterizedTest
    @CsvSource({
        "1000, 0",
        "1100, 200",
        "1300, 0",
        "1500, 0",
        "2000, 0",
        "2400, 0",
        "1000, 500",
        "1500, 500",
        "2000, 500"
    })
    void anIdleGroupShedsNothingAfterALastingRiseInLatency(int roundTripMillis, int jitterMillis) {
        Caller caller = new Caller(5 * SECOND);
        Random random = new Random(1);
        for (long micros = 0; micros < 150 * SECOND; micros += 10 * MILLI) {
            caller.callAt(micros);
        }
        for (int second = 5; second < 150; second++) {
            at(second * SECOND, () -> roundTripMicros = (roundTripMillis + random.nextInt(jitterMillis + 1)) * MILLI);
        }
        at(90 * SECOND, () -> shed = 0);

        run();

        assertEquals(0, shed);
    }

    @ParameterizedTest
    @CsvSource({"4, 175, 6", "64, 38, 10"})
    void competingClientsKeepTheGroupUsefulInALongOverload(int clients, int costMillis, int load) {
        costMicros = costMillis * MILLI;
        List<Caller> callers = new ArrayList<>();
        for (int i = 0; i < clients; i++) {
            callers.add(new Caller(5 * SECOND));
            callers.get(i).callAt(2L * i * costMicros);
        }
        Random random = new Random(1);
        for (long micros = 15 * SECOND; micros < 360 * SECOND; micros += costMicros / load) {
            callers.get(random.nextInt(clients)).callAt(micros);
        }

        run();

        long thirdMicros = 120 * SECOND;
        long inTime = answeredMicros.stream()
                .filter(micros -> micros / thirdMicros == 2)
                .count();
        assertTrue(inTime >= 0.9 * thirdMicros / costMicros, () -> inTime + " of " + thirdMicros / costMicros);
    }
}
