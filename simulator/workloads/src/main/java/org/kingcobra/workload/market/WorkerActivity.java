package org.kingcobra.workload.market;

import com.google.protobuf.ByteString;
import java.time.Duration;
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

    private record Held(long number, long token) {}

    private final QueueActivity basics;
    private final List<Held> held = new ArrayList<>();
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
                if (held.isEmpty() || random.below(3) == 0) {
                    claim();
                } else {
                    release();
                }
            }
        }
    }

    private void claim() {
        int most = 1 + random.below(BATCH_ITEMS);
        long after = random.below(4) == 0 ? random.below(20) : 0;
        role.expect(client.submit(
                        new ClaimItems(QueueActivity.QUEUE, most, basics.leaseTime(), random.below(4) == 0, after))
                .thenAccept(answer -> answer.value()
                        .ifPresent(batch ->
                                batch.items().forEach(item -> held.add(new Held(item.number(), batch.token()))))));
    }

    /** Some items stay behind, so that their leases expire. Some deliveries have ended already. */
    private void release() {
        String queue = QueueActivity.QUEUE;
        List<Held> some = held.stream().limit(1 + random.below(BATCH_ITEMS)).toList();
        List<Long> numbers = some.stream().map(Held::number).toList();
        List<Long> tokens = random.below(4) == 0
                ? List.of()
                : some.stream().map(Held::token).toList();
        Command<List<Long>> command = random.pick(List.of(
                new AcknowledgeItems(queue, numbers, tokens),
                new ExtendLeases(queue, numbers, basics.leaseTime(), tokens),
                new RetryItems(queue, numbers, Duration.ZERO, tokens, "failed", /* isUncounted= */ false),
                new RetryItems(queue, numbers, basics.leaseTime(), tokens, "", random.below(2) == 0),
                new GiveBackItems(queue, numbers, tokens)));

        if (!(command instanceof ExtendLeases)) {
            held.clear();
        }
        send(command);
    }
}
