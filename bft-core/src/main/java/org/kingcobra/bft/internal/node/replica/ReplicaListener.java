package org.kingcobra.bft.internal.node.replica;

import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.storage.transfer.DownloadProgress;
import org.kingcobra.bft.model.Digest;

/** Receives the reports of a {@link ReplicaNode}, for logs, metrics and the simulator's checks. The node relies on none of them. */
public interface ReplicaListener {
    /** This replica has reached a checkpoint with a state of this digest. */
    default void reached(long sequence, Digest state) {}

    /** A quorum has signed the checkpoint. */
    default void stable(long sequence) {}

    /** The peers no longer supply this batch, which the replica needs next. So a state transfer begins. */
    default void lacksBatch(long sequence) {}

    /** A download is complete. The replica now installs the snapshot, which can take minutes. */
    default void installing(DownloadProgress download) {}

    /** A state transfer has replaced the state. */
    void restored(GroupState state);

    /** This replica has diverged from a quorum. */
    void diverged(long sequence);

    /** Proof that a replica is Byzantine. The membership knows all configurations, and so the keys that the proof may name. */
    void report(Evidence evidence, Membership known);

    /** Another replica appears to be faulty, but this replica has no proof. */
    void suspect(int replica, String reason);

    /** A handler has ended a batch, which gets no answer now. The reason is a clause that can follow "because". */
    default void aborted(@Nullable String reason, @Nullable Throwable cause) {}

    /** A warning for the operator's log. The text is a predicate that follows the replica's name. */
    default void warn(String text) {}

    /** A damaged file was found, and is being replaced. The text is a predicate that follows the replica's name. */
    default void damaged(String text) {}
}
