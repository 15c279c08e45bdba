package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.internal.byzantine.ByzantineReplica.Environment;
import org.kingcobra.sim.internal.kernel.ReplicaSet;
import org.kingcobra.sim.random.RandomStream;

/** The shared state of one replica's behaviors: its environment, and the messages that it has seen. */
final class BehaviorContext {
    private static final int MESSAGES_KEPT = 256;
    private static final int BATCHES_KEPT = 64;
    /** The number of replicas in one random selection, which is limited by the bits of a bound. */
    private static final int REPLICAS_PER_DRAW = 30;

    final Environment environment;
    final RandomStream random;
    final Recent<Message> messages = new Recent<>(MESSAGES_KEPT);
    final Recent<Batch> batches = new Recent<>(BATCHES_KEPT);
    final Recent<ByteString> envelopes = new Recent<>(BATCHES_KEPT);

    BehaviorContext(Environment environment) {
        this.environment = environment;
        this.random = environment.random();
    }

    int replicaId() {
        return environment.replicaId();
    }

    int replicas() {
        return 1
                + Math.max(replicaId(), Collections.max(environment.membership().voters()));
    }

    void see(Message message) {
        messages.add(message);
        batchOf(message).ifPresent(batch -> {
            batches.add(batch);
            batch.envelopes().forEach(envelopes::add);
        });
    }

    private static Optional<Batch> batchOf(Message message) {
        if (message instanceof Message.Propose propose) {
            return Optional.of(propose.batch());
        }
        if (message instanceof Message.Decided decided) {
            return Optional.of(decided.batch());
        }
        return Optional.empty();
    }

    boolean isOwn(Vote vote) {
        return vote.replica() == replicaId();
    }

    Message sync(Slot slot, List<SignedStopData> proofs) {
        return new Message.Sync(sign(SignedKind.SYNC, slot, Message.Sync.digest(proofs)), proofs);
    }

    SignedStopData stopData(Slot slot, ByteString body) {
        return new SignedStopData(sign(SignedKind.STOP_DATA, slot, Digest.of(body)), body);
    }

    Vote sign(SignedKind kind, Slot slot, Digest digest) {
        return environment.membership().sign(replicaId(), environment.identity(), kind, slot, digest);
    }

    Message cast(SignedKind kind, Slot slot, Digest digest) {
        return new Message.VoteMessage(sign(kind, slot, digest));
    }

    Message.Propose propose(Slot slot, Batch batch) {
        return new Message.Propose(sign(SignedKind.PROPOSE, slot, batch.digest()), batch);
    }

    /** Returns true with a probability of one in {@code times}. */
    boolean onceIn(int times) {
        return random.below(times) == 0;
    }

    /** Some other replica. */
    int anyPeer() {
        return (replicaId() + 1 + random.below(Math.max(1, replicas() - 1))) % replicas();
    }

    /** Some, and not all, of the other replicas. */
    ReplicaSet somePeers() {
        ReplicaSet some = ReplicaSet.NONE;
        for (int first = 0; first < replicas(); first += REPLICAS_PER_DRAW) {
            int count = Math.min(REPLICAS_PER_DRAW, replicas() - first);
            int generated = 1 + random.below((1 << count) - 1);
            for (int i = 0; i < count; i++) {
                some = (generated >> i & 1) == 1 ? some.with(first + i) : some;
            }
        }
        some = some.without(replicaId());
        boolean isProper = some.size() > 0 && some.size() < replicas() - 1;
        return isProper ? some : ReplicaSet.NONE.with(anyPeer());
    }

    void sendToAll(Message message) {
        for (int to = 0; to < replicas(); to++) {
            if (to != replicaId()) {
                environment.send(to, message);
            }
        }
    }

    /** A ring of the most recently seen values. */
    static final class Recent<T> {
        private final List<T> kept = new ArrayList<>();
        private final int capacity;
        private int next;

        Recent(int capacity) {
            this.capacity = capacity;
        }

        void add(T seen) {
            if (kept.size() < capacity) {
                kept.add(seen);
            } else {
                kept.set(next, seen);
            }
            next = (next + 1) % capacity;
        }

        Optional<T> any(RandomStream random) {
            return kept.isEmpty() ? Optional.empty() : Optional.of(random.pick(kept));
        }
    }
}
