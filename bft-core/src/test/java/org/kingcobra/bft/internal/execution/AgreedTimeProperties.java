package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import org.kingcobra.bft.model.GroupSize;

/** Rule 12: agreed time is the maximum of itself and the (f+1)-th largest of the latest readings. */
class AgreedTimeProperties {
    record Reading(int replica, long micros) {}

    private static final long SECOND = 1_000_000;
    private static final List<Integer> SIZES = List.of(1, 2, 3, 4, 5, 6, 7, 10);

    @Property
    void agreedTimeNeverGoesBackAndEqualsItsDefinition(
            @ForAll("sizes") int n, @ForAll("readings") List<Reading> readings) {
        AgreedTime time = AgreedTime.none(new GroupSize(n));
        List<Long> latest = new ArrayList<>(Collections.nCopies(n, AgreedTime.NONE));
        for (Reading reading : readings) {
            int replica = reading.replica % n;
            latest.set(replica, reading.micros);
            AgreedTime next = time.after(replica, reading.micros, 10, 0);
            assertTrue(next.nowMicros() >= time.nowMicros());
            assertEquals(
                    Math.max(time.nowMicros(), reachedByAtLeast(new GroupSize(n).f() + 1, latest)), next.nowMicros());
            time = next;
        }
    }

    /** The largest moment that this many readings have reached, by counting rather than by sorting. */
    private static long reachedByAtLeast(int replicas, List<Long> latest) {
        return latest.stream()
                .filter(moment ->
                        latest.stream().filter(other -> other >= moment).count() >= replicas)
                .max(Long::compare)
                .orElseThrow();
    }

    @Property
    void faultyReplicasCannotPushTimeBeyondEveryCorrectReading(
            @ForAll("sizes") int n, @ForAll("readings") List<Reading> readings) {
        int f = new GroupSize(n).f();
        AgreedTime time = AgreedTime.none(new GroupSize(n));
        long largestCorrect = 0;
        for (Reading reading : readings) {
            int replica = reading.replica % n;
            boolean falsehoods = replica < f;
            long reported = falsehoods
                    ? Math.max(reading.micros, Long.MAX_VALUE - 1_000 + Math.floorMod(reading.micros, 1_000))
                    : reading.micros;
            time = time.after(replica, reported, 10, 0);
            largestCorrect = falsehoods ? largestCorrect : Math.max(largestCorrect, reported);
            assertTrue(time.nowMicros() <= largestCorrect);
        }
    }

    @Property
    void faultyReplicasCannotHoldTimeBelowEveryCorrectReading(
            @ForAll("sizes") int n, @ForAll("readings") List<Reading> readings) {
        int f = new GroupSize(n).f();
        AgreedTime time = AgreedTime.none(new GroupSize(n));
        List<Long> correct = new ArrayList<>(Collections.nCopies(n - f, AgreedTime.NONE));
        for (Reading reading : readings) {
            int replica = f + reading.replica % (n - f); // The faulty replicas report nothing.
            time = time.after(replica, reading.micros, 10, 0);
            correct.set(replica - f, reading.micros);
        }
        assertTrue(time.nowMicros() >= Collections.min(correct));
    }

    /** Any number of replicas have a wrong clock in turn. Each is corrected before the next goes wrong. */
    @Property
    void successiveClockFaultsDoNotAddUp(@ForAll("sizes") int n, @ForAll("accidents") List<Reading> accidents) {
        int f = new GroupSize(n).f();
        AgreedTime time = AgreedTime.none(new GroupSize(n));
        long correctMicros = 1;
        for (Reading accident : accidents) {
            int replica = accident.replica % n;
            time = f > 0 ? time.after(replica, accident.micros, 10, 0) : time;
            for (int reported = 0; reported < n; reported++) {
                correctMicros++;
                time = time.after((replica + reported) % n, correctMicros, 10, 0);
                assertTrue(time.nowMicros() <= correctMicros, time + " at " + correctMicros);
            }
            assertTrue(time.nowMicros() > correctMicros - n, time + " at " + correctMicros);
        }
    }

