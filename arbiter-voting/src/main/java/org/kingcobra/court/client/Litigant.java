package org.kingcobra.court.client;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apiguardian.api.API;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.court.CourtCase;
import org.kingcobra.court.CourtCommands;
import org.kingcobra.court.CourtCommands.Appeal;
import org.kingcobra.court.CourtCommands.Concede;
import org.kingcobra.court.CourtCommands.Contest;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.CourtCommands.LookUpCase;
import org.kingcobra.court.CourtCommands.LookUpVerdict;
import org.kingcobra.court.CourtCommands.RevealNonce;
import org.kingcobra.court.CourtStatus;
import org.kingcobra.court.Matter;
import org.kingcobra.court.Verdict;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.TypeId;

/**
 * The program of a claimant or an accused in disputes. By default it contests each dispute, and appeals each case that it loses.
 * It stores nothing, so it can restart at any time. {@code TypedMarket.serve} runs one for its seller.
 * A litigant that decides each step by hand calls {@link #contest} and {@link #proceed}, and sends {@link Concede} or
 * {@link Appeal} itself. This program never offers or accepts a split.
 * A portal's user, from {@link Client#as}, has no connection that could wake this program. The methods that run in the background then
 * fail with {@link UnsupportedOperationException}, so call {@link #step} instead, for example whenever the user opens a page.
 * If the key is replaced between a commitment and its nonce, that step times out, and all arbiters vote.
 *
 * <pre>{@code
 * public Verdict defend(long caseNumber) {
 *     return new Litigant(client, identity).untilVerdict(caseNumber).join().orThrow();
 * }
 * }</pre>
 *
 * <p>This class is thread-safe.
 */
@API(status = API.Status.STABLE)
public final class Litigant {
    private final Client client;
    private final Digest secret;
    private final Policy policy;
    private final CaseTurnRunner turns;

    /** The choices of a litigant. Each gets the case at that step. */
    public interface Policy {
        /** Never concedes, and always appeals. */
        Policy DEFAULT = new Policy() {};

        /**
         * Whether the accused gives in without a panel. A seller loses the warranty as it would before one.
         *
         * @param open the case that waits for an answer
         * @return {@code true} to concede, or {@code false} to contest
         */
        default boolean concedes(CourtCase open) {
            return false;
        }

        /**
         * Whether a loser pays for a larger panel. A seller is also asked before the first, in case it is down afterwards.
         *
         * @param open the case
         * @return {@code true} to appeal, or {@code false} to accept the verdict
         */
        default boolean appeals(CourtCase open) {
            return true;
        }
    }

    /**
     * Creates a litigant with {@link Policy#DEFAULT}.
     *
     * @param client the litigant's client
     * @param identity the client's own identity, from which the nonces are derived
     * @throws IllegalArgumentException if the identity is not the client's
     */
    public Litigant(Client client, Identity identity) {
        this(client, identity, Policy.DEFAULT);
    }

    /**
     * As {@link #Litigant(Client, Identity)}, with another policy.
     *
     * @param client the litigant's client
     * @param identity the client's own identity, from which the nonces are derived
     * @param policy decides whether to concede and to appeal
     * @throws IllegalArgumentException if the identity is not the client's
     */
    public Litigant(Client client, Identity identity, Policy policy) {
        this(client, CaseTurnRunner.secret(identity), policy, matter -> true);
        checkArgument(
                identity.id().equals(client.key()),
                "expected the identity of %s, got that of %s",
                client.key(),
                identity.id());
    }

    private Litigant(Client client, Digest secret, Policy policy, Predicate<Matter> isOwn) {
        this.client = client;
        this.secret = secret;
        this.policy = policy;
        turns = new CaseTurnRunner(
                client, /* isArbiter= */ false, open -> isOwn.test(open.matter()) ? move(open) : Optional.empty());
    }

    /**
     * Defends the client as a seller of one type, until the subscription is closed. Its nonces last as long as this
     * process, so after a restart all arbiters may vote in place of a random panel.
     *
     * @param client the seller's client
     * @param type the type that it sells
     * @param policy decides whether to concede and to appeal
     * @param retryTimer runs each repeated attempt after a delay
     * @return the subscription, whose closing stops the program
     */
    @API(status = API.Status.INTERNAL)
    public static Client.Subscription defend(Client client, TypeId type, Policy policy, Executor retryTimer) {
        Predicate<Matter> isOwn =
                matter -> matter.accused().equals(client.id()) && matter.type().equals(Optional.of(type));
        return new Litigant(client, new Digest(Identities.nonce()), policy, isOwn).turns.start(retryTimer);
    }

    /**
     * Takes the client's turns in the background, until the subscription is closed.
     *
     * @return the subscription, whose closing stops the program
     */
    public Client.Subscription start() {
        return turns.start(CaseTurnRunner.RETRY_TIMER);
    }

    /**
     * Takes each turn that is due now. It is an alternative to {@link #start} that needs no timer.
     *
     * @return the number of steps that the court has accepted
     */
    public CompletableFuture<Integer> step() {
        return turns.step();
    }

    /**
     * Opens a case, pays the fee, and answers with the case's number. A litigant of this identity must then run, or all
     * arbiters vote. It claims poor goods after a reply, and denial after an expiry.
     *
     * @param request the request whose dispute window is open
     * @return the number of the case, or a refusal
     */
    public CompletableFuture<Answer<Long>> dispute(RequestId request) {
        return client.submit(new Dispute(request, CourtCase.commitment(buyerNonce(request))));
    }

