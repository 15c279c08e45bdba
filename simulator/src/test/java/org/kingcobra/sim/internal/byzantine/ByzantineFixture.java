package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.LeaderHint;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.internal.byzantine.ByzantineReplica.Environment;
import org.kingcobra.sim.internal.kernel.Keys.SimKeys;
import org.kingcobra.sim.random.RandomStream;

/** The environment of one Byzantine replica without peers. It has the group's keys, and records the sent messages. */
final class ByzantineFixture implements Environment {
    static final int FAULTY = 0;
    static final OrderSettings SETTINGS = OrderSettings.DEFAULT
            .withWindow(4, 8)
            .withDeferralBytesMax(0)
            .withBatchesUpTo(16, 1 << 20)
            .withPendingEnvelopesMax(16)
            .withTimersMicros(200_000, 50_000, 500_000);

    private final RandomStream random;
    private final List<Identity> identities;
    private final Membership membership;
    final List<TransferMessage> sent = new ArrayList<>();
    final List<Message> ordering = new ArrayList<>();
    final Set<Behavior> told = EnumSet.noneOf(Behavior.class);
    Optional<StateImage> state = Optional.empty();

    ByzantineFixture(long seed, int replicas) {
        random = RandomStream.named(seed, "liar");
        SimKeys keys = new SimKeys(RandomStream.named(seed, "keys"));
        identities = IntStream.range(0, replicas)
                .mapToObj(replicaId -> keys.identity("replica " + replicaId))
                .toList();
        Genesis genesis = new Genesis(
                Digest.ZERO.bytes(), identities.stream().map(Identity::id).toList());
        membership = new Membership(genesis.groupId(), 0, genesis.replicas(), keys);
    }

    Vote vote(int replicaId, SignedKind kind, Slot slot, Digest digest) {
        return membership.sign(replicaId, identities.get(replicaId), kind, slot, digest);
    }

    /** A certificate that all replicas but the faulty one have signed. */
    Certificate certificate(SignedKind kind, Slot slot, Digest digest) {
        return Certificate.of(IntStream.range(1, identities.size())
                .mapToObj(replicaId -> vote(replicaId, kind, slot, digest))
                .toList());
    }

    @Override
    public int replicaId() {
        return FAULTY;
    }

    @Override
    public Membership membership() {
        return membership;
    }

    @Override
    public OrderSettings settings() {
        return SETTINGS;
    }

    @Override
    public Digest group() {
        return membership.group();
    }

    @Override
    public Identity identity() {
        return identities.get(FAULTY);
    }

    @Override
    public Optional<StateImage> state() {
        return state;
    }

    @Override
    public RandomStream random() {
        return random;
    }

    @Override
    public CollusionPlan plan() {
        return new CollusionPlan(random);
    }

    @Override
    public void send(int to, Message message) {
        ordering.add(message);
    }

    @Override
    public void send(int to, TransferMessage message) {
        sent.add(message);
    }

    @Override
    public void answer(int client, ByteString leaf, Optional<SignedReply> honest) {}

    @Override
    public void hint(int client, LeaderHint hint) {}

    @Override
    public void request(ByteString envelope) {}

    @Override
    public long said() {
        return sent.size();
    }

    @Override
    public void misbehaved(Behavior behavior) {
        told.add(behavior);
    }

    @Override
    public void after(long delayMicros, Runnable action) {}
}
