package org.kingcobra.fusion.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;

/** Work is counted in the steps that all replicas meter, so it does not depend on the machine. */
class ManyChannelsTest {
    private static final List<String> PROBES = List.of("a", "b", "c");

    /** Each channel has closed one round, and is idle since. */
    private static final class Fleet {
        private final List<List<ByteString>> batches = new ArrayList<>();
        private final ServiceHarness group = ServiceHarness.observed(
                ServiceHarness.genesis(), List.of(), List.of(FusionService.MOUNT), new ServiceHarness.Observer() {
                    @Override
                    public void beforeBatch(List<ByteString> envelopes) {
                        batches.add(envelopes);
                    }
                });
        private final Client bridge = group.client("bridge");

        Fleet(int channels) {
            group.advanceTo(Instant.parse("2030-01-01T00:00:00Z"));
            ChannelRules rules = ChannelRules.periodic(
                    new ChannelRules.Unit("Cel", 1),
                    Duration.ofMinutes(1),
                    BigDecimal.ONE,
                    1,
                    PROBES.stream()
                            .map(probe -> new Sensor(bridge.id(), probe, /* bridged= */ true))
                            .toList());
            for (int truck = 0; truck < channels; truck++) {
                bridge.call(new CreateChannel("truck-" + truck, rules));
                measure(truck);
            }
            group.advance(Duration.ofMinutes(1));
        }

        void measure(int truck) {
            bridge.call(new SubmitValues(
                    "truck-" + truck,
                    PROBES.stream()
                            .map(probe -> SensorValue.of(probe, BigDecimal.ONE))
                            .toList()));
        }

        /** The harness hides the steps, so a copy executes the action's batches again. */
        long stepsOf(Runnable action) {
            BatchExecutor copy = group.restoredCopy().unwrap(BatchExecutor.class);
            batches.clear();
            action.run();
            return batches.stream()
                    .map(batch -> batch.stream().map(ByteString::toByteArray).toList())
                    .mapToLong(batch -> copy.apply(
                                    DecidedBatch.wrapping(copy.state().sequence() + 1, batch))
                            .steps())
                    .sum();
        }
    }

    private final Fleet few = new Fleet(10);
    private final Fleet many = new Fleet(100);

    @Test
    void idleChannelsAddNoWorkToAClockReadingAndLittleToAnotherChannelsValues() {
        assertEquals(
                few.stepsOf(() -> few.group.advance(Duration.ofDays(1))),
                many.stepsOf(() -> many.group.advance(Duration.ofDays(1))));
        long withFew = few.stepsOf(() -> few.measure(5));
        long withMany = many.stepsOf(() -> many.measure(5));
        assertTrue(withFew > 0 && withMany <= 2 * withFew, withFew + " and " + withMany);
    }
}
