package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.statistics.Statistics;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Status;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.Digest;

/**
 * The market answers any bytes, and a refusal changes no state. The harness rethrows, so a market that throws fails.
 */
class HostileBytesProperties {
    private static final List<ByteString> EXAMPLES =
            List.copyOf(GoldenCommands.all().values());

    private MarketBench bench = MarketBench.withSally();
    private final Map<String, Digest> before = bench.roots();

    @Property(tries = 300)
    void anyBytesAreAnsweredWithAStatusThatHasAName(@ForAll byte[] payload) {
        answered(ByteString.copyFrom(payload));
        assertTrue(bench.harness
                .execute(MarketBench.BELLA, MarketService.TAG, ByteString.copyFrom(payload))
                .is(CoreStatus.MALFORMED_COMMAND));
    }

    @Property(tries = 1_000, edgeCases = EdgeCasesMode.NONE)
    void commandsWithBytesChangedCutOrRepeatedAreAnsweredToo(@ForAll("damaged") ByteString payload) {
        answered(payload);
    }

    private void answered(ByteString payload) {
        if (!bench.roots().equals(before)) { // Most tries change nothing, and a new market is expensive.
            bench = MarketBench.withSally();
        }
        Reply reply = bench.harness.execute(MarketBench.BELLA, NamedRequest.TAG, payload);
        Status status = Statuses.of(reply);
        Statistics.collect(status.name());
        assertFalse(status.name().startsWith("STATUS_"), status::name);
        assertEquals(status == CoreStatus.DONE, reply.effective(), "nothing here ends otherwise than done or refused");
        if (!reply.effective()) {
            assertEquals(before, bench.roots());
        }
        if (status == CoreStatus.MALFORMED_COMMAND) {
            assertTrue(reply.explanation().matches("(?s)(expected|the request is not a valid) .*"), reply::text);
            assertFalse(reply.explanation().contains("%s"), reply::text);
        }
    }

    @Provide
    Arbitrary<ByteString> damaged() {
        Arbitrary<NamedRequest> examples = Arbitraries.of(EXAMPLES)
                .map(payload -> NamedRequest.decode(payload).orElseThrow());
        Arbitrary<Integer> places = Arbitraries.integers().between(0, 200);
        return Combinators.combine(
                        examples,
                        examples,
                        places,
                        Arbitraries.bytes(),
                        Arbitraries.integers().between(0, 3))
                .as((one, other, place, value, how) ->
                        new NamedRequest(one.name(), damage(one.body(), other.body(), place, value, how)).encode());
    }

    private static ByteString damage(ByteString one, ByteString other, int place, byte value, int how) {
        if (one.isEmpty()) {
            return other;
        }
        int at = place % one.size();
        return switch (how) {
            case 0 -> one.substring(0, at);
            case 1 -> one.concat(other);
            case 2 -> one.substring(0, at).concat(other.substring(Math.min(at, other.size())));
            default ->
                one.substring(0, at)
                        .concat(ByteString.copyFrom(new byte[] {value}))
                        .concat(one.substring(at + 1));
        };
    }
}
