package org.kingcobra.sim.service;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.sim.check.InvariantId.AGREEMENT;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.check.ServiceExceptionCheck;

/**
 * Two instances of the shipped executor that get the same batches, without the ordering protocol. The oracle runs the test's checks
 * and never restarts. The replica has its own classes, restarts and is upgraded. It must always agree with the oracle.
 */
final class OracleAndReplica {
    /** The pages are small, so that maps reach the disk format in a short run. */
    private static final ExecutionLimits LIMITS = new ExecutionLimits(1, 128, 1 << 13, 256L << 20, 1024);

    /** Answers and events are compared after each batch. Hashing the state costs more. */
    private static final int BATCHES_PER_STATE_COMPARISON = 64;

    private final ServiceOracle oracle;
    private final IntFunction<TestSpec> processes;
    /** Null until the first start. */
    private @Nullable BatchExecutor replica;

    private int starts;
    private boolean hasNewRelease;

    /** @param processes gives the test in the classes of each start of the replica, by the number of that start */
    OracleAndReplica(ServiceOracle oracle, IntFunction<TestSpec> processes, boolean isUpgraded) {
        this.oracle = oracle;
        this.processes = processes;
        hasNewRelease = !isUpgraded;
        oracle.start(LIMITS);
    }

    /** Starts the replica, before the first batch. Without this call the oracle runs alone, at less than half the cost. */
    void startReplica() {
        replica = start();
    }

    boolean hasReplica() {
        return replica != null;
    }

    private BatchExecutor replica() {
        return requireNonNull(replica, "expected a started replica");
    }

    private BatchExecutor start() {
        TestSpec process = processes.apply(starts++);
        return oracle.newExecutor(hasNewRelease ? process.mounts() : process.earlierMounts(), LIMITS);
    }

    /** The command that activates the versions of the replica's release. */
    ByteString announcement() {
        return replica().announcement();
    }

    void execute(List<ByteString> envelopes) {
        DecidedBatch batch = new DecidedBatch(oracle.executor().state().sequence() + 1, envelopes);
        Optional<BatchOutcome> expected = oracle.hasFailed() ? Optional.empty() : oracle.apply(batch);
        if (oracle.hasFailed() || replica == null) {
            return;
        }
        BatchOutcome actual = replica.apply(batch);
        if (!actual.chainHead().equals(expected.orElseThrow().chainHead())) {
            diverged(oracle.transcript().firstDifference(expected.get(), actual));
        } else if (hasNewRelease && actual.steps() != expected.get().steps()) {
            compareStates();
            oracle.fail(
                    AGREEMENT,
                    "the replica counts " + actual.steps() + " steps of work instead of "
                            + expected.get().steps(),
                    List.of(
                            ServiceOracle.ADVICE,
                            "A cache also changes the counted work, which decides where a batch ends."));
        } else if (!actual.checksums().equals(expected.get().checksums())) {
            compareStates();
            oracle.fail(
                    AGREEMENT,
                    "the replica makes other writes, or makes them in another order, for "
                            + String.join(
                                    " and ",
                                    Maps.difference(
                                                    actual.checksums(),
                                                    expected.get().checksums())
                                            .entriesDiffering()
                                            .keySet()),
                    List.of(ServiceOracle.ADVICE, "A replica would refuse to replay this batch from its log."));
        } else if (batch.sequence() % BATCHES_PER_STATE_COMPARISON == 0) {
            compareStates();
        }
    }

    Reply read(ClientId reader, RequestedOperation query) {
        Reply expected = oracle.read(oracle.executor(), reader, query);
        oracle.checkRead(oracle.executor(), reader, query, expected);
        Reply actual = replica == null ? expected : replica.state().read(reader, query.service(), query.payload());
        if (!actual.equals(expected)) {
            diverged(Optional.of(oracle.wrongRead(reader, query, actual, expected)));
        }
        return expected;
    }

    void compareStates() {
        if (!oracle.hasFailed()
                && replica != null
                && !replica.state()
                        .stateRoots()
                        .equals(oracle.executor().state().stateRoots())) {
            diverged(Optional.empty());
        }
    }

    private void diverged(Optional<String> answer) {
        oracle.diverged(answer, oracle.executor().state(), replica().state(), Violation.NOWHERE);
    }

    void restart() {
        BatchExecutor next = start();
        try {
            next.restore(replica().snapshot().copy());
            replica = next;
        } catch (MalformedStateException e) {
            oracle.fail(
                    AGREEMENT,
                    "the services cannot restore their own state: " + e.getMessage(),
                    ServiceExceptionCheck.stack(e));
        }
    }

    void installNewRelease() {
        hasNewRelease = true;
        restart();
    }
}
