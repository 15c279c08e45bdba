package org.kingcobra.sim.internal.group;

import static org.kingcobra.sim.check.InvariantId.RELEASE_SWITCH;

import com.google.common.base.Ticker;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.archive.backup.BackupTaker;
import org.kingcobra.bft.internal.archive.backup.SwitchProof;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.ExecutorOptions;
import org.kingcobra.bft.internal.execution.governance.Platform;
import org.kingcobra.bft.internal.node.replica.ReleaseGate;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.storage.log.LogSalvage;
import org.kingcobra.bft.internal.storage.log.RecoveryResult;
import org.kingcobra.bft.internal.storage.log.ReplicaLog;
import org.kingcobra.bft.internal.storage.log.ReplicaLog.LogSettings;
import org.kingcobra.bft.internal.util.wire.BackupRequest;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.internal.util.wire.ServiceProto;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.sim.internal.kernel.SimDisk;
import org.kingcobra.sim.internal.model.CoreModel;
import org.kingcobra.sim.internal.model.ModelReleases;
import org.kingcobra.sim.report.Mark;

/**
 * The releases of KingCobra on a group's machines. One build plays both sides of a switch: either release 1 and this one, or
 * this one and the next. In a run without a switch, all machines have this release.
 *
 * <p>It checks a part of {@code release-switch}: a refused start changes no file, and the new release opens an old folder only
 * after the group has reached the switch.
 */
public final class SimReleases {
    /** The Java release of all replicas. */
    public static final int JAVA = 25;

    private final SimGroup group;
    private final boolean isSwitched;
    private final int first;
    private final BitSet upgraded = new BitSet();
    private final BitSet halted = new BitSet();
    private final BitSet refused = new BitSet();
    private long switchedAt = Long.MAX_VALUE;

    SimReleases(SimGroup group) {
        this.group = group;
        isSwitched = group.workload().switchesRelease();
        first = isSwitched && group.random("first release").below(2) == 0 ? Release.FIRST : Release.NUMBER;
    }

    /** Whether this run has a switch. */
    public boolean isSwitched() {
        return isSwitched;
    }

    public int first() {
        return first;
    }

    public int next() {
        return Math.max(first + 1, Release.NUMBER);
    }

    /** The release of the replica's next start. */
    public int installed(int replicaId) {
        return upgraded.get(replicaId) ? next() : first;
    }

    public void install(int replicaId, int release) {
        upgraded.set(replicaId, release > first);
    }

    /** Whether the replica's last process has stopped for the switch. */
    public boolean hasHalted(int replicaId) {
        return halted.get(replicaId);
    }

    /** Whether the replica's last start was refused. */
    public boolean wasRefused(int replicaId) {
        return refused.get(replicaId);
    }

    /** The last batch of the first release; {@link Long#MAX_VALUE} until an honest replica has executed it. */
    public long switchedAt() {
        return switchedAt;
    }

    /** Follows the batches of honest replicas. */
    public void executed(BatchExecutor executor) {
        if (!executor.ownPlatform().runs(executor.nextPlatform())) {
            switchedAt = Math.min(switchedAt, executor.state().sequence());
        }
    }

    ExecutorOptions.Builder actAs(int release, ExecutorOptions.Builder options) {
        return isSwitched
                ? options.asRelease(release).onJava(JAVA, /* isShared= */ false).startingAt(new Release.Start(first, 0))
                : options;
    }

    public ModelReleases model() {
        return isSwitched ? new ModelReleases(first, this::servicesOf) : ModelReleases.PLAIN;
    }

    private List<ServiceProto> servicesOf(long release) {
        BatchExecutor executor = group.services()
                .newExecutor(
                        group.session().mountsIn((int) release),
                        group.services().executorOptions());
        return CoreModel.parse(executor.announcement()).getAnnounce().getServicesList();
    }

    /** Whether two nodes can link. Replicas need the same release, but a Byzantine one claims either. */
    boolean link(int one, int other) {
        return !isSwitched
                || !group.isReplica(one)
                || !group.isReplica(other)
                || group.replica(one).release() == group.replica(other).release()
                || group.faultBudget().isByzantine(one)
                || group.faultBudget().isByzantine(other);
    }

