package org.kingcobra.court.client;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.common.collect.Lists;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.GroupStoppedException;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.court.CourtCase;
import org.kingcobra.court.CourtCommands.Attend;
import org.kingcobra.court.CourtCommands.RevealVote;
import org.kingcobra.court.CourtCommands.SealVote;
import org.kingcobra.court.Panel;
import org.kingcobra.court.Panel.Vote;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The program of an arbiter: it asks a {@link Judge}, seals the vote, and reveals it. It stores nothing, so it can restart
 * at any time. Its salts come from its key, and it finds its own vote again by its seal.
 *
 * <p>It reveals all due votes before each judgment, and then judges the oldest case. Overloaded arbiters therefore work
 * on the same cases, and finish them.
 *
 * <pre>{@code
 * Judge judge = matter -> matter.evidenceText().contains("spoiled") ? Panel.Vote.UPHOLD : Panel.Vote.REJECT;
 * Client.Subscription running = new Arbiter(client, identity, judge).start();
 * }</pre>
 *
 * <p>This class is thread-safe.
 */
@API(status = API.Status.STABLE)
public final class Arbiter {
    private static final int REMEMBERED_VOTES = 1_024;
    private static final Logger LOG = LoggerFactory.getLogger(Arbiter.class);

    private final Client client;

    /** The secret of the current key, and then those of former keys. */
    private final List<Digest> secrets;

    private final Judge judge;
    private final CaseTurnRunner turns;

    /** By salt. A seal that comes too late for one phase may be needed in the next, without a second judgment. */
    private final Cache<Digest, Vote> votes = CacheBuilder.newBuilder()
            .concurrencyLevel(1)
            .maximumSize(REMEMBERED_VOTES)
            .build();

    /**
     * Creates an arbiter that is not running yet.
     *
     * @param client a client whose key is on the roll
     * @param identity the client's own identity
     * @param judge decides each matter
     * @param formerKeys replaced keys, whose sealed votes it reveals. If such a key is lost, it votes again once the case waits
     * @throws IllegalArgumentException if the identity is not the client's
     */
    public Arbiter(Client client, Identity identity, Judge judge, Identity... formerKeys) {
        checkArgument(
                identity.id().equals(client.key()),
                "expected the identity of %s, got that of %s",
                client.key(),
                identity.id());
        this.client = client;
        this.secrets = Lists.asList(identity, formerKeys).stream()
                .map(CaseTurnRunner::secret)
                .toList();
        this.judge = judge;
        turns = new CaseTurnRunner(client, /* isArbiter= */ true, this::move);
    }

    /**
     * Votes in the background until the subscription is closed. It also attends now, and every hour.
     *
     * @return the subscription, whose closing stops the program
     * @throws ClientException if the group does not answer
     */
    public Client.Subscription start() {
        return start(CaseTurnRunner.RETRY_TIMER);
    }

    Client.Subscription start(Executor retryTimer) {
        Client.Subscription voting = turns.start(retryTimer);
        AtomicBoolean isStopped = new AtomicBoolean();
        attendHourly(isStopped);
        return () -> {
            voting.close();
            isStopped.set(true);
        };
    }

    private void attendHourly(AtomicBoolean isStopped) {
        if (isStopped.get()) {
            return;
        }
        var _ = CompletableFuture.completedFuture(new Attend())
                .thenCompose(attend -> client.submit(attend))
                .thenApply(Answer::orThrow)
                .whenComplete((done, failure) -> {
                    Throwable cause = failure == null ? null : failure.getCause();
                    if (cause instanceof GroupClosedException || cause instanceof GroupStoppedException) {
                        return;
                    } else if (cause instanceof RefusedException refusal) {
                        LOG.warn(
                                "The court does not know {} as an arbiter ({}): ask the authority to enroll it",
                                client.id(),
                                refusal.getMessage());
                    } else if (cause != null) {
                        LOG.warn("The arbiter could not attend, and will try again in an hour: {}", cause.toString());
                    }
                    CompletableFuture.delayedExecutor(1, TimeUnit.HOURS).execute(() -> attendHourly(isStopped));
                });
    }

    /**
     * Takes each turn that is due now. It is an alternative to {@link #start} that needs no timer.
     *
     * @return the number of steps that the court has accepted
     */
    public CompletableFuture<Integer> step() {
        return turns.step();
    }

    private Optional<Command<Done>> move(CourtCase open) {
        return switch (open.phase()) {
            case SEAL -> seal(open);
            case REVEAL -> reveal(open);
            case WAITING -> reveal(open).or(() -> seal(open));
            case ANSWER, NONCE, ACCUSED_NONCE, APPEAL -> Optional.empty();
        };
    }

    private static Digest salt(Digest secret, CourtCase open) {
        return Digest.hasher()
                .add(secret)
                .add(open.seed())
                .add(open.openedAt().toEpochMilli())
                .add(open.panels().size() - 1)
                .digest();
    }

    private Optional<Command<Done>> seal(CourtCase open) {
        Digest salt = salt(secrets.getFirst(), open);
        Vote vote = Optional.ofNullable(votes.getIfPresent(salt)).orElseGet(() -> judge.judge(open.matter()));
        votes.put(salt, vote);
        return Optional.of(new SealVote(open.number(), open.panels().size() - 1, Panel.seal(client.id(), vote, salt)));
    }

    private Optional<Command<Done>> reveal(CourtCase open) {
        Optional<Digest> seal = open.panel().ballot(client.id()).orElseThrow().seal();
        return secrets.stream()
                .map(secret -> salt(secret, open))
                .<Command<Done>>flatMap(salt -> Stream.of(Vote.values())
                        .filter(vote -> seal.equals(Optional.of(Panel.seal(client.id(), vote, salt))))
                        .map(vote -> new RevealVote(open.number(), vote, salt)))
                .findFirst();
    }
}
