package org.kingcobra.workload.market;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.market.MarketCommands.QueueItem;
import org.kingcobra.market.MessagingCommands.AnswerQueueItem;
import org.kingcobra.market.MessagingCommands.ClaimItems;
import org.kingcobra.market.MessagingCommands.JoinAsConsumer;
import org.kingcobra.market.MessagingCommands.Right;
import org.kingcobra.market.typed.Worker;
import org.kingcobra.market.typed.WorkerLoop;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Role;
import org.kingcobra.workload.market.TaskService.AddTask;
import org.kingcobra.workload.market.TaskService.FinishTask;
import org.kingcobra.workload.market.TaskService.Task;

/** Adds jobs, and answers them with three workers on one key: two shipped ones, and one with short leases that answers late or twice. */
final class TaskActivity extends Activity {
    private static final RecordCodec<Task> TASKS = RecordCodec.of(Task.class);
    private static final int SHIPPED_WORKERS = 2;

    private final QueueActivity basics;
    private final List<WorkerLoop> workers = new ArrayList<>();
    private final ArrayDeque<Runnable> handlers = new ArrayDeque<>();
    private final ArrayDeque<AnswerQueueItem> answers = new ArrayDeque<>();

    TaskActivity(Role role, Client client, RandomStream random, QueueActivity basics) {
        super(role, client, random);
        this.basics = basics;
    }

    @Override
    void go() {
        once("join", () -> new JoinAsConsumer(TASKS.name(), Right.CLAIM, TASKS.hashes()));
        switch (random.below(8)) {
            case 0, 1 -> send(new AddTask(random.below(4) == 0 ? basics.leaseTime() : Duration.ZERO));
            case 2, 3 -> claim();
            case 4 -> Optional.ofNullable(answers.peek()).ifPresent(this::send);
            case 5 -> Optional.ofNullable(answers.poll()).ifPresent(this::send);
            default -> work();
        }
    }

    private static FinishTask finish(QueueItem item) {
        return new FinishTask(TASKS.readBack(item.body()).id());
    }

    private void claim() {
        role.expect(client.submit(new ClaimItems(TaskService.QUEUE, 1, basics.leaseTime()))
                .thenAccept(answer -> answer.value()
                        .ifPresent(batch -> batch.items()
                                .forEach(item -> answers.add(AnswerQueueItem.of(
                                        TaskService.QUEUE, item.number(), batch.token(), finish(item)))))));
    }

    /** The shipped workers start only once a claim has shown that the service admits this client. */
    private void work() {
        if (!answers.isEmpty() && workers.size() < SHIPPED_WORKERS) {
            workers.add(new WorkerLoop(
                    client, TaskService.QUEUE, new Worker.Options(1), handlers::add, TaskActivity::finish));
            workers.getLast().start();
        }
        Optional.ofNullable(handlers.poll()).ifPresent(Runnable::run);
        workers.forEach(WorkerLoop::tick);
    }
}
