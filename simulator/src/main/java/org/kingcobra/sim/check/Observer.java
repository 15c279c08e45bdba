package org.kingcobra.sim.check;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.internal.engine.DecidedBatch;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.replica.ResourceUsage;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.Check.Answered;
import org.kingcobra.sim.check.Check.Judged;
import org.kingcobra.sim.check.Check.Read;
import org.kingcobra.sim.check.Check.Signed;
import org.kingcobra.sim.check.Check.Told;
import org.kingcobra.sim.fault.ClientFaultKind;
import org.kingcobra.sim.fault.CrashPoint;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.internal.kernel.SimMessage;

/** Sees everything that happens in a run, at the moment it happens; changes nothing. Nodes are numbered as on the network. */
public interface Observer {
    /** Said to somebody; whether it arrives is another matter. */
    default void sent(long atMicros, int from, int to, SimMessage message) {}

    /** An envelope has come to a replica from the client that signed it. */
    default void arrived(int replicaId, ByteString envelope) {}

    /** A replica sees its link to a peer close. */
    default void unlinked(int replicaId, int peer) {}

    /** A replica starts with what its disk holds. */
    default void began(long atMicros, int replicaId, Incarnation incarnation) {}

    /** A replica, which may be Byzantine, executed the next batch. */
    default void executed(long atMicros, int replicaId, DecidedBatch batch, Execution execution) {}

    /** A replica, which may be Byzantine, judged whether a batch may be decided. */
    default void judged(Judged event) {}

    /** A replica took over the state after a sequence. */
    default void restored(long atMicros, int replicaId, long sequence, Digest chainHead) {}

    /** A replica, which may be Byzantine, computed the digest of its state. */
    default void summarised(long atMicros, int replicaId, long sequence, Digest state) {}

    /** A replica cut its log below a stable checkpoint. */
    default void stabilised(long atMicros, int replicaId, long sequence) {}

    /** What a faulty seat sent has arrived at a replica. */
    default void heardFromFaulty(long atMicros, int replicaId, int from, SimMessage message) {}

    /** A client asks, for the first time, with this envelope. */
    default void asked(Signed event) {}

    /** An honest client believes this leaf. */
    default void answered(Answered event, ByteString leaf) {}

    /** A replica has answered an honest client. */
    default void told(Told event) {}

    /** A client believes the answer to a fast read. */
    default void read(Read event) {}

    /** A dishonest client asks in its own way. */
    default void misbehaved(long atMicros, int client, ClientFaultKind how) {}

    /** An honest client has found a replica's answers to contradict what f+1 others say. */
    default void blamed(long atMicros, int client, ReplicaFault fault) {}

    /** A replica, which may be Byzantine, tells the group what its clock shows. */
    default void toldClock(long atMicros, int replicaId, long readingMicros) {}

    default void reported(long atMicros, int replicaId, Evidence evidence) {}

    /** An own bug of the library's stopped a replica. */
    default void broken(long atMicros, int replicaId, String what) {}

    /** A replica takes another for faulty, by its own word alone. */
    default void suspected(long atMicros, int replicaId, int suspect, String why) {}

    /** A replica learns that it has diverged from a quorum. */
    default void diverged(long atMicros, int replicaId, long sequence) {}

    /** A replica has stopped, or not started, because its release lacks a version in force. */
    default void lackedVersion(long atMicros, int replicaId) {}

    /** What a replica keeps in memory, now and then. */
    default void held(long atMicros, int replicaId, ResourceUsage usage) {}

    /** A planned crash comes, as the replica is doing what it was to come at. */
    default void struck(long atMicros, int replicaId, CrashPoint when) {}

    default void crashed(long atMicros, int replicaId) {}

    default void restarted(long atMicros, int replicaId, DiskOutcome found) {}

    /** All faults end, apart from those of Byzantine seats. */
    default void healed(long atMicros) {}
}
