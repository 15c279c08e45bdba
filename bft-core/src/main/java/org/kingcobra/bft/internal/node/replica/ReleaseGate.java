package org.kingcobra.bft.internal.node.replica;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.internal.execution.governance.Platform;
import org.kingcobra.bft.internal.execution.governance.ReleaseState;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.storage.log.LogSalvage;
import org.kingcobra.bft.internal.storage.log.RecoveryResult;
import org.kingcobra.bft.internal.storage.log.ReplicaLog;
import org.kingcobra.bft.internal.storage.log.Storage;
import org.kingcobra.bft.internal.storage.state.LostPageException;
import org.kingcobra.bft.model.MalformedStateException;

/**
 * Decides whether a release may open the folder of another one. It changes no file.
 *
 * <p><b>Problem.</b> An earlier release refuses a log to which a later one has written. So a release that opened a folder before
 * its group has switched would take away the only release that can replay the log's tail.
 *
 * <p><b>Rule.</b> A release opens an earlier one's folder only if the group has switched. Safety does not rest on this class:
 * {@link ReleaseCheck} keeps every batch on its own release.
 */
public final class ReleaseGate {
    /**
     * The end of one log.
     *
     * @param checkpoint the sequence of its snapshot; 0 without one
     * @param state empty without a readable snapshot
     * @param accepted the later batches that the group may have decided
     * @param executed the later batches that the replica has executed
     * @param idle those of them that held only requests for a checkpoint
     */
    private record Tail(
            long checkpoint, Optional<ReleaseState> state, Set<Long> accepted, Set<Long> executed, Set<Long> idle) {
        static List<Tail> allIn(Storage folder) {
            LogSalvage log = new LogSalvage(folder);
            return log.owners().stream().map(owner -> of(folder, log, owner)).toList();
        }

        private static Tail of(Storage folder, LogSalvage log, ByteString owner) {
            Optional<RecoveryResult.Snapshot> snapshot =
                    ReplicaLog.inspect(folder, owner).snapshot();
            Tail tail = new Tail(
                    snapshot.map(RecoveryResult.Snapshot::sequence).orElse(0L),
                    snapshot.flatMap(Tail::stateOf),
                    new TreeSet<>(),
                    new TreeSet<>(),
                    new TreeSet<>());
            log.forEachRecord(owner, tail::add);
            return tail;
        }

        private static Optional<ReleaseState> stateOf(RecoveryResult.Snapshot snapshot) {
            try {
                return Optional.of(ReleaseState.of(snapshot.state()));
            } catch (MalformedStateException | LostPageException e) {
                return Optional.empty();
            }
        }

        private void add(LogRecord entry) {
            long sequence = LogSalvage.sequenceOf(entry);
            if (sequence > checkpoint && LogSalvage.isBeyondWrite(entry)) {
                accepted.add(sequence);
                if (entry instanceof LogRecord.Executed done && !done.isRetraction()) {
                    executed.add(sequence);
                    if (done.checksums().isEmpty()) {
                        idle.add(sequence);
                    }
                }
            }
        }
    }

    private ReleaseGate() {}

    /**
     * Judges the folder of a replica on the network. A replica that has missed the switch keeps its votes, and fetches a state.
     *
     * @param hasGroupSwitched whether a peer proves that the group has switched to this release
     * @return why the replica must not start, with the steps that work
     */
    public static Optional<String> refusal(Storage folder, Platform own, BooleanSupplier hasGroupSwitched) {
        long writer = LogSalvage.lastRelease(folder).orElse((int) own.release());
        if (writer == own.release()) {
            return Optional.empty();
        } else if (writer > own.release()) {
            return Optional.of(LogSalvage.refusalOfLaterLog(writer, own.release()));
        }
        long next = Tail.allIn(folder).stream()
                .filter(tail -> tail.executed.isEmpty())
                .flatMap(tail -> tail.state.stream())
                .mapToLong(state -> state.afterCheckpoint(own))
                .reduce(writer, Math::max);
        if (next == own.release() || hasGroupSwitched.getAsBoolean()) {
            return Optional.empty();
        }
        String found = "its folder is of " + Release.describe(writer) + ", and this is "
                + Release.describe(own.release()) + ". No file was changed. ";
        return Optional.of(found
                + (next > writer
                        ? "The group has stopped for " + Release.describe(next)
                                + ": start the replica with that release"
                        : "The folder does not end at a switch to this release, and no peer shows one. If the group has not"
                                + " switched, start the replica with release " + writer
                                + ", and run 'kingcobra govern set release="
                                + own.release() + "' with this release's command line. If it has, first start the other"
                                + " replicas, and then this one again, on the group's Java release")
                + ". See " + Release.PAGE);
    }

    /** Whether the folders of an embedded group hold a batch after their newest checkpoint that may run a service's code. */
    public static boolean hasCommandsAfterCheckpoint(List<? extends Storage> folders) {
        List<Tail> tails =
                folders.stream().flatMap(folder -> Tail.allIn(folder).stream()).toList();
        long checkpoint = tails.stream().mapToLong(Tail::checkpoint).max().orElse(0);
        return tails.stream()
                .flatMap(tail -> tail.accepted.stream())
                .anyMatch(batch -> batch > checkpoint && tails.stream().noneMatch(tail -> tail.idle.contains(batch)));
    }

    /**
     * Judges the folders of an embedded group. It needs no halt, because they hold all that any replica has answered.
     *
     * @return where this release begins; empty if it has opened these folders before, or they are new
     * @throws GroupStartException unless all end on the same checkpoint, with no command after it
     */
    public static Optional<Release.Start> startOfEmbedded(List<? extends Storage> folders) {
        int writer = folders.stream()
                .flatMapToInt(folder -> LogSalvage.lastRelease(folder).stream())
                .max()
                .orElse(Release.NUMBER);
        if (writer == Release.NUMBER) {
            return Optional.empty();
        } else if (writer > Release.NUMBER) {
            throw new GroupStartException(LogSalvage.refusalOfLaterLog(writer, Release.NUMBER));
        }
        Set<Long> checkpoints = new TreeSet<>();
        Set<Long> accepted = new TreeSet<>();
        Set<Long> idle = new TreeSet<>();
        folders.stream().flatMap(folder -> Tail.allIn(folder).stream()).forEach(tail -> {
            checkpoints.add(tail.checkpoint);
            accepted.addAll(tail.accepted);
            idle.addAll(tail.idle);
        });
        if (checkpoints.size() != 1 || !Sets.difference(accepted, idle).isEmpty()) {
            throw new GroupStartException("the group's folder is of " + Release.describe(writer)
                    + ", and has commands after its last checkpoint, which " + Release.describe(Release.NUMBER)
                    + " must not replay. No file was changed. Start the application with release " + writer
                    + ", stop it cleanly, and then start it with this release. See " + Release.PAGE);
        }
        return Optional.of(
                new Release.Start(Release.NUMBER, checkpoints.iterator().next()));
    }
}
