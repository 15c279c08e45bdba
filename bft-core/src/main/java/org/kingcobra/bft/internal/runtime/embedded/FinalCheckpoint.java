package org.kingcobra.bft.internal.runtime.embedded;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import com.google.common.collect.Sets;
import com.google.common.util.concurrent.Uninterruptibles;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.node.replica.ReplicaNode.CheckpointProgress;
import org.kingcobra.bft.internal.runtime.Inbox;
import org.kingcobra.bft.internal.runtime.RunningReplica;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.status.ReplicaMetrics.Health;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a clean stop of an embedded group on a stable checkpoint.
 *
 * <p>A start replays the batches after the last checkpoint, and a release with a changed handler must refuse that. After this
 * checkpoint nothing is left to replay, so such a release needs no new version.
 *
 * <p>Checkpoints lie at multiples of K. The voters therefore fill the batches up to the next one with requests for it, which run no
 * code of a service. These are ordinary batches, so a crash at any moment of the stop loses nothing.
 */
final class FinalCheckpoint {
    private static final Logger LOG = LoggerFactory.getLogger(FinalCheckpoint.class);

    /** The longest wait for one batch, or for one replica's thread. */
    private static final long STEP_TIMEOUT_SECONDS = 10;

    private static final long POLL_MILLIS = 5;

    /** The longest wait for the digest of the state, and for a lagging replica. */
    private static final long STABLE_TIMEOUT_MILLIS = 20_000;

    private static final Set<Health> UNABLE =
            Sets.immutableEnumSet(Health.STOPPED, Health.STUCK, Health.DISK_FULL, Health.SPLIT);

    private final List<RunningReplica> voters;
    private final GroupSize size;

    private FinalCheckpoint(List<RunningReplica> voters, GroupSize size) {
        this.voters = voters;
        this.size = size;
    }

    /** Closes the replicas once the checkpoint is stable, or logs why it is not. The application's clients and the clocks must have stopped. */
    static void take(List<RunningReplica> replicas, GroupSize size) {
        try {
            new FinalCheckpoint(replicas, size).take();
            replicas.forEach(RunningReplica::close); // This completes their snapshots.
            LOG.info("the group has stopped on a checkpoint, so its next start replays no command");
        } catch (ExecutionException | TimeoutException | ClientException | IllegalStateException e) {
            LOG.warn(
                    "the group stops without a final checkpoint ({}). Nothing is lost, but the next start"
                            + " replays the log, and fails if a handler has changed without a new version",
                    e instanceof TimeoutException
                            ? "no progress within " + STEP_TIMEOUT_SECONDS + " s"
                            : e.getMessage());
        }
    }

    private void take() throws ExecutionException, TimeoutException {
        checkHealth();
        request(voters); // Each voter's last clock reading is ordered before its request.
        long waitedMillis = 0;
        while (true) {
            List<CheckpointProgress> progress = progress();
            long needed = progress.stream()
                    .mapToLong(CheckpointProgress::needed)
                    .max()
                    .orElseThrow();
            if (progress.stream().allMatch(each -> each.stable() >= needed)) {
                return;
            }
            checkHealth();
            if (progress.stream().allMatch(each -> each.taken() < needed)) {
                request(voters.subList(0, size.f() + 1));
            } else {
                checkState(waitedMillis < STABLE_TIMEOUT_MILLIS, "it is not stable after %s ms", waitedMillis);
                Uninterruptibles.sleepUninterruptibly(POLL_MILLIS, TimeUnit.MILLISECONDS);
                waitedMillis += POLL_MILLIS;
            }
        }
    }

    /** A replica that misses the checkpoint would replay its commands with the next release, so all must take part. */
    private void checkHealth() {
        for (RunningReplica voter : voters) {
            Health health = voter.monitor().health();
            checkState(!UNABLE.contains(health), "replica %s is %s", voter.replicaId(), health);
        }
    }

    private static void request(List<RunningReplica> requesters) throws ExecutionException, TimeoutException {
        for (CompletableFuture<Reply> reply : requesters.stream()
                .map(voter -> voter.submitAsReplica(CoreCommands.REQUEST_CHECKPOINT))
                .toList()) {
            checkState(await(reply).isDone(), "the group has refused a request for it");
        }
    }

    /** Asks on the replicas' own threads, because an endless handler would hold their locks. */
    private List<CheckpointProgress> progress() throws ExecutionException, TimeoutException {
        List<CheckpointProgress> all = new ArrayList<>();
        for (RunningReplica voter : voters) {
            CompletableFuture<CheckpointProgress> answer = new CompletableFuture<>();
            checkState(
                    voter.afterInputs(Inbox.OWN, node -> answer.complete(node.checkpointProgress())),
                    "replica %s has stopped",
                    voter.replicaId());
            all.add(await(answer));
        }
        return all;
    }

    private static <T> T await(CompletableFuture<T> future) throws ExecutionException, TimeoutException {
        return requireNonNull(Uninterruptibles.getUninterruptibly(future, STEP_TIMEOUT_SECONDS, TimeUnit.SECONDS));
    }
}
