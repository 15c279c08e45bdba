package org.kingcobra.sim.internal.group;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.engine.DecidedBatch;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.EnvelopeSigner;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.replica.ReplicaIo;
import org.kingcobra.bft.internal.transfer.TransferMessage;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.kernel.SimMessage;

/** What one run of a simulated replica does to the world. */
final class SimReplicaIo implements ReplicaIo {
    private final SimGroup group;
    private final SimReplica replica;
    private final int replicaId;
    private final long run;
    private Optional<SimMessage.Ordering> latest = Optional.empty();
    private boolean hasSynced;

    SimReplicaIo(SimGroup group, SimReplica replica, int replicaId, long run) {
        this.group = group;
        this.replica = replica;
        this.replicaId = replicaId;
        this.run = run;
    }

    /** It may crash in the middle of what it does. */
    private boolean isAlive() {
        return replica.isIn(run);
    }

    @Override
    public void sync(long position) {
        if (isAlive()) {
            replica.sync(position, () -> hasSynced = true);
        }
    }

    @Override
    public void send(int to, Message message) {
        if (isAlive()) {
            if (!hasSynced && message instanceof Message.VoteMessage) { // A kill leaves readable, unsynced records.
                group.violate(new Violation("I15", group.nowMicros(), replicaId, 0, "it votes before its first sync"));
            }
            if (message instanceof Message.VoteMessage cast
                    && cast.vote().kind() == SignedKind.ACCEPT
                    && cast.vote().replica() == replicaId) {
                replica.accepted(cast.vote().slot().sequence());
            }
            replica.send(to, wrapped(message));
        }
    }

    /** What goes to several peers is one message. */
    private SimMessage wrapped(Message message) {
        if (latest.isEmpty() || latest.get().message() != message) {
            latest = Optional.of(new SimMessage.Ordering(message));
        }
        return latest.get();
    }

    @Override
    public void send(int to, TransferMessage message) {
        if (isAlive()) {
            replica.send(to, new SimMessage.Transfer(message));
        }
    }

    @Override
    public void executed(DecidedBatch batch, Execution execution) {
        if (isAlive()) {
            replica.host().ifPresent(host -> group.machines().verify(replicaId, host.configurations()));
            replica.host().ifPresent(host -> group.identities().learn(host.newestMembership()));
            replica.costs().executed(batch.envelopes(), execution);
            group.executed(replicaId, batch, execution);
            replica.answer(batch, execution);
        }
    }

    @Override
    public void restored(BatchExecutor state) {
        if (isAlive()) {
            group.log().restored(replicaId, state.sequence(), state.chainHead());
        }
    }

    @Override
    public void reached(long sequence, Digest state) {
        if (isAlive()) {
            group.tell(watcher -> watcher.summarised(group.nowMicros(), replicaId, sequence, state));
        }
    }

    @Override
    public void stable(long sequence) {
        if (isAlive()) {
            group.tell(watcher -> watcher.stabilised(group.nowMicros(), replicaId, sequence));
        }
    }

    @Override
    public void report(Evidence evidence) {
        if (isAlive()) {
            group.log().reported(replicaId, evidence);
        }
    }

    @Override
    public void suspect(int replica, String why) {
        if (isAlive()) {
            group.tell(watcher -> watcher.suspected(group.nowMicros(), replicaId, replica, why));
        }
    }

    @Override
    public void diverged(long sequence) {
        if (isAlive()) {
            group.tell(watcher -> watcher.diverged(group.nowMicros(), replicaId, sequence));
        }
    }

    @Override
    public void rejoin(ByteString command, long operation) {
        ByteString envelope = new EnvelopeSigner(
                        group.identities().groupId(), group.identities().replica(replicaId))
                .sign(operation, operation, List.of(new RequestedOperation(CoreCommands.TAG, command)));
        if (isAlive()) {
            group.broadcast(replicaId, new SimMessage.Request(envelope));
            if (group.deployment().reconfigures() || group.isUpgraded() || replica.takesPart()) {
                replica.submitOwn(envelope);
            }
        }
    }

    @Override
    public void configured(ConfigurationChain chain, SortedMap<Integer, Member> peers) {
        if (isAlive()) {
            group.machines().verifyLearnt(replicaId, chain);
            group.machines().configured(replicaId, peers);
        }
    }

    @Override
    public void retired() {
        group.after(0, () -> {
            if (isAlive()) {
                group.machines().switchOff(replicaId);
            }
        });
    }
}
