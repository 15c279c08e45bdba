package org.kingcobra.bft.internal.node.replica;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;
import org.kingcobra.bft.internal.execution.governance.Memberships.MembershipChange;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.storage.log.FirstBoot;
import org.kingcobra.bft.internal.storage.log.LaterLogException;
import org.kingcobra.bft.internal.storage.log.LogMode;
import org.kingcobra.bft.internal.storage.log.LogSalvage;
import org.kingcobra.bft.internal.storage.log.QuarantineFolder;
import org.kingcobra.bft.internal.storage.log.RecoveryResult;
import org.kingcobra.bft.internal.storage.log.RecoveryResult.Cut;
import org.kingcobra.bft.internal.storage.log.RecoveryResult.LoggedIncarnation;
import org.kingcobra.bft.internal.storage.log.ReplicaLog;
import org.kingcobra.bft.internal.storage.log.ReplicaLog.LogSettings;
import org.kingcobra.bft.internal.storage.log.Storage;
import org.kingcobra.bft.internal.storage.log.WriteBarrier;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.transfer.Snapshot;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.MalformedStateException;

/**
 * The state from which a replica starts, after the log and the snapshot on its disk have been read and verified. See
 * rule 10 in {@code docs/internals/protocol.md}.
 *
 * @param snapshot the state at the starting checkpoint, which the replica serves to its peers
 * @param repairs descriptions of how damaged files were handled, each worded to follow the replica's name in a log
 *     message
 */
