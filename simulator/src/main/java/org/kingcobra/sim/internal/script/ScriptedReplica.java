package org.kingcobra.sim.internal.script;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.ObjLongConsumer;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.archive.backup.GroupRecord;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.BatchReplies;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.node.replica.ReplicaNode;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.util.wire.BackupRequest;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.group.SimHistory;
import org.kingcobra.sim.internal.group.SimReplica;
import org.kingcobra.sim.internal.kernel.SimDisk;
import org.kingcobra.sim.internal.kernel.SimMessage;

/** A script's handle on one {@link SimReplica}, for as long as that replica has this key. */
public final class ScriptedReplica {
    public final int replicaId;
    /** The party that really holds the key, whatever a configuration claims. */
    public final String party;

    public final Identity key;
    public final SimDisk disk;
    public final SimHistory history;

    private final SimGroup group;
    private final SimReplica replica;
    private List<Mount> release = List.of();
    private boolean isAccountable = true;

    ScriptedReplica(SimGroup group, int replicaId, String party, SimHistory history) {
        this.group = group;
        this.replicaId = replicaId;
        this.party = party;
        this.history = history;
        this.key = group.identities().replica(replicaId);
        this.disk = group.replica(replicaId).disk();
        this.replica = group.replica(replicaId);
    }

    /** The replica runs these services from its next start. */
    public void install(List<Mount> other) {
        release = other;
    }

    List<Mount> release() {
        return release;
    }

    /** Starts the replica with all data that was written to its disk. */
    public void start() {
        start(DiskOutcome.KILLED);
    }

    public void start(DiskOutcome found) {
        group.machines().switchOn(replicaId, found);
    }

    /** Kills the replica. Only {@link #start} brings it back. */
    public void crash() {
        group.machines().kill(replicaId);
    }

    /** Queues an input for the replica's thread. It is lost while the replica is down. */
    public void input(ObjLongConsumer<ReplicaNode> input) {
        replica.handle(input);
    }

    /** Sends a message to all peers in the replica's name. */
    public void broadcast(Message message) {
        group.transport().broadcast(replicaId, new SimMessage.Ordering(message));
    }

    public GroupState state() {
        return replica.node().executor().state();
    }

    /** Its whole state, page by page. */
    public StateImage snapshot() {
        return replica.node().executor().snapshot();
    }

    public boolean isRunning() {
        return !replica.isCrashed();
    }

    public boolean isPaused() {
        return isRunning() && !replica.hears();
    }

    public boolean isVoting() {
        return replica.takesPart();
    }

    public boolean hasJoined() {
        return isVoting() || replica.isStandingBy();
    }

    /** Whether it can answer a read from the state after this batch. */
    public boolean isAt(long sequence) {
        return replica.hasAllPages() && replica.executed() == sequence;
    }

    /** Whether it has joined, and has nothing left to do after this batch. */
    public boolean restsAt(long sequence) {
        if (!isAt(sequence)) {
            return false;
        }
        ReplicaNode node = replica.node();
        return ((node.isDurableMember() && node.isAnnounced()) || node.isStandingBy())
                && node.isAtRest()
                && node.holdings().pendingEnvelopes() == 0
                && history.hasCheckpointOf(state());
    }

    /** False once a planned fault may have made its key sign conflicting votes. */
    public boolean isAccountable() {
        return isAccountable;
    }

    void setUnaccountable() {
        isAccountable = false;
    }

    public SignedReply sign(BatchOutcome batch, int leaf) {
        ByteString attestation = BatchReplies.attestation(
                group.identities().genesis(), group.identities().historyId(), replicaId, batch);
        return BatchReplies.reply(batch, leaf, attestation, SignedReplies.sign(key, attestation));
    }

    /** The record that a replica keeps in its folder. */
    public GroupRecord record() {
        return GroupRecord.of(group.setup().orElseThrow().config())
                .with(replica.node().configurations(), GroupRecord.servicesOf(release));
    }

    public BackupResponse.Builder answerBackup(BackupRequest request) {
        BackupResponse.Builder response = replica.answerBackup(ClientId.AUTHORITY, request);
        // A planned crash may have struck during the answer, so the node may be gone.
        return request.hasConfiguration() ? response.addAllServices(GroupRecord.servicesOf(release)) : response;
    }

    @Override
    public String toString() {
        return party + ": " + replica;
    }
}
