package org.kingcobra.bft.internal.replica;

import com.google.common.primitives.Longs;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import org.kingcobra.bft.internal.engine.DecidedBatch;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.log.ReplicaLog;
import org.kingcobra.bft.internal.log.WriteBarrier;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.order.Effect;
import org.kingcobra.bft.internal.order.Event;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.internal.order.OrderingReplica.Replica;
import org.kingcobra.bft.internal.order.Validation;
import org.kingcobra.bft.internal.replica.Boot.Rosters;
import org.kingcobra.bft.internal.transfer.Snapshot;
import org.kingcobra.bft.internal.transfer.StateTransfer;
import org.kingcobra.bft.internal.transfer.TransferEffect;
import org.kingcobra.bft.internal.transfer.TransferMessage;
import org.kingcobra.bft.model.Digest;

/** A replica's state. It executes decisions, takes checkpoints, and exchanges states with peers. */
final class ExecutionStage {
    private final ReplicaConfig parts;
    private final ReplicaIo around;
    private final Optional<ReplicaLog> log;
    private final WriteBarrier barrier;
    private final AwakeClock clock;
    private final Queue<Event> events;
    private final OrderingReplica order;
    private final StateTransfer transfer;
    private final Reconfiguring reconfiguring;
    private final Announcing announcing;
    private final Accusing accusing;
    private final AnswerLog answers;
    private final CheckpointStates checkpoints;
    private final CheckpointSchedule schedule;

    /** Decisions that wait for archive files. */
    private final ArrayDeque<Effect.Deliver> deferred = new ArrayDeque<>();

    private BatchExecutor host;
    private long nextTransferMicros = Long.MIN_VALUE;

    /** @param events takes what the ordering protocol must learn */
    ExecutionStage(ReplicaConfig parts, ReplicaIo around, Boot start, AwakeClock clock, Queue<Event> events) {
        this.parts = parts;
        this.around = around;
        this.clock = clock;
        this.events = events;
        host = start.host();
        log = start.log();
        log.map(ReplicaLog::archive).ifPresent(host.archive()::keepIn);
        barrier = start.barrier();
        Replica self = parts.replica();
        Validation validation = parts.validation().apply(() -> host);
        order = new OrderingReplica(
                new Replica(self.membership().knowing(host.configurations()), self.replicaId(), self.identity()),
                parts.order(),
                validation,
                start.incarnation());
        transfer =
                new StateTransfer(parts.replica().membership(), parts.replica().replicaId(), parts.transfer());
        reconfiguring = new Reconfiguring(parts, around, order, transfer);
        announcing = new Announcing(parts, around, order);
        accusing = new Accusing(parts, around, order, validation);
        announcing.read(host);
        accusing.read(host);
        answers = new AnswerLog(start.incarnation().records(), host.sequence(), barrier);
        checkpoints = new CheckpointStates(parts.transfer().chunkBytes());
        schedule = new CheckpointSchedule(parts.order(), host.pageBytes());
        start.snapshot().ifPresent(transfer::keep);
        start.snapshot().ifPresent(this::scheduleAfter);
    }

    /** The ordering protocol that validates batches against this state. */
    OrderingReplica order() {
        return order;
    }

    BatchExecutor host() {
        return host;
    }

    /** State transfer, for queries only. */
    StateTransfer transfer() {
        return transfer;
    }

    Reconfiguring reconfiguring() {
        return reconfiguring;
    }

    Accusing accusing() {
        return accusing;
    }

    Announcing announcing() {
        return announcing;
    }

    /** Whether answers of an earlier run are still to be compared with their replay. */
    boolean hasUnreplayed() {
        return answers.hasUnreplayed();
    }

    void start() {
        reconfiguring.read(host);
        reconfiguring.follow();
        performTransfer(transfer.use(host.archive(), clock.nowMicros()));
        if (!order.takesPart()) {
            performTransfer(transfer.start(clock.nowMicros()));
        }
    }

    void receive(int from, TransferMessage message) {
        reconfiguring.receive(from, message, clock.nowMicros());
        performTransfer(transfer.received(from, message, clock.nowMicros()));
    }

    void tick() {
        digestSomePages();
        performTransfer(transfer.tick(clock.nowMicros()));
    }

    long nextWakeMicros() {
        return checkpoints.isBusy()
                ? clock.nowMicros()
                : Longs.min(
                        transfer.nextWakeMicros(),
                        reconfiguring.nextWakeMicros(),
                        announcing.nextWakeMicros(),
                        accusing.nextWakeMicros());
    }

    /** How many states of checkpoints it holds. */
    int states() {
        return checkpoints.size() + transfer.snapshots();
    }

    long copiedBytes() {
        return checkpoints.copiedBytes(transfer.donatedPages());
    }

    /**
     * Peers have a later checkpoint. They retain the decisions after a state that this replica is fetching or has just
     * installed. So it needs no newer state, unless they report one again later.
     */
    void behind(Certificate checkpoint) {
        if (!transfer.isDownloading() && clock.nowMicros() >= nextTransferMicros) {
            need(checkpoint);
        }
    }

    /** Fetches the state of this checkpoint, or of a later one. */
    void need(Certificate checkpoint) {
        performTransfer(transfer.need(checkpoint, clock.nowMicros()));
    }

