package org.kingcobra.bft.internal.execution.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.statistics.Statistics;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.testing.ServiceHarness;

/**
 * Rule 2: all replicas between s-W and s-1 agree on which envelopes were spent after s-W. That holds although floors
 * have risen and clients were evicted since. Copies of the state are the oracle.
 */
class SpentAsOfProperties {
    /** Three keys with one instance each, and a key with more instances than the table allows it. */
    private static final List<ClientInstance> CLIENTS = LongStream.range(0, 9)
            .mapToObj(i -> new ClientInstance(
                    ServiceHarness.identity("client " + Math.min(i, 3)).id(), i))
            .toList();

    /** Small limits, so that the table and the memory for results are always full. */
    private static ExecutionLimits small(int window) {
        return new ExecutionLimits(window, 1, window % 2 == 0 ? 3 : 5, 1_500);
    }

    /** An envelope of one client, with a range of the numbers from 1 to 9. */
    record Request(int client, int first, int count, int floor) {
        Envelope envelope() {
            RequestedOperation operation = new RequestedOperation(1, ByteString.EMPTY);
            return new Envelope(
                    ByteString.EMPTY,
                    Digest.ZERO,
                    CLIENTS.get(client),
                    first,
                    Math.min(first, floor),
                    0,
                    java.util.Collections.nCopies(count, operation));
        }
    }

    @Property(tries = 300)
    void everyVoterGivesTheAnswerOfTheStateWBefore(
            @ForAll("batches") List<List<Request>> batches, @ForAll @IntRange(min = 1, max = 4) int window)
            throws MalformedStateException {
        ClientTable windows = empty(window);
        List<List<Page>> after = new ArrayList<>();
        after.add(windows.pages());
        long sequence = 0;
        for (List<Request> batch : batches) {
            windows.beginBatch(++sequence);
            for (Request request : batch) {
                execute(windows, request.envelope());
            }
            after.add(windows.pages());
            compare(windows, after, sequence, window);
            compare(copy(windows.pages(), window), after, sequence, window);
        }
    }

    private static void compare(ClientTable executed, List<List<Page>> after, long sequence, int window)
            throws MalformedStateException {
        for (long asOf = Math.max(0, sequence + 1 - window); asOf <= sequence; asOf++) {
            ClientTable then = copy(after.get((int) asOf), window);
            for (int client = 0; client < CLIENTS.size(); client++) {
                for (int first = 1; first < 9; first++) {
                    Envelope asked = new Request(client, first, 2, 1).envelope();
                    boolean expected = then.isSpent(asked);
                    Statistics.label("differs from now").collect(expected != executed.isSpent(asked));
                    assertEquals(expected, executed.wasSpentAfter(asOf, asked), "after " + asOf + ", at " + sequence);
                }
            }
        }
    }

    private static ClientTable empty(int window) {
        return new ClientTable(List.of(), small(window));
    }

    private static ClientTable copy(List<Page> pages, int window) throws MalformedStateException {
        ClientTable copy = empty(window);
        copy.restore(pages);
        return copy;
    }

    private static void execute(ClientTable windows, Envelope envelope) {
        ClientSession window = windows.open(envelope.sender(), "");
        window.raiseFloor(envelope.floor());
        new EnvelopeExecution(envelope, window, index -> Reply.done("twenty bytes of reply"))
                .replies(resultBytes -> true);
        windows.close(window);
    }

    @Provide
    Arbitrary<List<List<Request>>> batches() {
        return Combinators.combine(
                        Arbitraries.integers().between(0, CLIENTS.size() - 1),
                        Arbitraries.integers().between(1, 9),
                        Arbitraries.integers().between(1, 3),
                        Arbitraries.integers().between(1, 9))
                .as(Request::new)
                .list()
                .ofMaxSize(4)
                .list()
                .ofMaxSize(10);
    }
}
