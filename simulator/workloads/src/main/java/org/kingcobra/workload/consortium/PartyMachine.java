package org.kingcobra.workload.consortium;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.sim.check.InvariantId.AGREEMENT;
import static org.kingcobra.sim.check.InvariantId.NO_FALSE_ACCUSATION;
import static org.kingcobra.sim.check.InvariantId.TRUE_RECORDS;

import com.google.common.base.Ticker;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.backup.GroupRecord;
import org.kingcobra.bft.internal.backup.LogOwner;
import org.kingcobra.bft.internal.envelope.Envelope;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchValidation;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.execution.SignedReplies;
import org.kingcobra.bft.internal.history.HistoryUpkeep;
import org.kingcobra.bft.internal.log.ReplicaLog;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.internal.replica.Boot;
import org.kingcobra.bft.internal.replica.RelayOffers;
import org.kingcobra.bft.internal.replica.ReplicaConfig;
import org.kingcobra.bft.internal.replica.ReplicaIo;
import org.kingcobra.bft.internal.replica.ReplicaNode;
import org.kingcobra.bft.internal.transfer.Snapshot;
import org.kingcobra.bft.internal.transfer.TransferMessage;
import org.kingcobra.bft.internal.transfer.TransferSettings;
import org.kingcobra.bft.internal.wire.BackupRequest;
import org.kingcobra.bft.internal.wire.BackupResponse;
import org.kingcobra.bft.internal.wire.HeadProto;
import org.kingcobra.bft.internal.wire.HistoryRequestProto;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Usage;
import org.kingcobra.sim.internal.check.RunContext;
import org.kingcobra.sim.internal.kernel.SimDisk;
import org.kingcobra.sim.random.RandomStream;

/** One party's replica: the shipped node and history upkeep. Its log is on a simulated disk, and its history in real files. */
final class PartyMachine {
    final int replicaId;
    final String party;
    final Identity key;
    final SimDisk disk;
    final Path historyFolder;

    /** Its retention from its next start on. */
    ReplicaOptions options = ReplicaOptions.DEFAULT;

    /** The oldest batch that the retention has left. */
    long historyFrom = 1;

    private final PartyGroup group;

    /** The configurations in its {@code group.yaml}. */
    private final ConfigurationChain chain;

    private int release;
    private @Nullable Run run;

    PartyMachine(PartyGroup group, ConfigurationChain chain, Cards.Holder holder) {
        this.group = group;
        this.chain = chain;
        this.party = holder.party();
        this.key = holder.key();
        this.replicaId = chain.newest().replicaIdOf(key.id());
        this.release = Math.max(1, group.oracle.version());
        this.disk = new SimDisk(group.queue, RandomStream.named(group.random.nextLong(), "disk"));
        this.historyFolder = group.newPath();
    }

    boolean isRunning() {
        return run != null;
    }

    private Run run() {
        return requireNonNull(run);
    }

    BatchExecutor state() {
        return run().node.executor();
    }

    RelayOffers offers() {
        return run().offers;
    }

    /** Sets the listener that gets each batch until the next crash. */
    void onExecuted(Consumer<Execution> listener) {
        run().listener = listener;
    }

    /** The replica runs this release from its next start. */
    void install(int other) {
        release = other;
    }

    void start() throws IOException {
        GroupConfig founding = group.founding();
        GroupConfig.Rules rules = founding.rules();
        List<Mount> mounts = group.oracle.release(release);
        ReplicaConfig config = new ReplicaConfig(
                new OrderingReplica.Replica(
                        Membership.first(chain, group.keys).inHistory(group.historyId()), replicaId, key),
                OrderSettings.DEFAULT
                        .withWindow(rules.window(), rules.checkpointInterval())
                        .withBatchesUpTo(rules.batchEnvelopesMax(), rules.envelopeBytesMax())
                        .withDeferralBytesMax(0),
                TransferSettings.DEFAULT,
                () -> BatchExecutor.upgradable(
                                founding.genesis(),
                                group.envelopes.decided(),
                                mounts,
                                GroupRecord.executionLimits(rules),
                                group.keys)
                        .inHistory(group.historyId())
                        .holding(SettingChecks.STORABLE_MEBIBYTES, limits -> {}),
                executor -> new BatchValidation(group.envelopes, executor));
        var log = new ReplicaLog.LogSettings(
                new LogOwner(group.id(), replicaId, group.historyId()).encode(),
                group.random.nextLong(),
                RunContext.SEGMENT_BYTES);
        Digest nonce = Digest.hasher().add(group.random.nextLong()).digest();
        run = new Run(
                config, Boot.from(disk, log, Durability.DURABLE, config, nonce).orElseThrow());
        input(ReplicaNode::start);
        tellPeers((node, now) -> node.linked(replicaId, now));
    }

