package org.kingcobra.sim.live;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.message.LeaderHint;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.node.client.ReplicaNotice;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.runtime.Links;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.storage.transfer.TransferCodec;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.internal.actors.CoreCommandGenerator;
import org.kingcobra.sim.internal.actors.ReplayMaterial;
import org.kingcobra.sim.internal.byzantine.ByzantineReplica;
import org.kingcobra.sim.internal.byzantine.ByzantineReplica.Environment;
import org.kingcobra.sim.internal.byzantine.CollusionPlan;
import org.kingcobra.sim.internal.byzantine.FalseAnswer;
import org.kingcobra.sim.random.RandomStream;

/** Puts the simulator's Byzantine behaviors between real replicas of one process and their links. */
final class FaultyLinks implements AutoCloseable {
    private final List<Identity> identities;
    private final OrderSettings settings;
    private final Supplier<Genesis> genesis;
    private final Supplier<Digest> historyId;
    private final IntFunction<StateImage> states;
    private final Map<Integer, FaultyEndpoint> endpoints = new ConcurrentHashMap<>();
    private final Map<Behavior, Long> acted = new TreeMap<>();
    private final RandomStream random;
    private final CollusionPlan plan;
    /** The thread of all Byzantine behaviors, so that no correct replica waits for them. */
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(
            1,
            new ThreadFactoryBuilder()
                    .setNameFormat("kingcobra-faulty")
                    .setDaemon(true)
                    .build());

    /** The first exception that a behavior threw. */
    private volatile @Nullable Throwable failure;

    FaultyLinks(
            List<Identity> identities,
            EngineSettings engine,
            Supplier<Genesis> genesis,
            Supplier<Digest> historyId,
            IntFunction<StateImage> states) {
        this.identities = identities;
        this.genesis = genesis;
        this.historyId = historyId;
        this.states = states;
        long seed = System.nanoTime();
        random = RandomStream.named(seed, "faulty replicas");
        plan = new CollusionPlan(RandomStream.named(seed, "plot"));

        OrderSettings defaults = OrderSettings.DEFAULT;
        settings = defaults.withBatchesUpTo(engine.batchEnvelopesMax(), engine.envelopeBytesMax())
                .withTimersMicros(
                        TimeUnit.MICROSECONDS.convert(engine.leaderTimeout()),
                        defaults.statusMicros(),
                        defaults.idleStatusMicros())
                .withTermMicros(TimeUnit.MICROSECONDS.convert(engine.leaderTerm()));
    }

    Links around(Links direct) {
        return new Tapped(direct);
    }

    void begin(int replica, Behavior behavior) {
        checkArgument(
                replica >= 0 && replica < identities.size(),
                "expected a replica that the group started with (0 to %s), got %s",
                identities.size() - 1,
                replica);
        FaultyEndpoint endpoint = endpoints.computeIfAbsent(replica, FaultyEndpoint::new);
        onThread(() -> endpoint.faulty.begin(behavior));
    }

    void end(int replica, Behavior behavior) {
        FaultyEndpoint endpoint = endpoints.get(replica);
        if (endpoint != null) {
            onThread(() -> endpoint.faulty.end(behavior));
        }
    }

    Map<Behavior, Long> acted() {
        synchronized (acted) {
            return new TreeMap<>(acted);
        }
    }

    private void onThread(Runnable action) {
        schedule(0, action);
    }

    private void schedule(long delayMicros, Runnable action) {
        try {
            var _ = thread.schedule(() -> run(action), delayMicros, TimeUnit.MICROSECONDS);
        } catch (RejectedExecutionException e) {
            return; // The group has ended.
        }
    }

