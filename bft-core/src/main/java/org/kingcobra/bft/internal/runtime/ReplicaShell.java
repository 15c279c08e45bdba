package org.kingcobra.bft.internal.runtime;

import static com.google.common.base.Preconditions.checkState;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.ReplicaGroup.ReplicaStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.engine.DecidedBatch;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.execution.ServiceFailure;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One running replica of any engine, embedded or on the network. Safe to use from any thread. */
abstract class ReplicaShell {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaShell.class);

    /** The options of a replica's own client. The group takes only small envelopes from a replica. */
    static final ClientOptions OWN_CLIENT = new ClientOptions(
            ClientOptions.DEFAULT.envelopesInFlight(),
            Limits.REPLICA_ENVELOPE_OPERATIONS_MAX,
            Limits.REPLICA_ENVELOPE_BYTES_MAX - Limits.ENVELOPE_OVERHEAD_BYTES,
            0,
            ClientOptions.DEFAULT.retryMillis(),
            ClientOptions.DEFAULT.timeoutMillis());

    /** Who it is. */
    record Self(Genesis genesis, int replicaId, Identity identity) {}

    /** The last batch of a state, and its agreed time; 0 if it has none yet. */
    record StateTime(long sequence, long agreedMicros) {
        static StateTime of(BatchExecutor host) {
            return new StateTime(host.sequence(), host.agreedTimeMicros());
        }
    }

    final int replicaId;
    final ReplySender replies;
    private final FailureLog failures;
    /** Why it stopped; empty while it runs. */
    private volatile String stopReason = "";

    private volatile Runnable stopListener = () -> {};
    private volatile boolean worked;
    private volatile long executed;
    private volatile @Nullable GroupClient client;

    ReplicaShell(Self member, Links links) {
        this.replicaId = member.replicaId();
        this.replies = new ReplySender(member, links);
        this.failures = new FailureLog(member.genesis().groupId(), replicaId, FailureLog.LOG);
    }

    /** From now on it submits commands of its own through this client, which has its identity. */
    final void attach(GroupClient ofThisReplica) {
        client = ofThisReplica;
    }

    final boolean hasClient() {
        return client != null;
    }

    final void closeClient() {
        Optional.ofNullable(client).ifPresent(GroupClient::close);
    }

    /** Submits a command for the host, signed by this replica. */
    final CompletableFuture<Reply> submitAsReplica(ByteString hostCommand) {
        GroupClient own = client;
        checkState(own != null, "replica %s has no client yet", replicaId);
        return own.submit(CoreCommands.TAG, hostCommand);
    }

    /** Looks at its state between two batches; the view must neither change nor keep it. */
    abstract <R> R look(Function<BatchExecutor, R> view);

    StateTime stateTime() {
        return look(StateTime::of);
    }

    /** Its clock was read. A withheld reading is not reported to the group. */
    void clockRead(long epochMicros, boolean isWithheld) {}

    /** Ends its threads. */
    abstract void end();

    /** Another replica has started again. */
    void linked(int peer) {}

    /** The link to another replica has closed. */
    void unlinked(int peer) {}

    /** Starts it again, with other mounts if there are any. Only some engines can. */
    void restart(Optional<List<Mount>> mounts) {
        throw new IllegalStateException("expected an engine that lets replicas come back, such as " + SmartEngine.NAME);
    }

    /** A batch was executed: says what failed, and answers. */
    final void executed(DecidedBatch batch, Execution execution) {
        log(execution.failures());
        worked |= isOfAClient(execution);
        executed = Math.max(executed, execution.sequence());
        if (isRunning()) {
            replies.send(batch, execution);
        }
    }

    final void log(List<ServiceFailure> thrown) {
        if (!thrown.isEmpty()) {
            var unused = failures.write(thrown, System.nanoTime());
        }
    }

    /** Replicas themselves are clients when they send readings of their clocks. */
    private boolean isOfAClient(Execution execution) {
        return execution.leaves().stream()
                .anyMatch(answer -> answer.client()
                        .filter(client -> !replies.isReplica(client.client()))
                        .isPresent());
    }

    /** Whether its votes count. */
    boolean isReady() {
        return isRunning();
    }

    final boolean isRunning() {
        return stopReason.isEmpty();
    }

    /** Why it stopped; empty while it runs. */
    final String stopReason() {
        return stopReason;
    }

    /** Stops it because something is wrong with it. */
    final void halt(String reason) {
        stop(reason);
        LOG.error("replica {} stopped: {}", replicaId, reason);
    }

    final void stop(String reason) {
        synchronized (replies) {
            stopReason = isRunning() ? reason : stopReason;
        }
        stopListener.run();
        end();
    }

    /** The listener must not block. */
    final void onStop(Runnable listener) {
        stopListener = listener;
    }

    /** It runs again. */
    final void resume() {
        stopReason = "";
    }

    /** Starts with what an earlier process has executed up to here: clients take no number that they may have used then. */
    final void goesOnAfter(long sequence) {
        executed = Math.max(executed, sequence);
    }

    /** Whether a client's command was executed since this was last asked. */
    final boolean workedSinceAsked() {
        boolean answer = worked;
        worked = false;
        return answer;
    }

    /** The last batch that it has executed. */
    final long executed() {
        return executed;
    }

    /** What it can prove of others. */
    List<ReplicaFault> reported() {
        return List.of();
    }

    final ReplicaStatus status() {
        return look(host -> new ReplicaStatus(
                replicaId, host.sequence(), host.chainHead(), host.stateRoots(), isRunning(), isReady()));
    }
}