    void crash() {
        if (run != null) {
            run.upkeep.close();
            run = null;
            disk.halt();
            tellPeers((node, now) -> node.unlinked(replicaId, now));
        }
    }

    private void tellPeers(ObjLongConsumer<ReplicaNode> signal) {
        group.running().stream()
                .filter(peer -> peer.replicaId != replicaId)
                .forEach(peer -> group.queue.after(0, () -> peer.input(signal)));
    }

    /** One turn of the replica's thread. The input is lost while the replica is down. */
    void input(ObjLongConsumer<ReplicaNode> input) {
        if (run != null) {
            run.turn(input);
        }
    }

    /** As a transport does, it takes a message only if each end knows the other's key. A refused handshake teaches the chain. */
    void receive(PartyMachine from, ObjLongConsumer<ReplicaNode> delivery) {
        if (isRunning() && from.isRunning()) {
            input(
                    run().knows(from) && from.run().knows(this)
                            ? delivery
                            : (node, now) -> node.learn(
                                    from.run()
                                            .configurations()
                                            .linksAfter(node.configurations()
                                                    .newest()
                                                    .number()),
                                    now));
        }
    }

    /** Whether it can answer a read from the newest state. */
    boolean isCurrent() {
        return isRunning()
                && run().node.hasTiles()
                && state().sequence() == group.oracle.reference().sequence();
    }

    boolean isPaused() {
        return run().node.order().isEmpty();
    }

    boolean isVoting() {
        return isRunning() && run().node.takesPart();
    }

    boolean hasJoined() {
        return isVoting() || (isRunning() && run().node.isStandingBy());
    }

    SignedReply sign(Execution batch, int leaf) {
        ByteString attestation =
                SignedReplies.attestation(group.founding().genesis(), group.historyId(), replicaId, batch);
        return SignedReplies.reply(batch, leaf, attestation, SignedReplies.sign(key, attestation));
    }

    boolean isAtRest() {
        return isCurrent()
                && ((run().node.isDurableMember() && run().node.isAnnounced())
                        || run().node.isStandingBy())
                && run().node.isAtRest()
                && run().node.holdings().pendingEnvelopes() == 0
                && run().certified
                        >= Math.max(
                                state().newestMembership().configuredAt() - 1,
                                state().sequence()
                                        - state().sequence() % state().rules().checkpointInterval());
    }

    /** The record that a replica keeps in its folder. */
    GroupRecord record() {
        return GroupRecord.of(group.founding())
                .with(run().configurations(), GroupRecord.servicesOf(group.oracle.release(release)));
    }

    BackupResponse.Builder answerBackup(BackupRequest request) {
        BackupResponse.Builder response = run().node.answerBackup(-1, request, group.queue.nowMicros());
        // Every shell asks this before it sleeps. Otherwise the idle time counts as a pause, and renews no quota.
        var unusedAndAlreadyScheduled = run().node.nextWakeMicros();
        if (request.hasConfiguration()) {
            response.addAllServices(record().services());
        }
        return response;
    }

    ByteString attest(HeadProto batch) {
        return run().upkeep.attest(-1, batch, key);
    }

    /** Gives the history's upkeep a turn, and returns whether the folder then claims to hold every batch. */
    boolean keepHistory() throws IOException, InterruptedException {
        run().upkeep.turn();
        return run().lacking == 0 && run().chained == state().sequence();
    }

    @Override
    public String toString() {
        return party + (group.links.isSilent(party) ? " (silent)" : "") + " with release " + release
                + (run == null ? ", down" : ", " + run.node);
    }

    /** One process of the replica, from its start to its crash. */
    private final class Run extends Ticker implements ReplicaIo, HistoryUpkeep.Host {
        final ReplicaNode node;
        final HistoryUpkeep upkeep;
        final RelayOffers offers = new RelayOffers();
        Consumer<Execution> listener = execution -> {};
        Map<Integer, Configuration.Member> peers = Map.of();
        long wakeMicros = Long.MAX_VALUE;
        long chained;
        long certified;
        long lacking;

        Run(ReplicaConfig config, Boot boot) throws IOException {
            node = new ReplicaNode(config, this, boot);
            upkeep = new HistoryUpkeep(historyFolder, group.founding(), group.historyId(), this, this);
        }

        boolean knows(PartyMachine peer) {
            Configuration.Member member = peers.get(peer.replicaId);
            return member != null && member.key().equals(peer.key.id());
        }

