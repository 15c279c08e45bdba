package org.kingcobra.sim.internal.script;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.message.LeaderHint;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.node.client.ReplicaNotice;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.storage.transfer.TransferCodec;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.internal.byzantine.ByzantineReplica;
import org.kingcobra.sim.internal.byzantine.ByzantineReplica.Environment;
import org.kingcobra.sim.internal.byzantine.CollusionPlan;
import org.kingcobra.sim.internal.byzantine.FalseAnswer;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.kernel.SimNetwork;
import org.kingcobra.sim.random.RandomStream;

/** Makes replicas of a group Byzantine. */
public final class ByzantineReplicas {
    private final SimGroup group;
    private final TreeMap<Integer, ByzantineReplica> byzantine = new TreeMap<>();
    private final TreeMap<Behavior, Long> effects = new TreeMap<>();
    private final CollusionPlan plan;
    private int episode;

    public ByzantineReplicas(SimGroup group) {
        this.group = group;
        this.plan = new CollusionPlan(group.random("plot"));
    }

    /** How often each behavior took effect. */
    public SortedMap<Behavior, Long> effects() {
        return effects;
    }

    /** Gives the replica a behavior between two moments. Several behaviors compose. */
    public void misbehave(int replicaId, Behavior behavior, long fromMicros, long toMicros) {
        ByzantineReplica faulty = byzantine.computeIfAbsent(replicaId, this::corrupt);
        at(fromMicros, () -> {
            faulty.begin(behavior);
            if (group.setup().isPresent()) {
                faulty.takeInitiative(); // A script's episode is often over before the first period.
            }
        });
        at(toMicros, () -> faulty.end(behavior));
    }

    private void at(long micros, Runnable action) {
        int planned = episode;
        group.after(micros - group.nowMicros(), () -> {
            if (episode == planned) {
                action.run();
            }
        });
    }

    /** Ends all behaviors, also those that have not begun, and returns their share of the fault budget. */
    void endAll() {
        episode++;
        byzantine.values().forEach(faulty -> List.of(Behavior.values()).forEach(faulty::end));
        plan.clearColluders();
        group.faultBudget().endEpisode();
    }

    /** Shows a script's envelope to the replica's behaviors. Returns whether the honest protocol gets it too. */
    boolean takesRequest(int replicaId, ByteString envelope) {
        ByzantineReplica faulty = byzantine.get(replicaId);
        return faulty == null || faulty.requested(group.replicaCount(), envelope);
    }

    private ByzantineReplica corrupt(int replicaId) {
        ByzantineReplica faulty = new ByzantineReplica(new SimEnvironment(replicaId));
        group.network().tap(replicaId, new ByzantineTap(replicaId, faulty));
        return faulty;
    }

    /** Passes all messages from and to a node through its Byzantine replica. */
    private final class ByzantineTap implements SimNetwork.Tap<SimMessage> {
        private final int replicaId;
        private final ByzantineReplica faulty;
        private final TreeMap<Integer, SimMessage.Read> asked = new TreeMap<>();

        ByzantineTap(int replicaId, ByzantineReplica faulty) {
            this.replicaId = replicaId;
            this.faulty = faulty;
        }

        @Override
        public void receive(int from, SimMessage message) {
            boolean isForAll = true;
            switch (message) {
                case SimMessage.Ordering(Message inner)
                when group.isReplica(from) -> isForAll = faulty.heard(from, inner);
                case SimMessage.Transfer(TransferMessage inner) when group.isReplica(from) -> faulty.heard(from, inner);
                case SimMessage.Request(var bytes) -> isForAll = faulty.requested(from, bytes);
                case SimMessage.Read read -> asked.put(from, read);
                case SimMessage.Ordering _,
                        SimMessage.Transfer _,
                        SimMessage.Answer _,
                        SimMessage.Hint _,
                        SimMessage.EventHint _,
                        SimMessage.Refusal _,
                        SimMessage.Spent _,
                        SimMessage.ReadAnswer _ -> {}
            }
            if (isForAll) {
                group.network().handTo(from, replicaId, message);
            }
        }

        /** Withholds the true hint, and sends up to three at batches that lie far ahead. */
        private void falsify(int client, ReplicaNotice.EventHint truth) {
            for (long ahead = 1; ahead <= truth.sequence() % 4; ahead++) {
                var hint = new ReplicaNotice.EventHint(truth.topic(), (truth.sequence() << Short.SIZE) + ahead);
                group.network().transmit(replicaId, client, new SimMessage.EventHint(hint));
            }
        }

