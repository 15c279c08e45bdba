package org.kingcobra.bft.internal.runtime;

import static com.google.common.base.Preconditions.checkState;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.ReplicaGroup.ReplicaStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.client.EnvelopeAnswer;
import org.kingcobra.bft.internal.client.Notice;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.execution.HostCommands;
import org.kingcobra.bft.internal.execution.ReplicaHost;
import org.kingcobra.bft.internal.execution.ServiceFailure;
import org.kingcobra.bft.internal.execution.SignedReplies;
import org.kingcobra.bft.internal.order.Admitting.Admission;
import org.kingcobra.bft.internal.runtime.GroupAccess.ReplySink;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One replica of an {@link EmbeddedGroup}, whichever engine orders for it. Safe to use from any thread. */
abstract class EmbeddedReplica {
    private static final Logger LOG = LoggerFactory.getLogger(EmbeddedReplica.class);

    /** Who it is. */
    record Member(Genesis genesis, int seat, Identity identity) {}

    final int seat;
    final ReplySender replies;
    private final FailureLog failures;
    /** Why it stopped; empty while it runs. */
    private volatile String stopReason = "";

    private volatile Runnable stopListener = () -> {};
    private volatile boolean worked;
    private volatile long executed;
    private volatile @Nullable GroupClient client;

    EmbeddedReplica(Member member, Links links) {
        this.seat = member.seat();
        this.replies = new ReplySender(member, links);
        this.failures = new FailureLog(member.genesis().groupId(), seat, FailureLog.LOG);
    }

    /** From now on it submits commands of its own through this client, which has its identity. */
    final void attach(GroupClient ofThisReplica) {
        client = ofThisReplica;
    }

    /** Submits a command for the host, signed by this replica. */
    final CompletableFuture<Reply> submitAsReplica(ByteString hostCommand) {
        GroupClient own = client;
        checkState(own != null, "replica %s has no client yet", seat);
        return own.submit(HostCommands.TAG, hostCommand);
    }

    /** Looks at its state between two batches; the view must neither change nor keep it. */
    abstract <R> R look(Function<ReplicaHost, R> view);

    /** Ends its threads. */
    abstract void end();

    /** Another replica has started again. */
    void linked(int peer) {}

    /** Starts it again, which only some engines can. */
    void restart() {
        throw new IllegalStateException("expected an engine that lets replicas come back, such as " + SmartEngine.NAME);
    }

    /** A batch was executed: says what failed, and answers. */
    final void executed(Execution execution) {
        log(execution.failures());
        worked |= isOfAClient(execution);
        executed = Math.max(executed, execution.sequence());
        if (isRunning()) {
            replies.send(execution);
        }
    }

    final void log(List<ServiceFailure> thrown) {
        if (!thrown.isEmpty()) {
            var unused = failures.write(thrown, System.nanoTime());
        }
    }

    /** Replicas themselves are clients when they send readings of their clocks. */
    private boolean isOfAClient(Execution execution) {
        return execution.leaves().stream()
                .anyMatch(answer -> answer.client()
                        .filter(client -> !replies.isReplica(client))
                        .isPresent());
    }

    /** Whether its votes count. */
    boolean isReady() {
        return isRunning();
    }

    final boolean isRunning() {
        return stopReason.isEmpty();
    }

    /** Why it stopped; empty while it runs. */
    final String stopReason() {
        return stopReason;
    }

    /** Stops it because something is wrong with it. */
    final void halt(String reason) {
        stop(reason);
        LOG.error("replica {} stopped: {}", seat, reason);
    }

    final void stop(String reason) {
        synchronized (replies) {
            stopReason = isRunning() ? reason : stopReason;
        }
        stopListener.run();
        end();
    }

    /** The listener must not block. */
    final void onStop(Runnable listener) {
        stopListener = listener;
    }

    /** It runs again. */
    final void resume() {
        stopReason = "";
    }

    /** Starts with what an earlier process has executed up to here: clients take no number that they may have used then. */
    final void goesOnAfter(long sequence) {
        executed = Math.max(executed, sequence);
    }

    /** Whether a client's command was executed since this was last asked. */
    final boolean workedSinceAsked() {
        boolean answer = worked;
        worked = false;
        return answer;
    }

    /** The last batch that it has executed. */
    final long executed() {
        return executed;
    }

    /** What it can prove of others. */
    List<ReplicaFault> reported() {
        return List.of();
    }

    final ReplicaStatus status() {
        return look(host ->
                new ReplicaStatus(seat, host.sequence(), host.chainHead(), host.stateRoots(), isRunning(), isReady()));
    }

    /**
     * Writes what one replica's services threw: a line each, with message and stack, and not more than a log can take. What all replicas of a
     * process meet alike is written by the first.
     */
    static final class FailureLog {
        static final Logger LOG = LoggerFactory.getLogger(FailureLog.class);

        private record Met(Digest group, String service, String during, Class<?> thrown) {}

        /** The first replica of this process that met each of the latest failures. */
        private static final Cache<Met, Integer> FIRST =
                CacheBuilder.newBuilder().maximumSize(1_000).build();

        /** Written at once; each further line has to wait its turn. */
        private static final int BURST = 10;

