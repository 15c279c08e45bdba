package org.kingcobra.bft.internal.replica;

import com.google.protobuf.ByteString;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.engine.DecidedBatch;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.transfer.TransferMessage;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;

/** What a replica does to the world. Nothing of it answers at once but {@link #execute}. */
public interface ReplicaIo {
    /** To one other replica; may get lost. */
    void send(int to, Message message);

    /** To one other replica; may get lost. */
    void send(int to, TransferMessage message);

    /** The log is to be synced; {@link ReplicaNode#synced} tells that everything up to the position is on disk. */
    void sync(long position);

    /** Executes a batch on a stack that is deep enough for its services. */
    default Execution execute(DecidedBatch batch, Supplier<Execution> execution) {
        return execution.get();
    }

    /** A batch was executed: clients are to be answered. */
    void executed(DecidedBatch batch, Execution execution);

    /** This replica has reached a checkpoint with a state of this digest. */
    default void reached(long sequence, Digest state) {}

    /** A quorum has signed the checkpoint. */
    default void stable(long sequence) {}

    /** The state is now another one, which others have given. */
    void restored(BatchExecutor state);

    /** Proof that a replica is Byzantine. */
    void report(Evidence evidence);

    /** Another replica behaves as if it were faulty, by this replica's word alone. */
    void suspect(int replica, String why);

    /** Trouble for the operator's log, as a sentence without its subject. */
    default void warn(String what) {}

    /** A damaged file was found, and is being replaced. The text is for the operator's log, as a sentence without its subject. */
    default void damaged(String what) {}

    /**
     * At the start, and when either argument changes. Links of a key that has left the table must be closed.
     *
     * @param chain for clients and other strangers
     * @param peers the other voters and learners, and a removed replica for as long as it serves
     */
    default void configured(ConfigurationChain chain, SortedMap<Integer, Member> peers) {}

    /** This replica was removed or replaced, and the group no longer needs it. */
    default void retired() {}

    /** This replica has diverged from a quorum. */
    void diverged(long sequence);

    /**
     * A command for the host, such as a REJOIN, is to be submitted to all replicas, this one included, under this replica's own key.
     *
     * @param operation a number that the key has not used
     */
    void rejoin(ByteString command, long operation);
}