        @Override
        public void send(int to, SimMessage message) {
            switch (message) {
                case SimMessage.Ordering(Message inner) -> faulty.send(to, inner);
                case SimMessage.Answer(var reply) -> faulty.answer(to, reply);
                case SimMessage.Hint(var hint) -> faulty.hint(to, hint);
                case SimMessage.EventHint(var hint) -> falsify(to, hint);
                case SimMessage.Transfer(TransferMessage inner) -> faulty.send(to, inner);
                case SimMessage.ReadAnswer answer
                when asked.containsKey(to) -> {
                    ByteString query = asked.get(to).bytes();
                    faulty.answerRead(query, answer.answer())
                            .ifPresent(falsified -> group.network()
                                    .transmit(replicaId, to, new SimMessage.ReadAnswer(answer.number(), falsified)));
                }
                case SimMessage.Request _,
                        SimMessage.Read _,
                        SimMessage.Refusal _,
                        SimMessage.Spent _,
                        SimMessage.ReadAnswer _ -> group.network().transmit(replicaId, to, message);
            }
        }
    }

    /** The environment of a Byzantine replica in a simulation. */
    private final class SimEnvironment implements Environment {
        private final int replicaId;
        private final RandomStream random;
        private Optional<Object> latest = Optional.empty();
        private Optional<SimMessage> asRead = Optional.empty();
        private long said;

        SimEnvironment(int replicaId) {
            this.replicaId = replicaId;
            this.random = group.random("byzantine " + replicaId);
        }

        @Override
        public int replicaId() {
            return replicaId;
        }

        @Override
        public Membership membership() {
            return group.identities()
                    .membership()
                    .numbered(group.replica(replicaId)
                            .regency()
                            .map(Slot::membership)
                            .orElse(0L));
        }

        @Override
        public OrderSettings settings() {
            return group.settings();
        }

        @Override
        public Digest group() {
            return group.identities().groupId();
        }

        @Override
        public Identity identity() {
            return group.identities().replica(replicaId);
        }

        @Override
        public Optional<StateImage> state() {
            return group.replica(replicaId).executor().map(BatchExecutor::snapshot);
        }

        @Override
        public RandomStream random() {
            return random;
        }

        @Override
        public CollusionPlan plan() {
            return plan;
        }

        /** Encodes and decodes the message first, so that only messages that exist on the wire are sent. */
        @Override
        public void send(int to, Message message) {
            send(
                    to,
                    message,
                    () -> MessageCodec.decode(MessageCodec.encode(message)).map(SimMessage.Ordering::new));
        }

        @SuppressWarnings("ReferenceEquality") // It asks whether this is the same object.
        private void send(int to, Object message, Supplier<Optional<SimMessage>> decoded) {
            if (latest.isEmpty() || latest.get() != message) { // A broadcast or a flood is encoded only once.
                latest = Optional.of(message);
                asRead = decoded.get();
            }
            asRead.ifPresent(whole -> transmit(to, whole));
        }

        @Override
        public void answer(int client, ByteString leaf, Optional<SignedReply> honest) {
            Optional<SignedReply> truth = honest.filter(reply -> reply.getLeaf().equals(leaf));
            transmit(
                    client,
                    new SimMessage.Answer(truth.orElseGet(
                            () -> FalseAnswer.of(group.identities().genesis(), replicaId, identity(), leaf, honest))));
        }

        @Override
        public void send(int to, TransferMessage message) {
            send(
                    to,
                    message,
                    () -> TransferCodec.decode(TransferCodec.encode(message)).map(SimMessage.Transfer::new));
        }

        @Override
        public void hint(int client, LeaderHint hint) {
            transmit(client, new SimMessage.Hint(hint));
        }

        @Override
        public void request(ByteString envelope) {
            for (int to = 0; to < group.replicaCount(); to++) {
                if (to != replicaId) {
                    transmit(to, new SimMessage.Request(envelope));
                }
            }
        }

        @Override
        public Optional<ByteString> anyCoreCommands() {
            return group.rogueCommands().envelopeOf(identity());
        }

        @Override
        public long freshOperation() {
            return group.progress().freshOperation(identity().id());
        }

        private void transmit(int to, SimMessage message) {
            if (to != replicaId) {
                said++;
                group.network().transmit(replicaId, to, message);
            }
        }

        @Override
        public long said() {
            return said;
        }

        @Override
        public void misbehaved(Behavior behavior) {
            effects.merge(behavior, 1L, Math::addExact);
        }

        @Override
        public void after(long delayMicros, Runnable action) {
            group.after(delayMicros, action);
        }
    }
}
