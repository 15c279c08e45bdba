package org.kingcobra.bft.internal.archive.backup;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.SortedMap;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Succession;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.storage.log.RecoveryResult;
import org.kingcobra.bft.internal.storage.log.ReplicaLog;
import org.kingcobra.bft.internal.storage.log.Storage;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;

/**
 * A new group that continues an old one's state. Its first checkpoint holds the old services' state, and the new
 * replicas' keys sign it. So each new replica starts as any replica restarts, and nothing that was signed for the old
 * group counts.
 */
public final class Successor {
    private final GroupRecord group;
    private final StateImage state;
    private final Digest digest;
    private final Membership signers;
    private final Slot slot;

    /** Equal arguments give equal states, so each party can compute and sign the first checkpoint alone. */
    public Successor(BatchExecutor old, GroupRecord group, long clockMicros) {
        this.group = group;
        long sequence = firstSequence(old.state().sequence(), group.rules());
        state = old.handOver(group.genesis(), GroupRecord.executionLimits(group.rules()), sequence, clockMicros);
        digest = StoredGroup.digestOf(state.summary(), state.pages());
        signers = Membership.first(group.chain(), Ed25519.fastest());
        slot = signers.slot(0, sequence);
    }

    /**
     * The sequence of a successor's first state. Sequences continue, because services have stored them. The gap keeps new operation
     * numbers above the old ones.
     */
    public static long firstSequence(long recovered, GroupConfig.Rules rules) {
        long interval = rules.checkpointInterval();
        return (recovered + Limits.LAG_BATCHES + interval) / interval * interval;
    }

    /** The nonce of a successor's genesis. It names this release, so that an audit knows which one has built the first state. */
    public static ByteString nonce(ByteString random) {
        return Release.stamp(random, Release.NUMBER);
    }

    /** The release that has recovered a group. */
    public static int releaseOf(Genesis successor) {
        return Release.stampOf(successor.nonce());
    }

    /** The state of the first checkpoint. */
    public StateImage state() {
        return state;
    }

    /** The digest by which a succession names the old state. The chain head covers only commands and answers. */
    public static Digest stateOf(GroupState old) {
        Digest.Hasher hasher = Digest.hasher();
        old.stateRoots()
                .forEach((name, root) ->
                        hasher.addSized(ByteString.copyFromUtf8(name)).add(root));
        return hasher.digest();
    }

    /** A new replica's signature of the first checkpoint. */
    public ByteString vote(int replica, Identity key) {
        return signers.sign(replica, key, SignedKind.CHECKPOINT, slot, digest).signature();
    }

    public boolean isVote(int replica, ByteString signature) {
        return signers.verifies(new Vote(SignedKind.CHECKPOINT, slot, digest, replica, signature));
    }

    /** The successor's {@code group.yaml}. Its only history is the one that begins with this state. */
    public GroupConfig config(SortedMap<Integer, Address> addresses, Path keyFolder, Optional<Succession> from) {
        Optional<Digest> historyId = Optional.of(group.genesis().groupId());
        return new GroupConfig(
                group.genesis(), group.chain(), group.rules(), addresses, group.settings(), keyFolder, historyId, from);
    }

    /** Writes a replica's files into an empty storage, which the caller must sync afterwards. */
    public Storage.Outcome seed(int replica, SortedMap<Integer, ByteString> votes, Storage storage) {
        Digest id = group.genesis().groupId();
        ByteString owner = new LogOwner(id, replica, id).encode();
        Storage.Outcome log = ReplicaLog.seed(
                storage,
                new ReplicaLog.LogSettings(owner, new SecureRandom().nextLong(), ReplicaLog.LogSettings.SEGMENT_BYTES),
                new RecoveryResult.Snapshot(new Certificate(SignedKind.CHECKPOINT, slot, digest, votes), state));
        return log == Storage.Outcome.WRITTEN ? storage.append(GroupRecord.FILE, group.toFile()) : log;
    }
}