    /** On a replica that stops because it does not fit its group: returns whether it has reached the switch. */
    boolean halts(int replicaId) {
        SimReplica replica = group.replica(replicaId);
        halted.set(replicaId, !replica.isCrashed() && replica.release() == first && replica.executed() == switchedAt);
        return halted.get(replicaId);
    }

    /** The contents of a replica's log, as the release that has written it reads them. */
    public RecoveryResult inspect(int replicaId) {
        SimDisk disk = group.replica(replicaId).disk();
        int writer = isSwitched ? LogSalvage.lastRelease(disk).orElse(first) : first;
        ByteString owner = group.replica(replicaId).logOwner();
        return ReplicaLog.read(disk, new LogSettings(owner, 1, SimDisk.SEGMENT_BYTES, SimDisk.RING, writer))
                .recovered();
    }

    /** Asks the gate whether the installed release may open a folder, as production does before each start. */
    boolean opens(int replicaId, SimDisk disk) {
        if (!isSwitched) {
            return true;
        }
        Platform own = new Platform(installed(replicaId), JAVA);
        Map<String, ByteString> before = filesOf(disk);
        boolean opens =
                ReleaseGate.refusal(disk, own, () -> isProven(replicaId, own)).isEmpty();
        if (!before.equals(filesOf(disk))) {
            group.log().violate(RELEASE_SWITCH, replicaId, "the check of its folder has changed a file");
        }
        int writer = LogSalvage.lastRelease(disk).orElse(installed(replicaId));
        if (opens && (writer > own.release() || (writer < own.release() && switchedAt == Long.MAX_VALUE))) {
            group.log()
                    .violate(
                            RELEASE_SWITCH,
                            replicaId,
                            "release " + own.release() + " opens a folder of release " + writer);
        } else if (!opens) {
            group.marks().reach(own.release() == first ? Mark.OLD_RELEASE_REFUSED : Mark.EARLY_RELEASE_REFUSED);
        }
        if (disk == group.replica(replicaId).disk()) { // A twin has another one.
            halted.clear(replicaId);
            refused.set(replicaId, !opens);
        }
        return opens;
    }

    private static Map<String, ByteString> filesOf(SimDisk disk) {
        return Maps.toMap(disk.files(), disk::read);
    }

    private boolean isProven(int replicaId, Platform own) {
        List<Integer> peers = IntStream.range(0, group.replicaCount())
                .filter(peer -> peer != replicaId)
                .boxed()
                .toList();
        try {
            boolean isProven =
                    new SwitchProof(group.identities().membership(), new Peers(replicaId), own).isShownByAnyOf(peers);
            if (isProven) {
                group.marks().reach(Mark.SWITCH_PROVEN);
            }
            return isProven;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** The peers of a starting replica. Those that it can reach answer at once. */
    private final class Peers implements BackupTaker.Donors {
        private final int asker;

        Peers(int asker) {
            this.asker = asker;
        }

        @Override
        public CompletableFuture<BackupResponse> ask(int peer, BackupRequest.Builder request) {
            SimReplica donor = group.replica(peer);
            BackupResponse.Builder response = BackupResponse.newBuilder();
            if (!donor.isCrashed()
                    && !group.replica(peer).clock().isPaused()
                    && group.network().reaches(asker, peer)
                    && group.network().reaches(peer, asker)) {
                ClientId key = group.identities().replica(asker).id();
                group.machines()
                        .guard(
                                peer,
                                donor,
                                () -> response.mergeFrom(
                                        donor.answerBackup(key, request.build()).build()));
            }
            return CompletableFuture.completedFuture(response.build());
        }

        @Override
        public Ticker ticker() {
            return new Ticker() {
                @Override
                public long read() {
                    return TimeUnit.MICROSECONDS.toNanos(group.nowMicros());
                }
            };
        }

        @Override
        public void pause(Duration duration) {
            // No virtual time passes within a start.
        }
    }
}
