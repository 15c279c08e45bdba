package org.kingcobra.sim.internal.group;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.sim.check.InvariantId.TRUE_RECORDS;

import com.google.common.base.Ticker;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.internal.archive.history.HistoryUpkeep;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.node.replica.ReplicaNode;
import org.kingcobra.bft.internal.storage.transfer.Snapshot;
import org.kingcobra.bft.internal.util.wire.HeadProto;
import org.kingcobra.bft.internal.util.wire.HistoryRequestProto;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Usage;
import org.kingcobra.sim.check.Violation;

/** The history archive of one simulated replica: the shipped upkeep, on real files and in virtual time. */
public final class SimHistory {
    /** The other replicas, as an archive sees them. The upkeep blocks while it asks, so its requests bypass the simulated network. */
    public interface Peers {
        /** Returns a peer's answer to a request for batches of its history. */
        Future<ByteString> ask(int asker, int peer, HistoryRequestProto request);

        void suspect(int replicaId, int peer, String reason);
    }

    private final SimGroup group;
    private final int replicaId;
    private final Path folder;
    private final Peers peers;
    private ReplicaOptions options = ReplicaOptions.DEFAULT;
    private @Nullable HistoryUpkeep upkeep;
    private long firstBatch = 1;
    private long chained;
    private long certified;
    private long lacking;

    public SimHistory(SimGroup group, int replicaId, Path folder, Peers peers) {
        this.group = group;
        this.replicaId = replicaId;
        this.folder = folder;
        this.peers = peers;
    }

    public Path folder() {
        return folder;
    }

    /** The oldest batch that the retention has left. */
    public long firstBatch() {
        return firstBatch;
    }

    /** The retention of these options applies from the replica's next start. */
    public void setRetention(ReplicaOptions other) {
        options = other;
    }

    /** Gives the upkeep a turn, and returns whether the folder then claims to hold every batch. */
    public boolean turn() throws IOException, InterruptedException {
        upkeep().turn();
        return lacking == 0 && chained == group.replica(replicaId).executed();
    }

    /** The replica's signature for an old receipt; empty if it refuses. */
    public ByteString attest(HeadProto batch) {
        return upkeep().attest(-1, batch, group.identities().replica(replicaId));
    }

    public HistoryUpkeep upkeep() {
        return requireNonNull(upkeep);
    }

    void open(ReplicaNode node) {
        chained = 0;
        certified = 0;
        lacking = 0;
        NodeHost host = new NodeHost(node);
        try {
            upkeep = new HistoryUpkeep(
                    folder,
                    group.setup().orElseThrow().config(),
                    group.identities().historyId(),
                    host,
                    host);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void close() {
        if (upkeep != null) {
            upkeep.close();
            upkeep = null;
        }
    }

    void append(Message.Decided decided, Digest previousHead, BatchOutcome execution) {
        upkeep().writer().append(decided, previousHead, execution);
        chained = execution.sequence();
    }

    void certify(Snapshot snapshot, ConfigurationChain chain) {
        upkeep().writer().certify(snapshot, chain);
        certified = snapshot.sequence();
    }

    /** Whether the archive has the newest checkpoint that was due up to this state. */
    public boolean hasCheckpointOf(GroupState state) {
        return certified
                >= Math.max(
                        state.newestMembership().configuredAt() - 1,
                        state.sequence() - state.sequence() % state.rules().checkpointInterval());
    }

    private final class NodeHost extends Ticker implements HistoryUpkeep.Host {
        private final ReplicaNode node;

        NodeHost(ReplicaNode node) {
            this.node = node;
        }

        @Override
        public long read() {
            return TimeUnit.MICROSECONDS.toNanos(
                    group.replica(replicaId).clock().nowMicros());
        }

        @Override
        public int replicaId() {
            return replicaId;
        }

        @Override
        public ReplicaOptions options() {
            return options;
        }

        @Override
        public long agreedTimeMicros() {
            return node.executor().state().agreedTimeMicros();
        }

        @Override
        public ConfigurationChain configurations() {
            return node.configurations();
        }

        @Override
        public Future<ByteString> ask(int peer, HistoryRequestProto request) {
            return peers.ask(replicaId, peer, request);
        }

        @Override
        public void hangUp() {
            // The simulated links need no closing.
        }

        @Override
        public void suspect(int peer, String reason) {
            peers.suspect(replicaId, peer, reason);
        }

        @Override
        public void lacks(long batches) {
            lacking = batches;
        }

        @Override
        public void holds(long first, long bytes, Usage usage) {
            if (first < firstBatch) {
                group.log()
                        .violate(new Violation(
                                TRUE_RECORDS,
                                group.nowMicros(),
                                replicaId,
                                first,
                                "it forgets that it has deleted old batches"));
            }
            firstBatch = first;
        }
    }
}