    @SuppressWarnings("IllegalCatch") // The executor would hide the exception in a future that nobody reads.
    private void run(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException | Error e) {
            if (failure == null) {
                failure = e;
            }
        }
    }

    /** Stops all behaviors, and throws an {@link IllegalStateException} if one of them had failed. */
    @Override
    public void close() {
        // The shutdown interrupts a running behavior, so only an earlier failure counts.
        Throwable cause = thread.isShutdown() ? null : failure;
        thread.shutdownNow();
        if (cause != null) {
            throw new IllegalStateException(
                    "a Byzantine behavior threw an exception, so some faults were not injected: see the cause", cause);
        }
    }

    /** The group's links, with an interceptor for the messages from and to each Byzantine replica. */
    private final class Tapped implements Links {
        private final Links direct;

        Tapped(Links direct) {
            this.direct = direct;
        }

        @Override
        public void send(int from, int to, Topic topic, ByteString message) {
            FaultyEndpoint sender = endpoints.get(from);
            FaultyEndpoint receiver = endpoints.get(to);
            if (sender != null) {
                onThread(() -> sender.says(this, to, topic, message));
            } else if (receiver != null) {
                onThread(() -> receiver.hears(this, from, topic, message));
            } else {
                direct.send(from, to, topic, message);
            }
        }

        /** A replica's behaviors end when its key is replaced. */
        @Override
        public void configured(int replicaId, ConfigurationChain chain, SortedMap<Integer, Member> peers) {
            endpoints
                    .keySet()
                    .removeIf(faulty ->
                            chain.newest().replicaIdOf(identities.get(faulty).id()) < 0);
            direct.configured(replicaId, chain, peers);
        }

        @Override
        public void retired(int replicaId) {
            direct.retired(replicaId);
        }

        @Override
        public void request(int to, ByteString envelope) {
            FaultyEndpoint receiver = endpoints.get(to);
            if (receiver == null) {
                direct.request(to, envelope);
            } else {
                onThread(() -> {
                    if (receiver.faulty.requested(identities.size(), envelope)) {
                        direct.request(to, envelope);
                    }
                });
            }
        }

        @Override
        public void notice(int from, ReplicaNotice notice, Consumer<ReplicaNotice> client) {
            FaultyEndpoint sender = endpoints.get(from);
            if (sender != null && notice instanceof ReplicaNotice.Leader leader) {
                onThread(() -> sender.hints(leader.hint(), client));
            } else {
                direct.notice(from, notice, client);
            }
        }

        @Override
        public void answer(int from, SignedReply reply, Consumer<SignedReply> client) {
            FaultyEndpoint sender = endpoints.get(from);
            if (sender == null) {
                direct.answer(from, reply, client);
            } else {
                onThread(() -> sender.answers(reply, client));
            }
        }
    }

    /** The environment of a Byzantine replica in a running group. */
    private final class FaultyEndpoint implements Environment {
        private final int replicaId;
        private final ByzantineReplica faulty;
        private final RandomStream replicaRandom;
        private @Nullable Tapped links;
        private @Nullable Consumer<SignedReply> client;
        private @Nullable Consumer<ReplicaNotice> hintedClient;
        private long said;

        FaultyEndpoint(int replicaId) {
            this.replicaId = replicaId;
            this.replicaRandom = RandomStream.named(random.nextLong(), "replica " + replicaId);
            this.faulty = new ByzantineReplica(this);
        }

        void says(Tapped through, int to, Links.Topic topic, ByteString message) {
            links = through;
            if (topic == Links.Topic.ORDER) {
                MessageCodec.decode(message).ifPresent(honest -> faulty.send(to, honest));
            } else {
                TransferCodec.decode(message).ifPresent(honest -> faulty.send(to, honest));
            }
        }

        void hears(Tapped through, int from, Links.Topic topic, ByteString message) {
            links = through;
            boolean isForAll = true;
            if (topic == Links.Topic.ORDER) {
                isForAll = MessageCodec.decode(message)
                        .filter(decoded -> faulty.heard(from, decoded))
                        .isPresent();
            } else {
                TransferCodec.decode(message).ifPresent(decoded -> faulty.heard(from, decoded));
            }
            if (isForAll) {
                through.direct.send(from, replicaId, topic, message);
            }
        }

        void answers(SignedReply honest, Consumer<SignedReply> to) {
            client = to;
            faulty.answer(identities.size(), honest);
        }

        void hints(LeaderHint honest, Consumer<ReplicaNotice> to) {
            hintedClient = to;
            faulty.hint(identities.size(), honest);
        }

        @Override
        public void hint(int node, LeaderHint hint) {
            Consumer<ReplicaNotice> to = hintedClient;
            if (to != null) {
                said++;
                to.accept(new ReplicaNotice.Leader(hint));
            }
        }

        @Override
        public int replicaId() {
            return replicaId;
        }

        @Override
        public Membership membership() {
            return new Membership(group(), 0, genesis.get().replicas(), Ed25519.fastest()).inHistory(historyId.get());
        }

        @Override
        public OrderSettings settings() {
            return settings;
        }

        @Override
        public Digest group() {
            return genesis.get().groupId();
        }

        @Override
        public Identity identity() {
            return identities.get(replicaId);
        }

        @Override
        public Optional<StateImage> state() {
            return Optional.of(states.apply(replicaId));
        }

        /** A copy of the group's own state, without the services. */
        private BatchExecutor core() {
            BatchExecutor core =
                    new BatchExecutor(genesis.get(), new EnvelopeCheck(group(), Ed25519.fastest()), List.of());
            try {
                core.restoreSome(states.apply(replicaId));
            } catch (MalformedStateException e) {
                throw new IllegalStateException("expected a replica's own state to restore", e);
            }
            return core;
        }

        @Override
        public long freshOperation() {
            return core().state().firstFreeOperation(identity().id());
        }

        @Override
        public Optional<ByteString> anyCoreCommands() {
            BatchExecutor core = core();
            CoreCommandGenerator generator = new CoreCommandGenerator(
                    replicaRandom,
                    new ReplayMaterial(replicaRandom),
                    this::membership,
                    () -> Identities.generate().id());
            RequestedOperation command = new RequestedOperation(
                    CoreRequests.TAG, generator.any(identity(), core).toByteString());
            long number = core.state().firstFreeOperation(identity().id());
            return Optional.of(new EnvelopeSigner(group(), identity()).sign(number, number, List.of(command)));
        }

        @Override
        public RandomStream random() {
            return replicaRandom;
        }

        @Override
        public CollusionPlan plan() {
            return plan;
        }

        @Override
        public void send(int to, Message message) {
            if (links != null) {
                transmit(to, Links.Topic.ORDER, MessageCodec.encode(message));
            }
        }

        @Override
        public void send(int to, TransferMessage message) {
            transmit(to, Links.Topic.STATE, TransferCodec.encode(message));
        }

        /** Sends a message. If the receiver is Byzantine too, its behaviors see it. */
        private void transmit(int to, Links.Topic topic, ByteString bytes) {
            Tapped through = links;
            if (to != replicaId && through != null) {
                said++;
                FaultyEndpoint receiver = endpoints.get(to);
                if (receiver == null) {
                    through.direct.send(replicaId, to, topic, bytes);
                } else {
                    receiver.hears(through, replicaId, topic, bytes);
                }
            }
        }

        @Override
        public void answer(int node, ByteString leaf, Optional<SignedReply> honest) {
            Consumer<SignedReply> to = client;
            if (to != null) {
                said++;
                Optional<SignedReply> truth =
                        honest.filter(reply -> reply.getLeaf().equals(leaf));
                to.accept(truth.orElseGet(() -> FalseAnswer.of(genesis.get(), replicaId, identity(), leaf, honest)));
            }
        }

        @Override
        public void request(ByteString envelope) {
            Tapped through = links;
            for (int to = 0; to < identities.size() && through != null; to++) {
                if (to != replicaId) {
                    said++;
                    through.direct.request(to, envelope);
                }
            }
        }

        @Override
        public long said() {
            return said;
        }

        @Override
        public void misbehaved(Behavior behavior) {
            synchronized (acted) {
                acted.merge(behavior, 1L, Math::addExact);
            }
        }

        @Override
        public void after(long delayMicros, Runnable action) {
            schedule(delayMicros, action);
        }
    }
}