    void stable(Certificate checkpoint) {
        checkpoints.stable(checkpoint).ifPresent(this::keep);
        around.stable(checkpoint.sequence());
    }

    void broadcast(Message message) {
        for (int to : reconfiguring.peers()) {
            around.send(to, message);
        }
    }

    void deliver(Effect.Deliver effect) {
        deferred.add(effect);
        executeDeferred();
    }

    void executeDeferred() {
        while (!deferred.isEmpty() && transfer.hasArchive()) {
            execute(deferred.remove());
        }
    }

    private void execute(Effect.Deliver effect) {
        long sequence = effect.decision().sequence();
        if (sequence != host.sequence() + 1) {
            return; // the state was replaced since this left the order
        }
        DecidedBatch batch = new DecidedBatch(
                sequence, effect.batch().envelopes(), effect.batch().digests());
        long before = Rosters.newestId(host);
        schedule.logged(effect.batch().bytes());
        Digest previousHead = host.chainHead();
        Execution execution = around.execute(batch, () -> apply(batch));
        answers.add(previousHead, execution);
        around.executed(batch, execution);
        log.ifPresent(ReplicaLog::writeSlice);
        reconfiguring.read(host);
        announcing.read(host);
        accusing.read(host);
        boolean hasOrdered = Rosters.newestId(host) > before;
        Optional<Roster> ordered = hasOrdered ? Optional.of(Rosters.newest(host)) : Optional.empty();
        events.add(new Event.Executed(sequence, ordered, execution.work()));
        if (schedule.lastSequence() == sequence) {
            digestSomePages();
        } else if (parts.order().mayCheckpointAt(sequence)) {
            events.add(new Event.Deferred(sequence));
            transfer.scrub();
        }
    }

    /** Services are asked for their state where they also execute. */
    private Execution apply(DecidedBatch batch) {
        Execution execution = host.apply(batch);
        if (schedule.isDue(batch.sequence(), host::changedAt)) {
            schedule.taken(batch.sequence(), checkpoints.freeze(host));
        } else if (parts.order().mayCheckpointAt(batch.sequence())) {
            host.updatePages();
        }
        return execution;
    }

    private void scheduleAfter(Snapshot state) {
        schedule.restored(state.sequence(), state.state().pages().size());
    }

    private void digestSomePages() {
        checkpoints.digestSome().ifPresent(state -> {
            around.reached(state.sequence(), state.digest());
            events.add(new Event.Reached(state.sequence(), state.digest()));
        });
    }

    /** If the disk has no room, or a service has failed to give its state, the log is kept until a later checkpoint. */
    private void keep(Snapshot snapshot) {
        transfer.keep(snapshot);
        order.setStateBytes(
                (long) snapshot.state().pages().size() * parts.transfer().chunkBytes());
        if (!snapshot.state().pages().isEmpty()) {
            log.ifPresent(kept -> kept.beginCheckpoint(
                    CheckpointStates.snapshot(snapshot), parts.sliceBytes(snapshot, schedule.lastBatches())));
        }
    }

    // Neither state transfer nor order is in the middle of a step when the other's effects happen.
    private void performTransfer(List<TransferEffect> effects) {
        effects.forEach(this::performTransfer);
    }

    private void performTransfer(TransferEffect effect) {
        if (effect instanceof TransferEffect.Send send) {
            if (reconfiguring.peers().contains(send.to())) {
                around.send(send.to(), send.message());
            }
        } else if (effect instanceof TransferEffect.Show show) {
            broadcast(new Message.StableCheckpoint(show.checkpoint()));
        } else if (effect instanceof TransferEffect.Install install) {
            install(install.state());
        } else if (effect instanceof TransferEffect.Warn warn) {
            if (warn.isDamage()) {
                around.damaged(warn.what());
            } else {
                around.warn(warn.what());
            }
        } else if (effect instanceof TransferEffect.NothingNewer) {
            events.add(new Event.UpToDate());
        } else if (effect instanceof TransferEffect.Suspect suspect) {
            around.suspect(suspect.donor(), suspect.why());
        } else {
            throw new IllegalArgumentException("unknown effect: " + effect);
        }
    }

    private void install(Snapshot state) {
        long sequence = state.sequence();
        if (sequence <= host.sequence() && !(order.isDiverged() && sequence >= order.stableSequence())) {
            events.add(new Event.UpToDate()); // decisions were faster, or what follows is not kept any more
            return;
        }
        BatchExecutor given = CheckpointStates.restored(state, parts.newHost().get(), host);
        OptionalLong fork = host.fork(given);
        if (fork.isPresent()) {
            throw new ForkException(fork.getAsLong(), host.sequence());
        }
        host = given;
        reconfiguring.read(host);
        announcing.read(host);
        accusing.read(host);
        answers.restored();
        checkpoints.restored(state);
        scheduleAfter(state);
        barrier.takeOver(CheckpointStates.snapshot(state));
        around.restored(host);
        nextTransferMicros = clock.nowMicros() + 2 * parts.order().statusMicros();
        events.add(new Event.Restored(state.checkpoint(), Rosters.current(host), Rosters.next(host)));

        performTransfer(transfer.use(host.archive(), clock.nowMicros()));
    }
}
