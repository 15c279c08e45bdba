package org.kingcobra.bft.internal.runtime;

import com.google.common.base.Throwables;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.archive.backup.GroupRecord;
import org.kingcobra.bft.internal.archive.backup.StoredGroup;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;
import org.kingcobra.bft.internal.execution.determinism.CheckedMounts;
import org.kingcobra.bft.internal.execution.governance.Platform;
import org.kingcobra.bft.internal.execution.governance.ReleaseState;
import org.kingcobra.bft.internal.execution.machine.MachineFailure;
import org.kingcobra.bft.internal.execution.typed.MountChecks;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.model.MalformedStateException;

/**
 * Does to a scratch copy of a group's newest checkpoint what a replica of this release does after a switch, and collects all that
 * would stop that replica. Each step runs the replica's own code. It changes no file of the group, and needs no key.
 *
 * <p>The batches after the checkpoint are left out, because only their own release may replay them. A switch happens at a
 * checkpoint too.
 */
public final class UpgradeRehearsal {
    /**
     * The checkpoint that was tried.
     *
     * @param release the one that has written it
     * @param laterBatches how many batches the files hold after it
     */
    public record Checkpoint(long sequence, Instant agreedTime, long release, long laterBatches) {}

    private interface Step {
        void run() throws MalformedStateException;
    }

    private final StoredGroup stored;
    private final boolean isNetworked;
    private final Set<String> obstacles = new LinkedHashSet<>();

    /** @param config the group's {@code group.yaml}; empty for an embedded group */
    public UpgradeRehearsal(Path from, Optional<GroupConfig> config) throws IOException {
        isNetworked = config.isPresent();
        stored = new StoredGroup(
                List.of(from),
                isNetworked ? config.map(GroupRecord::of) : GroupFolder.enclosingRecord(from),
                config.flatMap(GroupConfig::historyId));
    }

    public GroupRecord group() {
        return stored.group();
    }

    public boolean isEmbedded() {
        return !isNetworked && group().isOfEmbeddedGroup();
    }

    /** The obstacles that would stop a replica, each with its remedy. */
    public List<String> obstacles() {
        return List.copyOf(obstacles);
    }

    /** Runs a step of a replica's start, and returns whether it has passed. Its failure is an obstacle. */
    private boolean passes(Runnable step) {
        return passes(step::run, obstacles::add);
    }

    @SuppressWarnings("IllegalCatch") // A service may throw anything, or lack a class.
    private static boolean passes(Step step, Consumer<String> failures) {
        try {
            step.run();
            return true;
        } catch (MalformedStateException | IllegalArgumentException | IncompatibleServicesException e) {
            failures.accept(String.valueOf(e.getMessage()));
        } catch (LinkageError e) {
            failures.accept("a service fails with " + Throwables.getRootCause(e)
                    + ". Compile it against this release, and specify all its libraries");
        } catch (RuntimeException | MachineFailure e) {
            failures.accept(e instanceof MachineFailure ? String.valueOf(e.getMessage()) : "a service fails with " + e);
        }
        return false;
    }

    /**
     * Migrates the newest checkpoint with these services.
     *
     * @throws IOException if the files hold no certified checkpoint
     */
    public Checkpoint run(List<Mount> given) throws IOException {
        try {
            StoredGroup.Restored core = stored.restoreCheckpoint(List.of());
            StateImage image = core.contents()
                    .snapshot()
                    .orElseThrow(() -> new IOException("the files hold no checkpoint yet. Take another backup when the"
                            + " group has executed " + group().rules().checkpointInterval() + " batches"))
                    .state();
            ReleaseState release = ReleaseState.of(image);
            release.obstacleTo(Platform.own()).ifPresent(obstacles::add);
            List<Mount> mounts = checked(given);
            var _ = passes(() -> migrate(core, image, mounts), obstacles::add);
            GroupState state = core.executor().state();
            return new Checkpoint(
                    state.sequence(),
                    Instant.EPOCH.plus(state.agreedTimeMicros(), ChronoUnit.MICROS),
                    release.last(),
                    Math.max(0, stored.sequence() - state.sequence()));
        } catch (MalformedStateException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** A service that the determinism check refuses stays, so that its other obstacles show too. */
    private List<Mount> checked(List<Mount> given) {
        List<Mount> mounts = new ArrayList<>();
        for (Mount mount : given) {
            if (!passes(() -> mounts.addAll(CheckedMounts.beforeStart(List.of(mount), /* isAlone= */ isNetworked)))) {
                mounts.add(mount);
            }
        }
        var _ = passes(() -> MountChecks.checkSettings(mounts, group().settings()));
        return mounts;
    }

    private void migrate(StoredGroup.Restored core, StateImage image, List<Mount> mounts)
            throws MalformedStateException {
        List<BatchExecutor> opened = new ArrayList<>();
        Supplier<BatchExecutor> next = () -> {
            opened.forEach(BatchExecutor::parkMachines);
            opened.add(newExecutor(core, mounts));
            return opened.getLast();
        };
        try {
            List<String> misfits = next.get().misfitsOf(image);
            obstacles.addAll(misfits);
            if (misfits.isEmpty()) {
                BatchExecutor executor = next.get();
                restore(executor, image, "the checkpoint");
                GroupState state = executor.state();
                new HeapCheck(HeapShares.ofThisMachine(replicasInOneJvm()), state.currentLimits())
                        .refusal(state.storage().usedBytes())
                        .ifPresent(reason ->
                                obstacles.add("a replica with the options of this JVM stops, because " + reason));
                var _ = executor.apply(new DecidedBatch(state.sequence() + 1, List.of()));
                StateImage migrated = executor.snapshot();
                restore(next.get(), migrated, "the migrated state");
            }
        } finally {
            opened.forEach(BatchExecutor::closeMachines);
        }
    }

    private int replicasInOneJvm() {
        return isNetworked ? 1 : group().genesis().size().n();
    }

    /** It takes the batch after the checkpoint for the first of this release, as if the switch had been ordered. */
    private static BatchExecutor newExecutor(StoredGroup.Restored core, List<Mount> mounts) {
        Release.Start start =
                new Release.Start(Release.NUMBER, core.executor().state().sequence());
        GroupRecord group = core.group().startingAt(Optional.of(start));
        EnvelopeCheck envelopes = new EnvelopeCheck(
                group.genesis().groupId(), Ed25519.fastest(), group.rules().envelopeBytesMax());
        return StoredGroup.newExecutor(group, core.historyId(), envelopes, mounts);
    }

    /** A replica starts from a checkpoint only if it would write the same bytes. */
    private static void restore(BatchExecutor executor, StateImage image, String name) throws MalformedStateException {
        try {
            executor.restore(image);
        } catch (MalformedStateException e) {
            throw new MalformedStateException("the services cannot restore " + name + ": " + e.getMessage(), e);
        }
        StateImage written = executor.snapshot();
        if (!StoredGroup.digestOf(written.summary(), written.pages())
                .equals(StoredGroup.digestOf(image.summary(), image.pages()))) {
            throw new MalformedStateException("after restoring " + name + ", the services write different bytes."
                    + " Keep the format of their snapshots, or change it with a new version");
        }
    }
}
