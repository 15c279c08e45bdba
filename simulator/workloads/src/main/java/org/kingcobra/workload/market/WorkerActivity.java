package org.kingcobra.workload.market;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MessagingCommands.AcknowledgeItems;
import org.kingcobra.market.MessagingCommands.ClaimItems;
import org.kingcobra.market.MessagingCommands.ExtendLeases;
import org.kingcobra.market.MessagingCommands.GiveBackItems;
import org.kingcobra.market.MessagingCommands.RetryItems;
import org.kingcobra.market.typed.Worker;
import org.kingcobra.market.typed.WorkerLoop;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.ActivityCounts.Kind;
import org.kingcobra.workload.market.Participant.Role;

/** Works on the queue in batches: with single commands of each kind, and in every second program with the shipped worker. */
final class WorkerActivity extends Activity {
    private static final int BATCH_ITEMS = 3;
    private static final int HANDLERS = 2;

    private final QueueActivity basics;
    private final List<Long> held = new ArrayList<>();
    private final ArrayDeque<Runnable> handlers = new ArrayDeque<>();
    private final Optional<WorkerLoop> worker;

    WorkerActivity(Role role, Client client, RandomStream random, QueueActivity basics) {
        super(role, client, random);
        this.basics = basics;
        worker = Optional.of(new WorkerLoop(
                        client,
                        QueueActivity.QUEUE,
                        new Worker.Options(HANDLERS),
                        item -> role.tally().count(Kind.HANDLED_ITEMS),
                        handlers::add))
                .filter(any -> random.below(2) == 0);
        worker.ifPresent(WorkerLoop::start);
    }

    @Override
    void go() {
        Optional.ofNullable(handlers.poll()).ifPresent(Runnable::run);
        switch (random.below(8)) {
            case 0 -> worker.ifPresent(WorkerLoop::tick);
            case 1 -> basics.storePosition();
            case 2, 3 -> send(new Enqueue(QueueActivity.QUEUE, ByteString.copyFromUtf8("job " + random.below(100))));
            default -> {
                if (held.isEmpty()) {
                    claim();
                } else {
                    release();
                }
            }
        }
    }

    private void claim() {
        role.expect(client.submit(new ClaimItems(QueueActivity.QUEUE, 1 + random.below(BATCH_ITEMS), lease()))
                .thenAccept(answer ->
                        answer.value().ifPresent(batch -> batch.items().forEach(item -> held.add(item.number())))));
    }

    /** Some items stay behind, so that their leases expire. */
    private void release() {
        String queue = QueueActivity.QUEUE;
        List<Long> numbers =
                held.stream().distinct().limit(1 + random.below(BATCH_ITEMS)).toList();
        Command<List<Long>> command = random.pick(List.of(
                new AcknowledgeItems(queue, numbers),
                new ExtendLeases(queue, numbers, lease()),
                new RetryItems(queue, numbers, Duration.ZERO),
                new RetryItems(queue, numbers, lease()),
                new GiveBackItems(queue, numbers)));
        if (!(command instanceof ExtendLeases)) {
            held.clear();
        }
        send(command);
    }

    private Duration lease() {
        return Duration.of(basics.lease(), ChronoUnit.MICROS);
    }
}
