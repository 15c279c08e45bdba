package org.kingcobra.bft.internal.execution.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.statistics.Statistics;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.ExecutorOptions;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.Leaf;
import org.kingcobra.bft.internal.util.wire.OperationResult;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.testing.ServiceHarness;

/** Rule 16 with far more clients than the table holds: nothing runs twice, and new and evicted clients are served. */
class ForgottenClientsProperties {
    private static final Genesis GENESIS = ServiceHarness.genesis();
    /** The index in this list is the instance. The last seven have one key. */
    private static final List<Identity> CLIENTS = IntStream.range(0, 12)
            .mapToObj(i -> ServiceHarness.identity("client " + Math.min(i, 5)))
            .toList();

    private static final RequestedOperation OPERATION = new RequestedOperation(1, ByteString.EMPTY);

    /** One envelope of a batch: a new one of a client, or an old one once more. */
    record Step(boolean isOld, int which, int operations, boolean isLate) {}

    private final Map<OperationId, Integer> executions = new TreeMap<>();

    private BatchExecutor newExecutor(int clientsMax) {
        Service counter = new Service() {
            @Override
            public Reply apply(Ordered command, Context context) {
                executions.merge(command.operation(), 1, Integer::sum);
                return Reply.DONE;
            }
        };
        return new BatchExecutor(
                GENESIS,
                new EnvelopeCheck(GENESIS.groupId(), (client, digest, signature) -> true),
                List.of(Mounts.of(1, "counter", space -> counter)),
                ExecutorOptions.preset(new ExecutionLimits(2, 8, clientsMax, 4_000))
                        .build());
    }

    private static ByteString sign(int client, long first, int operations) {
        return new EnvelopeSigner(GENESIS.groupId(), unsigned(CLIENTS.get(client)), client)
                .sign(first, first, java.util.Collections.nCopies(operations, OPERATION));
    }

    private static Identity unsigned(Identity client) {
        return new Identity() {
            @Override
            public org.kingcobra.bft.model.ClientId id() {
                return client.id();
            }

            @Override
            public ByteString sign(ByteString message) {
                return ByteString.EMPTY;
            }
        };
    }

    @Property(tries = 300)
    void nothingRunsTwiceAndNewcomersAreServed(
            @ForAll("traffic") List<List<Step>> traffic, @ForAll @IntRange(min = 3, max = 7) int clientsMax)
            throws Exception {
        BatchExecutor executor = newExecutor(clientsMax);
        List<ByteString> old = new ArrayList<>();
        Map<Integer, Long> lateNumbers = new TreeMap<>();
        for (List<Step> steps : traffic) {
            List<ByteString> batch = new ArrayList<>();
            List<Boolean> mustBeServed = new ArrayList<>();
            for (Step step : steps) {
                if (step.isOld && !old.isEmpty()) {
                    batch.add(old.get(step.which % old.size()));
                    mustBeServed.add(false);
                    continue;
                }
                int client = step.which % CLIENTS.size();
                long fresh =
                        executor.state().firstFreeOperation(CLIENTS.get(client).id());
                // A late client asked for its first number some batches ago.
                long first = step.isLate ? lateNumbers.getOrDefault(client, fresh) : fresh;
                lateNumbers.put(client, Math.max(first, fresh) + step.operations);
                ByteString envelope = sign(client, first, step.operations);
                batch.add(envelope);
                mustBeServed.add(!step.isLate && batch.size() == 1);
                old.add(envelope);
            }
            BatchOutcome execution =
                    executor.apply(new DecidedBatch(executor.state().sequence() + 1, batch));
            for (int i = 0; i < batch.size(); i++) {
                OperationResult result = Leaf.parseFrom(
                                execution.leaves().get(i).leaf())
                        .getReply()
                        .getResults(0);
                boolean isServed = result.getStatus() == CoreStatus.DONE.code();
                Statistics.label("outcome").collect(isServed ? "served" : "expired");
                assertTrue(isServed || !mustBeServed.get(i), "status " + result.getStatus());
            }
        }
        executions.forEach((operation, times) -> assertEquals(1, times, operation.toString()));
        executions.clear();
    }

    /** Otherwise one envelope could use up the numbers of all later clients. */
    @Example
    void nobodyCanUseUpTheNumbersOfOthers() {
        BatchExecutor executor = newExecutor(1);
        for (long first : List.of(Long.MAX_VALUE - 1, 1L << 40, Limits.operationMax(1) + 1)) {
            BatchOutcome execution = executor.apply(new DecidedBatch(
                    executor.state().sequence() + 1,
                    List.of(sign(0, first + executor.state().sequence() * first, 1))));
            assertEquals(List.of(), execution.leaves());
        }
        long highest = Limits.operationMax(executor.state().sequence() + 1);
        assertNotEquals(
                List.of(),
                executor.apply(new DecidedBatch(executor.state().sequence() + 1, List.of(sign(0, highest, 1))))
                        .leaves());
        executor.apply(new DecidedBatch(executor.state().sequence() + 1, List.of(sign(1, highest + 1, 1))));
        assertTrue(executor.state().firstFreeOperation(CLIENTS.get(2).id())
                <= Limits.operationMax(executor.state().sequence()));
    }

    @Provide
    Arbitrary<List<List<Step>>> traffic() {
        return Combinators.combine(
                        Arbitraries.of(true, false, false),
                        Arbitraries.integers().between(0, 99),
                        Arbitraries.integers().between(1, 3),
                        Arbitraries.of(true, false))
                .as(Step::new)
                .list()
                .ofMinSize(1)
                .ofMaxSize(5)
                .list()
                .ofMinSize(1)
                .ofMaxSize(40);
    }
}
