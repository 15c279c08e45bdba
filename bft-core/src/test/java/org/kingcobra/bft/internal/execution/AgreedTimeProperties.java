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
    private record Reading(int replica, long micros) {}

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
            AgreedTime next = time.after(replica, reading.micros, 10);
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
            time = time.after(replica, reported, 10);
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
            time = time.after(replica, reading.micros, 10);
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
            time = f > 0 ? time.after(replica, accident.micros, 10) : time;
            for (int reported = 0; reported < n; reported++) {
                correctMicros++;
                time = time.after((replica + reported) % n, correctMicros, 10);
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
            time = time.after(faulty, isAhead ? Long.MAX_VALUE : 0, gapSeconds);
        }
        long outageMicros = 0;
        for (long second = 0; second < 300; second += 3) {
            for (int correct = f; correct < (second % 60 == 0 ? n : 2 * f + 1); correct++) {
                time = time.after(correct, ((n - correct) * 3_600L + second) * SECOND, 10);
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
            time = time.after(voter, 3_600 * SECOND, 10);
        }
        for (long second = 3_600; second < 7_200; second += stepSeconds) {
            for (int faulty = 0; faulty < f; faulty++) {
                time = time.after(f + faulty, 7_200 * SECOND, 10).after(faulty, second * SECOND, gapSeconds);
            }
        }
        time = time.after(2 * f, 7_200 * SECOND, 10);
        assertEquals(7_200 * SECOND, time.nowMicros());
        assertTrue(time.nowMicros() - time.outageMicros() <= 90 * SECOND, time.toString());
    }

    @Example
    void aLongClockPeriodStretchesTheGapAndAManualClockHasNone() {
        AgreedTime start = AgreedTime.none(new GroupSize(1));
        assertEquals(0, start.after(0, 75 * SECOND, 75).outageMicros());
        assertEquals(76 * SECOND, start.after(0, 76 * SECOND, 75).outageMicros());
        assertEquals(0, start.after(0, Long.MAX_VALUE, AgreedTime.NO_OUTAGES).outageMicros());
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
