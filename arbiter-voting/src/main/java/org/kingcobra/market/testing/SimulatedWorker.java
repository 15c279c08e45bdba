package org.kingcobra.market.testing;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.testing.NamedClients;
import org.kingcobra.bft.testing.SimulatedParticipants;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.market.MarketLimits;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.MessagingCommands.AnswerQueueItem;
import org.kingcobra.market.MessagingCommands.ClaimItems;
import org.kingcobra.market.MessagingCommands.JoinAsConsumer;
import org.kingcobra.market.MessagingCommands.LeasedQueueItem;
import org.kingcobra.market.MessagingCommands.ListLeasedItems;
import org.kingcobra.market.MessagingCommands.LookUpQueue;
import org.kingcobra.market.MessagingCommands.RetryItems;
import org.kingcobra.market.MessagingCommands.Right;
import org.kingcobra.market.typed.Worker;

/**
 * The market with a simulated worker for a service's {@link org.kingcobra.market.Jobs}, for {@code @SimTest} and jqwik.
 *
 * <pre>{@code
 * record PriceJob(long id) {}
 * record AnswerQuote(long id, long price) implements Command<Answer.Done> {}
 *
 * SimulatedWorker.of("freight:quotes", PriceJob.class, ServiceSim.client(0).id(), job -> new AnswerQuote(job.id(), 70));
 * }</pre>
 *
 * <p>The worker claims jobs in one turn, and answers them in a later one. In one turn of four, it fails a job until that is a dead letter.
 *
 * <p>This class is immutable and thread-safe.
 *
 * @param <J> the type of the jobs
 */
@API(status = API.Status.STABLE)
public final class SimulatedWorker<J> implements SimulatedParticipants {
    private static final int JOBS_PER_TURN = 4;
    private static final int ONE_IN_FAILURES = 4;
    private static final Duration LEASE = Duration.ofMinutes(10);

    private final String queue;
    private final Class<J> type;
    private final RecordCodec<J> codec;
    private final ClientId worker;
    private final Function<? super J, Command<?>> answers;

    private SimulatedWorker(String queue, Class<J> type, ClientId worker, Function<? super J, Command<?>> answers) {
        this.queue = new LookUpQueue(queue).queue();
        this.type = type;
        this.codec = RecordCodec.of(type);
        this.worker = worker;
        this.answers = answers;
    }

    /**
     * Creates a worker.
     *
     * @param <J> the type of the jobs
     * @param queue the names of the service and of its queue, with a colon between them
     * @param type the class of the jobs
     * @param worker a simulated client that the service admits as a worker
     * @param answers returns the answer to a job, which must depend on nothing else
     * @return the worker
     * @throws IllegalArgumentException if the queue's name is malformed
     */
    public static <J> SimulatedWorker<J> of(
            String queue, Class<J> type, ClientId worker, Function<? super J, Command<?>> answers) {
        return new SimulatedWorker<>(queue, type, worker, answers);
    }

    @Override
    public List<Mount> mounts() {
        return List.of(
                Ledger.mount(LedgerConfiguration.defaults(ClientId.AUTHORITY, 1).withGrant(MarketService.TAG)),
                MarketService.mount(ClientId.AUTHORITY));
    }

    @Override
    public Optional<Instant> act(Turn turn) {
        boolean isFailing = turn.below(ONE_IN_FAILURES) == 0;
        List<LeasedQueueItem> held =
                turn.ask(new ListLeasedItems(queue, 0)).value().orElse(List.of());
        for (LeasedQueueItem each : held) {
            if (isFailing && each.equals(held.getFirst())) {
                failForGood(each.item().number(), turn);
            } else {
                Command<?> answer = answers.apply(codec.readBack(each.item().body()));
                turn.send(worker, AnswerQueueItem.of(queue, each.item().number(), each.token(), answer));
            }
        }
        if (turn.ask(new LookUpQueue(queue))
                .value()
                .filter(backlog -> backlog.ready() > 0)
                .isEmpty()) {
            return Optional.empty();
        }
        turn.send(worker, new JoinAsConsumer(codec.name(), Right.CLAIM, codec.hashes()));
        turn.send(worker, new ClaimItems(queue, JOBS_PER_TURN, LEASE));
        return Optional.of(turn.now());
    }

    /** In real time, a {@link Worker} answers every job. */
    @Override
    public Client.Subscription start(NamedClients clients) {
        String name = clients.names().stream()
                .filter(each -> clients.identity(each).id().equals(worker))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the worker of " + queue
                        + " is no client of the consortium: pass an id from ConsortiumSetup.id"));
        return Worker.start(clients.client(name), type, answers::apply)::close;
    }

    private void failForGood(long number, Turn turn) {
        for (int delivery = 1; delivery <= MarketLimits.DEFAULT_DELIVERIES; delivery++) {
            if (delivery > 1) {
                turn.send(worker, new ClaimItems(queue, 1, LEASE));
            }
            turn.send(
                    worker,
                    new RetryItems(
                            queue,
                            List.of(number),
                            Duration.ZERO,
                            List.of(),
                            "a simulated failure",
                            /* isUncounted= */ false));
        }
    }
}
