package org.kingcobra.workload.market;

import java.time.Duration;
import java.util.List;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.market.Jobs;

/** A service that hands out jobs, and records the end of each. It has no defense of its own against a second answer. */
final class TaskService {
    static final Mount MOUNT = Services.mount("tasks", TaskService::new);
    static final String QUEUE = "tasks:open";

    record Task(long id) {}

    record AddTask(Duration delay) implements Command<Long> {}

    record FinishTask(long id) implements Command<Done> {}

    /** Asks for the ids of the answered and of the failed tasks, once for each time that the service has heard of one. */
    record ListEndedTasks(boolean isAnswered) implements Query<List<Long>> {}

    private record End(boolean isAnswered, long serial) {}

    TaskService(Definition service) {
        ServiceMap<End, Long> ends = service.map("ends", End.class, Long.class);
        Jobs<Task> jobs = Jobs.declare(
                service,
                "open",
                Task.class,
                worker -> !worker.isCustomer(),
                (task, _, call) -> ends.put(new End(/* isAnswered= */ false, call.nextId()), task.id));
        service.publicly().command(AddTask.class, (add, call) -> {
            long id = call.nextId();
            jobs.add(new Task(id), add.delay, call);
            return id;
        });
        service.guardedBy(jobs::requireWorker)
                .action(
                        FinishTask.class,
                        (finish, call) -> ends.put(new End(/* isAnswered= */ true, call.nextId()), finish.id));
        service.publicly()
                .query(
                        ListEndedTasks.class,
                        query -> ends.withPrefix(query.isAnswered).values().toList());
    }
}
