package org.kingcobra.bft.internal.execution.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.testing.ServiceHarness;

/** Rule 16, against a sorted map: a session knows exactly the executed operations from its floor upwards. */
class ClientSessionProperties {
    /** The effect of one envelope: the rise of the floor, and the operations that it executes from there. */
    record Step(long floorRise, int offset, int operations, int resultBytes) {}

    @Property(tries = 500)
    @Tag("heavy")
    void aSessionBehavesAsAMapFromItsFloorUpwards(@ForAll("steps") List<Step> steps) throws Exception {
        ClientSession session = new ClientSession(
                ClientInstance.sole(ServiceHarness.identity("alice").id()), 1, 0, 0);
        TreeMap<Long, Long> model = new TreeMap<>();
        for (Step step : steps) {
            long floor = Math.max(session.floor(), session.floor() + step.floorRise);
            session.raiseFloor(floor);
            session.raiseFloor(floor - 1); // A lower floor is ignored.
            assertEquals(floor, session.floor());
            model.headMap(floor).clear();
            execute(session, model, floor + step.offset, step);
            assertRemembers(model, session);
        }
        session.usedAt(1, 1, 1);
        ClientSession restored =
                SessionCodec.decode(SessionCodec.encode(session, 0)).session();
        assertRemembers(model, restored);
        assertEquals(session.bytes(), restored.bytes());
        assertEquals(SessionCodec.encode(session, 0), SessionCodec.encode(restored, 0));
    }

    private static void execute(ClientSession session, Map<Long, Long> model, long first, Step step) {
        ExecutedRun run = new ExecutedRun(first, step.operations);
        for (long number = first; number < first + step.operations; number++) {
            if (session.isAhead(number) || session.find(number).isPresent()) {
                break;
            }
            run.add(number * 7, Reply.done(ByteString.copyFrom(new byte[step.resultBytes])));
            model.put(number, number * 7);
        }
        if (run.count() > 0) {
            session.remember(run);
        }
    }

    private static void assertRemembers(Map<Long, Long> model, ClientSession session) {
        model.forEach((number, fingerprint) -> assertEquals(
                fingerprint, session.find(number).orElseThrow().fingerprint(number), "operation " + number));
        long remembered = session.runs().stream()
                .mapToLong(run -> run.end() - Math.max(run.first(), session.floor()))
                .sum();
        assertEquals(model.size(), remembered);
        assertTrue(session.runs().stream().mapToLong(ExecutedRun::resultBytes).sum() <= Limits.RESULT_BYTES_PER_CLIENT);
        assertEquals(session.runs().stream().mapToLong(ExecutedRun::bytes).sum(), session.bytes());
    }

    @Example
    void theOldestResultsAreDroppedButTheirOperationsStayExecuted() {
        ClientSession session = new ClientSession(
                ClientInstance.sole(ServiceHarness.identity("alice").id()), 1, 0, 0);
        int fit = Limits.RESULT_BYTES_PER_CLIENT / Limits.RESULT_BYTES_MAX;
        for (long number = 1; number <= fit + 1; number++) {
            session.remember(run(number, Limits.RESULT_BYTES_MAX));
        }
        assertTrue(reply(session, 1).is(CoreStatus.RESULT_FORGOTTEN));
        assertTrue(reply(session, 1).effective());
        assertTrue(reply(session, fit + 1).isDone());
    }

    @Example
    void aFloorRaisedToTheEndOfAllNumbersForgetsEverything() {
        ClientSession session = new ClientSession(
                ClientInstance.sole(ServiceHarness.identity("alice").id()), 1, 0, 0);
        session.remember(run(1, 10));
        session.remember(run(1_000, 10));
        session.raiseFloor(Long.MAX_VALUE - 1);
        assertEquals(Optional.empty(), session.find(Long.MAX_VALUE - 1));
        assertEquals(0, session.bytes());
        session.remember(run(Long.MAX_VALUE - 1, 10));
        assertTrue(session.find(Long.MAX_VALUE - 1).isPresent());
    }

    private static Reply reply(ClientSession session, long number) {
        return session.find(number).orElseThrow().reply(number);
    }

    private static ExecutedRun run(long number, int resultBytes) {
        ExecutedRun run = new ExecutedRun(number, 1);
        run.add(number, Reply.done(ByteString.copyFrom(new byte[resultBytes])));
        return run;
    }

    @Provide
    Arbitrary<List<Step>> steps() {
        Arbitrary<Long> rises = Arbitraries.frequencyOf(
                net.jqwik.api.Tuple.of(6, Arbitraries.longs().between(-5, 3)),
                net.jqwik.api.Tuple.of(3, Arbitraries.longs().between(0, 100)),
                net.jqwik.api.Tuple.of(1, Arbitraries.longs().between(0, 1L << 40)));
        Arbitrary<Integer> offsets = Arbitraries.frequencyOf(
                net.jqwik.api.Tuple.of(6, Arbitraries.integers().between(0, 40)),
                net.jqwik.api.Tuple.of(3, Arbitraries.integers().between(0, 600)),
                net.jqwik.api.Tuple.of(1, Arbitraries.integers().between(0, Limits.WINDOW_OPERATIONS + 1)));
        Arbitrary<Integer> sizes = Arbitraries.of(0, 1, 100, 1 << 18);
        return Combinators.combine(rises, offsets, Arbitraries.integers().between(1, 50), sizes)
                .as(Step::new)
                .list()
                .ofMaxSize(120);
    }
}