        void turn(ObjLongConsumer<ReplicaNode> input) {
            long now = group.queue.nowMicros();
            input.accept(node, now);
            node.settle(now);
            long wanted = Math.max(node.nextWakeMicros(), now + 1);
            if (wanted < wakeMicros) {
                wakeMicros = wanted;
                group.queue.after(wanted - now, () -> {
                    if (equals(run) && wakeMicros == wanted) {
                        wakeMicros = Long.MAX_VALUE;
                        turn(ReplicaNode::tick);
                    }
                });
            }
        }

        @Override
        public long read() {
            return TimeUnit.MICROSECONDS.toNanos(group.queue.nowMicros());
        }

        @Override
        public void send(int to, Message message) {
            group.send(PartyMachine.this, to, (peer, now) -> peer.receive(replicaId, message, now));
        }

        @Override
        public void send(int to, TransferMessage message) {
            group.send(PartyMachine.this, to, (peer, now) -> peer.receive(replicaId, message, now));
        }

        @Override
        public void sync(long position) {
            long begunMicros = group.queue.nowMicros();
            disk.sync(() -> turn((own, now) -> own.synced(position, now - begunMicros, now)));
        }

        @Override
        public void chained(Message.Decided decided, Digest previousHead, Execution execution) {
            upkeep.writer().append(decided, previousHead, execution);
            chained = execution.sequence();
        }

        @Override
        public void certified(Snapshot snapshot) {
            upkeep.writer().certify(snapshot, node.configurations());
            certified = snapshot.sequence();
        }

        @Override
        public void executed(DecidedBatch batch, Execution execution) {
            group.oracle.executed(
                    "the replica of " + party + " with release " + release, batch, execution, group::read);
            group.cards.checkVotes(group.configuration());
            listener.accept(execution);
        }

        @Override
        public void restored(BatchExecutor state) {
            group.oracle.checkState(state, AGREEMENT, "the transferred state of " + party);
        }

        @Override
        public void report(Evidence evidence) {
            throw new Breach(
                    NO_FALSE_ACCUSATION, party + " reports votes, although all replicas vote correctly: " + evidence);
        }

        @Override
        public void suspect(int peer, String reason) {
            Breach.unless(
                    group.machine(peer).stream().allMatch(group.forger::runs),
                    NO_FALSE_ACCUSATION,
                    "%s suspects the honest replica %s: %s",
                    party,
                    peer,
                    reason);
        }

        @Override
        public void diverged(long sequence) {
            throw new Breach(AGREEMENT, "the replica of " + party + " has another state after batch " + sequence);
        }

        @Override
        public void configured(ConfigurationChain chain, SortedMap<Integer, Configuration.Member> table) {
            peers = table;
        }

        @Override
        public void rejoin(ByteString command, long operation) {
            Envelope envelope = group.sign(key, operation, List.of(new RequestedOperation(CoreCommands.TAG, command)));
            if (!group.links.isSilent(party)) {
                group.queue.after(0, () -> group.submit(List.of(envelope)));
            }
        }

        /** Its operator stops it at once, so the group must really need it no longer. */
        @Override
        public void retired() {
            group.queue.after(0, PartyMachine.this::crash);
        }

        @Override
        public boolean writeHistory() {
            return upkeep.writer().write();
        }

        @Override
        public ReplicaOptions options() {
            return options;
        }

        @Override
        public long agreedTimeMicros() {
            return node.executor().agreedTimeMicros();
        }

        @Override
        public void holds(long firstBatch, long bytes, Usage usage) {
            Breach.unless(firstBatch >= historyFrom, TRUE_RECORDS, "%s forgets that it has deleted old batches", party);
            historyFrom = firstBatch;
        }

        @Override
        public int replicaId() {
            return replicaId;
        }

        @Override
        public ConfigurationChain configurations() {
            return node.configurations();
        }

        @Override
        public Future<ByteString> ask(int peer, HistoryRequestProto request) {
            PartyMachine asked = group.machine(peer).orElse(null);
            if (asked == null || !asked.isRunning()) {
                return CompletableFuture.completedFuture(ByteString.EMPTY);
            }
            ByteString batches = asked.run().upkeep.answer(replicaId, request);
            return group.forger.runs(asked)
                    ? group.forger.historyResponse(batches)
                    : CompletableFuture.completedFuture(batches);
        }

        @Override
        public void hangUp() {
            // The simulated links need no closing.
        }

        @Override
        public void lacks(long batches) {
            lacking = batches;
        }
    }
}