    /**
     * Contests a dispute as its accused. With more than five arbiters, the litigants then {@link #proceed} to a random panel.
     *
     * @param caseNumber the number of the case
     * @return the answer, or a refusal with a {@code CourtStatus}
     */
    public CompletableFuture<Answer<Done>> contest(long caseNumber) {
        return withCase(caseNumber, open -> client.submit(contestCommand(open)));
    }

    /**
     * Sends this litigant's nonce for the random panel, when the case waits for it. The claimant's turn comes first. It refuses
     * with {@code WRONG_PHASE} or {@code NOT_YOUR_TURN} at other times.
     *
     * @param caseNumber the number of the case
     * @return the answer, or a refusal with a {@code CourtStatus}
     */
    public CompletableFuture<Answer<Done>> proceed(long caseNumber) {
        // Replicas can read a refused command too, so a nonce that is sent too early would let the other litigant
        // choose
        // the panel.
        return withCase(caseNumber, open -> {
            if (open.phase() != CourtCase.Phase.NONCE && open.phase() != CourtCase.Phase.ACCUSED_NONCE) {
                return refusal(
                        CourtStatus.WRONG_PHASE, "the case is in the phase " + open.phase() + ", which needs no nonce");
            }
            return open.awaited().contains(client.id())
                    ? client.submit(nonceCommand(open))
                    : refusal(
                            CourtStatus.NOT_YOUR_TURN,
                            "the case waits for the nonce of " + open.awaited().getFirst());
        });
    }

    private CompletableFuture<Answer<Done>> withCase(
            long caseNumber, Function<CourtCase, CompletableFuture<Answer<Done>>> step) {
        return client.submit(new LookUpCase(caseNumber))
                .thenCompose(found -> found.value()
                        .map(step)
                        .orElseGet(() -> CompletableFuture.completedFuture(
                                Answer.refused(found.status(), found.explanation()))));
    }

    /**
     * The command that {@link #contest} sends.
     *
     * @param open the case that waits for an answer
     * @return a contest that commits to the nonce of this identity
     */
    public Contest contestCommand(CourtCase open) {
        return new Contest(
                open.number(), CourtCase.commitment(nonce(open)), open.request().isPresent() && policy.appeals(open));
    }

    /**
     * As {@link #dispute}, and takes the client's turns until the case has a verdict. A case without a majority has no time limit.
     *
     * @param request the request whose dispute window is open
     * @return the verdict, or the refusal of the dispute
     */
    public CompletableFuture<Answer<Verdict>> disputeUntilVerdict(RequestId request) {
        return dispute(request)
                .thenCompose(opened -> opened.value()
                        .map(this::untilVerdict)
                        .orElseGet(() -> CompletableFuture.completedFuture(
                                Answer.refused(opened.status(), opened.explanation()))));
    }

    /**
     * Takes the client's turns until a case has a verdict. It refuses if the case is neither open nor decided.
     *
     * @param caseNumber the number of the case
     * @return the final verdict
     */
    public CompletableFuture<Answer<Verdict>> untilVerdict(long caseNumber) {
        return client.submit(new LookUpCase(caseNumber))
                .thenCompose(found -> found.value()
                        .map(this::awaitVerdict)
                        .orElseGet(() -> client.submit(new LookUpVerdict(caseNumber))));
    }

    private CompletableFuture<Answer<Verdict>> awaitVerdict(CourtCase open) {
        CompletableFuture<Answer<Verdict>> end = new CompletableFuture<>();
        Client.Subscription verdicts = client.on(Verdict.class, CourtCommands.subject(open.matter()), verdict -> {
            if (verdict.number() == open.number()) {
                end.complete(Answer.done(verdict));
            }
        });
        verdicts.onFailure(end::completeExceptionally);
        // The case may have ended before the subscription began.
        return CompletableFuture.completedFuture(new LookUpVerdict(open.number()))
                .thenCompose(query -> client.submit(query))
                .thenCompose(found -> {
                    if (found.isDone()) {
                        return CompletableFuture.completedFuture(found);
                    }
                    Client.Subscription running = start();
                    return end.whenComplete((verdict, failure) -> running.close());
                })
                .whenComplete((verdict, failure) -> verdicts.close());
    }

    private static CompletableFuture<Answer<Done>> refusal(CourtStatus status, String explanation) {
        return CompletableFuture.completedFuture(Answer.refused(Statuses.of(status), explanation));
    }

    private RevealNonce nonceCommand(CourtCase open) {
        boolean isBuyerCommitted = open.phase() == CourtCase.Phase.NONCE && open.awaitsCommittedNonce();
        return new RevealNonce(
                open.number(), isBuyerCommitted ? buyerNonce(open.request().orElseThrow()) : nonce(open));
    }

    /** The time tells apart the cases of different groups, so a nonce that one of them has seen is never used again. */
    private Digest nonce(CourtCase open) {
        return Digest.hasher()
                .add(secret)
                .add(open.number())
                .add(open.openedAt().toEpochMilli())
                .digest();
    }

    private Digest buyerNonce(RequestId request) {
        return Digest.hasher()
                .add(secret)
                .add(RecordCodec.of(RequestId.class).encode(request))
                .digest();
    }

    private Optional<Command<Done>> move(CourtCase open) {
        long number = open.number();
        return switch (open.phase()) {
            case ANSWER -> Optional.of(policy.concedes(open) ? new Concede(number) : contestCommand(open));
            case NONCE, ACCUSED_NONCE -> Optional.of(nonceCommand(open));
            case APPEAL -> Optional.of(policy.appeals(open) ? new Appeal(number) : new Concede(number));
            case SEAL, REVEAL, WAITING -> Optional.empty();
        };
    }
}