        private static final long NANOS_PER_LINE = TimeUnit.SECONDS.toNanos(10);

        private final Digest group;
        private final int replica;
        private final Logger log;
        private long linesLeft = BURST;
        private long countedNanos;
        private long leftOut;

        FailureLog(Digest group, int replica, Logger log) {
            this.group = group;
            this.replica = replica;
            this.log = log;
        }

        /**
         * Writes as many of them as it may; returns how many.
         *
         * @param nowNanos by a clock that never goes back
         */
        synchronized int write(List<ServiceFailure> failures, long nowNanos) {
            int written = 0;
            for (ServiceFailure failure : failures) {
                if (!isFirst(failure)) {
                    continue;
                }
                if (mayWrite(nowNanos)) {
                    String others = leftOut == 0 ? "" : " (" + leftOut + " failures before it are not logged)";
                    log.error(
                            "replica {}: service {} failed at {}: a bug in it{}",
                            replica,
                            failure.service(),
                            failure.during(),
                            others,
                            failure.thrown());
                    leftOut = 0;
                    written++;
                } else {
                    leftOut++;
                }
            }
            return written;
        }

        private boolean isFirst(ServiceFailure failure) {
            Met met = new Met(
                    group, failure.service(), failure.during(), failure.thrown().getClass());
            Integer first = FIRST.asMap().putIfAbsent(met, replica);
            return first == null || first == replica;
        }

        private boolean mayWrite(long nowNanos) {
            long earned = (nowNanos - countedNanos) / NANOS_PER_LINE;
            linesLeft = Math.min(BURST, linesLeft + earned);
            countedNanos = linesLeft == BURST ? nowNanos : countedNanos + earned * NANOS_PER_LINE;
            if (linesLeft == 0) {
                return false;
            }
            linesLeft--;
            return true;
        }
    }

    /** Signs one replica's answers and sends them to the clients that listen. */
    static final class ReplySender {
        private final Genesis genesis;
        private final int replica;
        private final Identity identity;
        private final Links links;
        private final Map<ClientId, ReplySink> clients = new ConcurrentHashMap<>();
        private final Map<String, Set<ReplySink>> subscribers = new ConcurrentHashMap<>();

        ReplySender(Member member, Links links) {
            this.genesis = member.genesis();
            this.replica = member.seat();
            this.identity = member.identity();
            this.links = links;
        }

        Identity identity() {
            return identity;
        }

        boolean isReplica(ClientId client) {
            return genesis.replicas().contains(client);
        }

        /** Signs the batch once, and only if somebody listens. */
        void send(Execution execution) {
            ByteString attestation = SignedReplies.attestation(genesis, replica, execution);
            ByteString signature = ByteString.EMPTY;
            for (int leaf = 0; leaf < execution.leaves().size(); leaf++) {
                for (ReplySink sink : sinks(execution.leaves().get(leaf))) {
                    signature = signature.isEmpty() ? SignedReplies.sign(identity, attestation) : signature;
                    send(sink, SignedReplies.reply(execution, leaf, attestation, signature));
                }
            }
        }

        /** Answers BUSY if the replica had no room for the envelope. */
        void admitted(ByteString envelope, Admission admission) {
            if (admission.outcome() == Admission.Outcome.BUSY) {
                Notice.Busy.of(envelope, admission.reason())
                        .ifPresent(busy ->
                                Optional.ofNullable(clients.get(busy.client())).ifPresent(sink -> notice(sink, busy)));
            }
        }

        void notice(ReplySink sink, Notice notice) {
            links.notice(replica, notice, received -> sink.notice(replica, received));
        }

        /** Answers a client again that has missed the answer of the batch. */
        void sendAgain(ByteString leaf) {
            Optional<ReplySink> sink = EnvelopeAnswer.parse(leaf)
                    .map(answer -> new ClientId(answer.client()))
                    .map(clients::get);
            sink.ifPresent(client -> send(client, SignedReplies.recalled(genesis, replica, identity, leaf)));
        }

        private void send(ReplySink sink, SignedReply reply) {
            links.answer(replica, reply, received -> sink.receive(replica, received));
        }

        private Set<ReplySink> sinks(Execution.Answer answer) {
            Optional<ReplySink> client = answer.client().map(clients::get);
            return client.isPresent()
                    ? Set.of(client.get())
                    : answer.topic()
                            .map(topic -> subscribers.getOrDefault(topic, Set.of()))
                            .orElse(Set.of());
        }

        void attach(ClientId client, ReplySink sink) {
            clients.put(client, sink);
        }

        void detach(ClientId client) {
            clients.remove(client);
        }

        void subscribe(String topic, ReplySink sink) {
            subscribers.compute(topic, (unused, sinks) -> {
                Set<ReplySink> all = sinks == null ? new CopyOnWriteArraySet<>() : sinks;
                all.add(sink);
                return all;
            });
        }

        void unsubscribe(String topic, ReplySink sink) {
            subscribers.computeIfPresent(topic, (unused, sinks) -> {
                sinks.remove(sink);
                return sinks.isEmpty() ? null : sinks;
            });
        }
    }
}
