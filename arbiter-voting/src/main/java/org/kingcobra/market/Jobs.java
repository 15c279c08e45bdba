package org.kingcobra.market;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apiguardian.api.API;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.market.DeclaredDestinations.EnqueueLater;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MessagingCommands.DeadLetter;
import org.kingcobra.market.MessagingCommands.DiscardDeadLetters;
import org.kingcobra.market.MessagingCommands.Right;

/**
 * A typed work queue that your service owns. A handler may not call the outside world, so it adds a job, and a worker answers with a
 * command. The callers of your service need no right, and nobody else can add a job.
 *
 * <pre>{@code
 * record AskPrice(String load) implements Command<Answer.Done> {}
 * record PriceJob(long id, String load) {}
 * record AnswerQuote(long id, long price) implements Command<Answer.Done> {}
 *
 * ServiceMap<Long, Long> prices = service.map("prices", Long.class, Long.class);
 * Jobs<PriceJob> jobs = Jobs.declare(service, "quotes", PriceJob.class, worker -> worker.isOf("carrier"));
 * service.action(AskPrice.class, (ask, call) -> jobs.add(new PriceJob(call.nextId(), ask.load()), call));
 * service.guardedBy(jobs::requireWorker).action(AnswerQuote.class, (quote, call) -> prices.put(quote.id(), quote.price()));
 * }</pre>
 *
 * <p>{@code Worker.start(client, PriceJob.class, handler)} handles these jobs. It sends each answer and the job's acknowledgment as one
 * command, so a job may run twice, but only one of its answers takes effect. See docs/how-to/hand-out-work.md.
 *
 * <p>This class is not thread-safe. Use it only in the service's handlers.
 *
 * @param <J> the type of the jobs
 */
@API(status = API.Status.STABLE)
public final class Jobs<J> {
    /**
     * Receives the jobs that have used all their deliveries.
     *
     * @param <J> the type of the jobs
     */
    @FunctionalInterface
    public interface DeadLetterHandler<J> {
        /**
         * Runs once for each dead letter, when the agreed time next advances, and removes that letter. If it refuses or throws, its
         * changes are rolled back, the failure is logged, and it runs again later.
         *
         * @param job the job
         * @param lastError the last error that a worker has reported; empty if each worker has crashed
         * @param call it acts for no client
         */
        void onDeadLetter(J job, Optional<String> lastError, Invocation call);
    }

    record WorkerCheck(ConsumerCheck check) {}

    record JobFailed(String queue, DeadLetter letter) {}

    private final TypedDestination<J> queue;

    private Jobs(Definition service, String name, Class<J> type, Predicate<Requester> isWorker) {
        queue = new TypedDestination<>(service, Right.CLAIM, name, type, isWorker);
        service.on(WorkerCheck.class, (event, call) -> queue.check(event.check, call));
    }

    /**
     * Declares a queue, in the constructor of a service. Its dead letters stay until a worker or the service requeues or discards them.
     *
     * @param <J> the type of the jobs
     * @param service the service, whose group must have the market
     * @param name at most 64 letters, digits, dots, underscores or hyphens. It names stored data, so keep it in later releases
     * @param type a record or a sealed interface, by whose name workers find the queue
     * @param isWorker decides at each command whether a client may read and answer the jobs. It may read the service's state
     * @return the queue, for use in the service's handlers
     * @throws IllegalArgumentException if the name is malformed or already declared in this service
     */
    public static <J> Jobs<J> declare(Definition service, String name, Class<J> type, Predicate<Requester> isWorker) {
        return new Jobs<>(service, name, type, isWorker);
    }

    /**
     * Declares a queue whose dead letters go to the service.
     *
     * @param <J> the type of the jobs
     * @param service the service, whose group must have the market
     * @param name at most 64 letters, digits, dots, underscores or hyphens
     * @param type a record or a sealed interface, by whose name workers find the queue
     * @param isWorker decides at each command whether a client may read and answer the jobs
     * @param handler receives the dead letters
     * @return the queue, for use in the service's handlers
     */
    public static <J> Jobs<J> declare(
            Definition service,
            String name,
            Class<J> type,
            Predicate<Requester> isWorker,
            DeadLetterHandler<J> handler) {
        Jobs<J> jobs = new Jobs<>(service, name, type, isWorker);
        service.on(JobFailed.class, (failed, call) -> {
            if (jobs.queue.isNamed(failed.queue)) {
                DeadLetter letter = failed.letter;
                var _ = call.call(new DiscardDeadLetters(
                        jobs.queueName(call), List.of(letter.item().number())));
                handler.onDeadLetter(jobs.queue.decode(letter.item().body()), letter.lastError(), call);
            }
        });
        return jobs;
    }

    /**
     * Adds a job as a part of the current command, whose client pays for its storage. Before the version of the declaration is active,
     * this has no effect.
     *
     * @param job a record of at most 256 KiB
     * @param call the current command or timer
     * @throws RefusedException if the queue is full, or if the client has used three quarters of its storage quota. The quota does not
     *     apply within {@link Invocation#withoutQuota}
     */
    public void add(J job, Invocation call) {
        add(job, Duration.ZERO, call);
    }

    /**
     * Adds a job like {@link #add(Object, Invocation)}, which enters the queue after a delay.
     *
     * @param job a record of at most 256 KiB
     * @param delay in running time, as in {@link Invocation#afterRunningTime}
     * @param call the current command or timer
     */
    public void add(J job, Duration delay, Invocation call) {
        if (queue.isActive()) {
            ByteString body = queue.encode(job, call);
            if (delay.isPositive()) {
                call.call(new EnqueueLater(queueName(call), body, delay));
            } else {
                var _ = call.call(new Enqueue(queueName(call), body));
            }
        }
    }

    /**
     * Refuses a client that may not work on these jobs. Use it as the guard of their answers, which are ordinary commands.
     *
     * @param call the current command
     * @throws RefusedException with {@link MarketStatus#RIGHT_NOT_GRANTED}
     */
    public void requireWorker(Invocation call) {
        queue.requireConsumer(call);
    }

    /**
     * Returns the queue's name in the market, for commands such as {@link MessagingCommands.ConfigureQueue}. The service may send all of
     * them but {@code DeleteQueue} and {@code GrantRight}.
     *
     * @param call the current command or timer
     * @return the names of the service and of the queue, with a colon between them
     */
    public String queueName(Invocation call) {
        return queue.marketName(call);
    }
}