public record Boot(
        Incarnation incarnation,
        BatchExecutor executor,
        Optional<ReplicaLog> log,
        WriteBarrier barrier,
        Optional<Snapshot> snapshot,
        List<String> repairs) {

    /**
     * Reads the storage. If votes may be missing from it, its files are quarantined and a new incarnation begins. The
     * result is empty while the disk is too full for that.
     *
     * @param nonce the nonce of the incarnation that begins if earlier votes may be lost
     * @throws GroupStartException if the services do not fit an intact snapshot. Log and snapshot stay as they are
     */
    public static Optional<Boot> from(
            Storage storage, LogSettings settings, Durability durability, ReplicaConfig config, Digest nonce) {
        ReplicaLog.Unopened found = unlessLater(() -> ReplicaLog.read(storage, settings));
        Optional<String> distrust = reasonForAmnesia(storage, found.recovered(), durability);
        Optional<Restored> restored = found.recovered()
                .snapshot()
                .filter(stored -> distrust.isEmpty())
                .flatMap(stored -> restore(stored, config));
        if (distrust.isPresent()
                || !isCovered(
                        found.recovered().cut(),
                        restored.map(state -> state.snapshot().checkpoint()))) {
            return amnesiac(
                    storage,
                    settings,
                    durability,
                    config,
                    new Amnesia(nonce, distrust.orElse("no quorum has signed its snapshot")));
        }
        List<String> repairs = found.damagedSnapshots().stream()
                .map(file -> "has deleted the damaged file " + file + ", and replays its log from an older state")
                .toList();
        ReplicaLog.Opened opened = found.open();
        return switch (FirstBoot.start(storage, opened, modeOf(durability))) {
            case REFUSED -> Optional.empty();
            case FIRST_INCARNATION -> Optional.of(begin(opened.log(), durability, config, Digest.ZERO, List.of()));
            case CONTINUED -> Optional.of(resume(opened, restored, durability, config, repairs));
            case AMNESIAC -> throw new IllegalStateException("expected files that were judged to hold all votes");
        };
    }

    /**
     * The nonce of a new incarnation, and the reason for it.
     *
     * @param reason a clause that can follow "because"
     */
    public record Amnesia(Digest nonce, String reason) {}

    /** Quarantines the files, and begins a new incarnation. The result is empty while the disk is too full for that. */
    public static Optional<Boot> amnesiac(
            Storage storage, LogSettings settings, Durability durability, ReplicaConfig config, Amnesia amnesia) {
        boolean hasLog = durability != Durability.MEMORY && LogSalvage.hasLog(storage);
        if (hasLog
                && storage.quarantineFiles(amnesia.reason(), new LogSalvage(storage).lastSequence(settings.owner()))
                        != Storage.Outcome.WRITTEN) {
            return Optional.empty();
        }
        List<String> repairs = hasLog
                ? List.of("cannot trust its files, because " + amnesia.reason() + ". It has moved them to the folder "
                        + QuarantineFolder.NAME
                        + ", and asks its peers for the state. If 'kingcobra status' says that too few"
                        + " replicas vote, run 'kingcobra recover'")
                : List.of();
        storage.delete(FirstBoot.TOKEN); // It is still here if no files were moved.
        ReplicaLog log = ReplicaLog.open(storage, settings).log();
        boolean isWritten = durability == Durability.MEMORY
                || log.beginIncarnation(amnesia.nonce().bytes(), modeOf(durability)) == Storage.Outcome.WRITTEN;
        return isWritten ? Optional.of(begin(log, durability, config, amnesia.nonce(), repairs)) : Optional.empty();
    }

    /**
     * The reason why a replica would start from this storage as an amnesiac; empty if it would not. This changes no
     * file.
     */
    public static Optional<String> reasonForAmnesia(Storage storage, ByteString owner, Durability durability) {
        return reasonForAmnesia(storage, unlessLater(() -> ReplicaLog.inspect(storage, owner)), durability);
    }

    private static Optional<String> reasonForAmnesia(Storage storage, RecoveryResult found, Durability durability) {
        if (FirstBoot.decide(storage, found, modeOf(durability)) != FirstBoot.Start.AMNESIAC) {
            return isCovered(found.cut(), found.snapshot().map(RecoveryResult.Snapshot::checkpoint))
                    ? Optional.empty()
                    : Optional.of("its snapshot is lost");
        }
        return Optional.of(
                switch (found.damage()) {
                    case EMPTY -> "it has no log";
                    case DAMAGED -> found.reason();
                    case NOTHING, TORN_TAIL -> "it has crashed in mode ASYNC, whose log may lack the last votes";
                });
    }

    private static <T> T unlessLater(Supplier<T> reading) {
        try {
            return reading.get();
        } catch (LaterLogException e) {
            throw new GroupStartException(requireNonNull(e.getMessage()), e);
        }
    }

    private static LogMode modeOf(Durability durability) {
        return switch (durability) {
            case DURABLE -> LogMode.DURABLE;
            case ASYNC -> LogMode.ASYNC;
            case MEMORY -> LogMode.MEMORY;
        };
    }

    private static boolean isCovered(Cut cut, Optional<Certificate> snapshot) {
        return snapshot.map(cut::isCoveredBy).orElse(cut.equals(Cut.NONE));
    }

    /** The highest sequence that the replica has executed or voted for, according to its storage. */
    public long highestSequence() {
        return highest(incarnation.records().stream());
    }

    /** As {@link #highestSequence}, without the batches for which it has only cast a WRITE. */
    long highestAccepted() {
        return highest(incarnation.records().stream().filter(LogSalvage::isBeyondWrite));
    }

    private long highest(Stream<LogRecord> records) {
        return records.mapToLong(LogSalvage::sequenceOf).reduce(executor.state().sequence(), Math::max);
    }

    private static Boot begin(
            ReplicaLog log, Durability durability, ReplicaConfig config, Digest nonce, List<String> repairs) {
        return new Boot(
                Incarnation.amnesiac(
                        config.replica()
                                .membership()
                                .chain()
                                .numbered(0)
                                .orElseThrow()
                                .members()
                                .size(),
                        nonce),
                config.newExecutor().get(),
                durability == Durability.MEMORY ? Optional.empty() : Optional.of(log),
                new WriteBarrier(log, modeOf(durability)),
                Optional.empty(),
                repairs);
    }

    private static Boot resume(
            ReplicaLog.Opened opened,
            Optional<Restored> restored,
            Durability durability,
            ReplicaConfig config,
            List<String> repairs) {
        RecoveryResult recovered = opened.recovered();
        Digest nonce = recovered
                .incarnation()
                .map(LoggedIncarnation::nonce)
                .filter(incarnation -> !incarnation.equals(FirstBoot.FIRST_INCARNATION))
                .map(Digest::new)
                .orElse(Digest.ZERO);
        WriteBarrier barrier = new WriteBarrier(opened.log(), modeOf(durability));
        Optional<Snapshot> snapshot = restored.map(Restored::snapshot);

        BatchExecutor started = restored.map(Restored::executor).orElseGet(config.newExecutor());
        Incarnation incarnation = new Incarnation(
                nonce,
                Rosters.current(started.state()),
                Rosters.next(started.state()),
                snapshot.map(Snapshot::checkpoint),
                recovered.records());
        return new Boot(incarnation, started, Optional.of(opened.log()), barrier, snapshot, repairs);
    }

    private record Restored(BatchExecutor executor, Snapshot snapshot) {}

    /**
     * Restores a snapshot, if a quorum has signed it. Services that cannot restore such a snapshot fail at every
     * replica. Amnesia would then stop the whole group, so the start is refused instead.
     */
    private static Optional<Restored> restore(RecoveryResult.Snapshot stored, ReplicaConfig config) {
        Certificate checkpoint = stored.checkpoint();
        int chunkBytes = config.transfer().chunkBytes();
        List<Page> index = Snapshot.index(stored.state().pages(), chunkBytes);
        if (!Snapshot.manifest(stored.state(), index).digest().equals(checkpoint.digest())) {
            return Optional.empty();
        }
        BatchExecutor executor = config.newExecutor().get();
        try {
            executor.restore(stored.state());
        } catch (MalformedStateException e) {
            throw new GroupStartException(
                    incompatibility(stored, "they cannot restore it (" + e.getMessage() + ")"), e);
        } catch (IncompatibleServicesException e) {
            throw new GroupStartException(String.valueOf(e.getMessage()), e);
        }
        boolean isProven = executor.state().sequence() == checkpoint.sequence()
                && checkpoint.isValid(
                        config.replica()
                                .membership()
                                .knowing(executor.state().configurations())
                                .numbered(checkpoint.slot().membership()),
                        SignedKind.CHECKPOINT);
        if (!isProven) {
            return Optional.empty();
        }
        Snapshot snapshot = CheckpointStates.ofRestored(executor, checkpoint, chunkBytes)
                .orElseThrow(() -> new GroupStartException(incompatibility(
                        stored, "after restoring it, they fail to write it again or write different bytes")));
        return Optional.of(new Restored(executor, snapshot));
    }

    private static String incompatibility(RecoveryResult.Snapshot stored, String problem) {
        return "the services are incompatible with the intact snapshot of batch " + stored.sequence() + ": " + problem
                + ". Nothing is lost: fix the service, or start the version that wrote the snapshot";
    }

    /** Reads the rosters from an executor's state. */
    static final class Rosters {
        private Rosters() {}

        static Roster current(GroupState state) {
            return roster(state.membership());
        }

        static Optional<Roster> next(GroupState state) {
            return state.nextMembership().map(Rosters::roster);
        }

        /** The newest roster that was ordered. */
        static Roster newest(GroupState state) {
            return roster(state.newestMembership());
        }

        private static Roster roster(MembershipChange membership) {
            return new Roster(
                    membership.id(),
                    membership.firstSequence(),
                    membership.nonces().stream()
                            .map(nonce -> nonce.isEmpty() ? Digest.ZERO : new Digest(nonce))
                            .toList(),
                    membership.configuredAt(),
                    membership.skipped());
        }
    }
}