    /** The correct clocks are an hour apart, and those that do not carry the time report once a minute. */
    @Property
    void faultyReplicasCannotStopRunningTime(@ForAll("sizes") int n, @ForAll boolean isAhead, @ForAll int gapSeconds) {
        int f = new GroupSize(n).f();
        AgreedTime time = AgreedTime.none(new GroupSize(n));
        for (int faulty = 0; faulty < f; faulty++) {
            time = time.after(faulty, isAhead ? Long.MAX_VALUE : 0, gapSeconds, 0);
        }
        long outageMicros = 0;
        for (long second = 0; second < 300; second += 3) {
            for (int correct = f; correct < (second % 60 == 0 ? n : 2 * f + 1); correct++) {
                long micros = ((n - correct) * 3_600L + second) * SECOND;
                time = time.after(correct, micros, 10, micros - time.nowMicros());
            }
            outageMicros = second == 0 ? time.outageMicros() : outageMicros;
        }
        assertEquals(outageMicros, time.outageMicros());
    }

    /** After an outage of an hour, a faulty leader orders f correct readings, and lets the faulty clocks catch up in steps. */
    @Property
    void faultyReplicasCannotCountAnOutageAsRunningTime(
            @ForAll("sizes") int n, @ForAll @IntRange(min = 5, max = 100) int stepSeconds, @ForAll int gapSeconds) {
        int f = new GroupSize(n).f();
        AgreedTime time = AgreedTime.none(new GroupSize(n));
        for (int voter = 0; voter < n; voter++) {
            time = time.after(voter, 3_600 * SECOND, 10, 0);
        }
        for (long second = 3_600; second < 7_200; second += stepSeconds) {
            for (int faulty = 0; faulty < f; faulty++) {
                time = time.after(f + faulty, 7_200 * SECOND, 10, 0).after(faulty, second * SECOND, gapSeconds, 0);
            }
        }
        time = time.after(2 * f, 7_200 * SECOND, 10, 0);
        assertEquals(7_200 * SECOND, time.nowMicros());
        assertTrue(time.nowMicros() - time.outageMicros() <= 90 * SECOND, time.toString());
    }

    /**
     * The correct replicas sign readings throughout an outage of an hour, at any rate, as after restarts. A faulty leader orders
     * one of each at every few of its own steps, so that it may keep those of the first seconds for later.
     */
    @Property
    void readingsThatWereKeptThroughAnOutageConfirmNothing(
            @ForAll("sizes") int n,
            @ForAll @IntRange(min = 1, max = 20_000) int signedEveryMillis,
            @ForAll @IntRange(min = 1, max = 8) int stepsPerReading) {
        int f = new GroupSize(n).f();
        long begin = 3_600 * SECOND;
        long end = 2 * begin;
        AgreedTime time = AgreedTime.none(new GroupSize(n));
        for (int voter = 0; voter < n; voter++) {
            time = time.after(voter, begin, 10, 0);
        }
        for (int correct = f; correct < 2 * f; correct++) {
            time = time.after(correct, end, 10, end - begin);
        }
        long signed = begin;
        for (int step = 1; f > 0 && step < 400; step++) {
            long micros = begin + 9L * step * SECOND;
            time = time.after(0, micros, 10, 0);
            if (step % stepsPerReading == 0) {
                signed = Math.min(micros, signed + 1_000L * signedEveryMillis);
                for (int correct = 2 * f; correct < n; correct++) {
                    time = time.after(correct, signed, 10, signed - begin);
                }
            }
            assertEquals(micros, time.nowMicros());
        }
        assertTrue(time.nowMicros() - time.outageMicros() <= 90 * SECOND, time.toString());
    }

    @Example
    void aLongClockPeriodStretchesTheGapAndAManualClockHasNone() {
        AgreedTime start = AgreedTime.none(new GroupSize(1));
        assertEquals(0, start.after(0, 75 * SECOND, 75, 0).outageMicros());
        assertEquals(76 * SECOND, start.after(0, 76 * SECOND, 75, 0).outageMicros());
        assertEquals(0, start.after(0, Long.MAX_VALUE, AgreedTime.NO_OUTAGES, 0).outageMicros());
    }

    @Provide
    Arbitrary<List<Reading>> accidents() {
        return Combinators.combine(
                        Arbitraries.integers().between(0, 99),
                        Arbitraries.of(Long.MIN_VALUE, -1L, 0L, 1L << 52, Long.MAX_VALUE))
                .as(Reading::new)
                .list()
                .ofMaxSize(20);
    }

    @Provide
    Arbitrary<Integer> sizes() {
        return Arbitraries.of(SIZES);
    }

    @Provide
    Arbitrary<List<Reading>> readings() {
        return Combinators.combine(Arbitraries.integers().between(0, 99), Arbitraries.longs())
                .as(Reading::new)
                .list()
                .ofMaxSize(60);
    }
}
