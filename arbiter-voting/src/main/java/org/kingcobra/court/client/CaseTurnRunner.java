package org.kingcobra.court.client;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.court.CourtCase;
import org.kingcobra.court.CourtCommands;
import org.kingcobra.court.CourtCommands.ListCases;
import org.kingcobra.court.CourtCommands.TurnDue;
import org.kingcobra.court.CourtLimits;
import org.kingcobra.market.internal.Poller;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the turns of one key in the court's cases, one after the other. The court keeps all their state. */
final class CaseTurnRunner {
    private static final int REMEMBERED_TURNS = 16_384;
    private static final Logger LOG = LoggerFactory.getLogger(CaseTurnRunner.class);

    private static final int SKIPS_AFTER_FAILURE = 15;

    private record Turn(long caseNumber, Instant deadline, CourtCase.Phase phase) {}

    private final Client client;
    private final Function<CourtCase, Optional<Command<Done>>> move;
    private final AtomicInteger wakeUps = new AtomicInteger();

    /** How many more times each failed turn is skipped. So a party without money does not send an appeal with each poll. */
    private final Cache<Turn, Integer> skips = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(REMEMBERED_TURNS)
            .build();

    /** @param move the key's command in a case that waits for it; empty to let the turn pass for now */
    CaseTurnRunner(Client client, Function<CourtCase, Optional<Command<Done>>> move) {
        this.client = client;
        this.move = move;
    }

    /** A secret that only this identity can compute, and that it can compute again after a restart. */
    static Digest secret(Identity identity) {
        return Digest.of(identity.sign(Digest.of(ByteString.copyFromUtf8("kingcobra court secret 1"))));
    }

    /** Takes each turn that is due now. It answers with the number of commands that the court has accepted. */
    CompletableFuture<Integer> step() {
        return stepAfter(0);
    }

    private CompletableFuture<Integer> stepAfter(long number) {
        return client.submit(new ListCases(Optional.of(client.id()), number)).thenCompose(answer -> {
            List<CourtCase> due = answer.orThrow();
            CompletableFuture<Integer> taken = CompletableFuture.completedFuture(0);
            for (CourtCase open : due) {
                taken = taken.thenCompose(before -> take(open).thenApply(count -> before + count));
            }
            return due.size() < CourtLimits.LISTED_CASES
                    ? taken
                    : taken.thenCompose(before ->
                            stepAfter(due.get(due.size() - 1).number()).thenApply(count -> before + count));
        });
    }

    @SuppressWarnings("IllegalCatch") // The move calls the user's code, and one case must not block the others.
    private CompletableFuture<Integer> take(CourtCase open) {
        Turn turn = new Turn(open.number(), open.deadline(), open.phase());
        if (skips.asMap().computeIfPresent(turn, (same, left) -> left == 0 ? null : left - 1) != null) {
            return CompletableFuture.completedFuture(0);
        }
        Optional<Command<Done>> command;
        try {
            command = move.apply(open);
        } catch (RuntimeException e) {
            LOG.error(
                    "Case {} waits for this key, whose program has failed. It will try again until {}",
                    open.number(),
                    open.deadline(),
                    e);
            skips.put(turn, SKIPS_AFTER_FAILURE);
            command = Optional.empty();
        }
        return command.map(next -> client.submit(next).thenApply(answer -> {
                    if (!answer.isDone()) {
                        LOG.warn(
                                "The court has refused the step {} in case {}: {} {}",
                                open.phase(),
                                open.number(),
                                answer.status(),
                                answer.explanation());
                        skips.put(turn, SKIPS_AFTER_FAILURE);
                    }
                    return answer.isDone() ? 1 : 0;
                }))
                .orElseGet(() -> CompletableFuture.completedFuture(0));
    }

    /** Takes turns until the subscription is closed. It acts on events, and also polls in case one is lost. */
    Client.Subscription start(Poller poller) {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        Client.Subscription events = client.on(TurnDue.class, CourtCommands.subject(client.id()), due -> {
            var unusedAsThePollRepeatsIt = wakeUp();
        });
        poller.now(stopped, this::wakeUp);
        return () -> {
            events.close();
            stopped.complete(null);
        };
    }

    /** Only one step runs at a time. Wake-ups during a step cause one more. */
    private CompletableFuture<?> wakeUp() {
        return wakeUps.getAndIncrement() == 0 ? drain() : CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<?> drain() {
        int seen = wakeUps.get();
        return CompletableFuture.completedFuture(null)
                .thenCompose(unused -> step())
                .whenComplete((taken, failure) -> {
                    if (failure != null) {
                        wakeUps.set(0);
                    }
                })
                .thenCompose(taken -> wakeUps.addAndGet(-seen) == 0
                        ? CompletableFuture.completedFuture(null)
                        : drain().thenApply(unused -> null));
    }
}
