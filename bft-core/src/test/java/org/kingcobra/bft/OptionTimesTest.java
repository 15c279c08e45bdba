package org.kingcobra.bft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.ReplicaOptions.ConnectionLimits;

/** The option classes copy their values, and reject times that the runtime cannot represent. */
class OptionTimesTest {
    @Test
    void aSetterKeepsTheOtherValues() {
        ClientOptions options = ClientOptions.DEFAULT
                .withEveryAnswerVerified()
                .withTimeout(Duration.ofNanos(2_999_999))
                .withRetryInterval(Duration.ofSeconds(3))
                .withLinger(Duration.ofNanos(1_999))
                .withEnvelopesInFlight(2);
        assertTrue(options.verifiesEveryAnswer());
        assertEquals(Duration.ofMillis(2), options.timeout());
        assertEquals(Duration.ofSeconds(3), options.retryInterval());
        assertEquals(Duration.ofNanos(1_000), options.linger());
        assertEquals(options, options.withEnvelopesInFlight(2));
        assertNotEquals(options, options.withEnvelopesInFlight(3));
    }

    @Test
    void aTimeOutOfRangeIsRejected() {
        List<Function<Duration, ?>> setters = List.of(
                ClientOptions.DEFAULT::withTimeout,
                ClientOptions.DEFAULT::withRetryInterval,
                GroupOptions.DEFAULT::withClockPeriod,
                EngineSettings.DEFAULT::withLeaderTimeout,
                EngineSettings.DEFAULT::withLeaderTerm,
                ConnectionLimits.DEFAULT::withDeadline);
        for (Duration bad : List.of(
                Duration.ofNanos(-1), Duration.ofNanos(1), Duration.ofDays(25), Duration.ofSeconds(Long.MAX_VALUE))) {
            setters.forEach(setter -> assertThrows(IllegalArgumentException.class, () -> setter.apply(bad)));
        }
        assertThrows(IllegalArgumentException.class, () -> ClientOptions.DEFAULT.withLinger(Duration.ofNanos(-1)));
        assertThrows(IllegalArgumentException.class, () -> EngineSettings.DEFAULT.withConfirmedTime(Instant.MIN));
    }
}
