package org.kingcobra.court.testing;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.testing.NamedClients;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.testing.SimulatedParticipants;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtCase;
import org.kingcobra.court.CourtCommands;
import org.kingcobra.court.CourtRules;
import org.kingcobra.court.Matter;
import org.kingcobra.court.Panel;
import org.kingcobra.court.Panel.Vote;
import org.kingcobra.court.client.Arbiter;
import org.kingcobra.court.client.Judge;

/**
 * A court with simulated arbiters, for {@code @SimTest} and jqwik. The test must also mount the ledger.
 *
 * <pre>{@code
 * sim.service(Tickets::new)
 *         .with(Ledger.mount(LedgerConfiguration.defaults(ServiceSim.operator().id(), 1_000_000)))
 *         .with(SimulatedArbiters.of(7).withFaulty(2));
 * }</pre>
 *
 * <p>The arbiters seal and reveal their votes. Sometimes all are absent, so that a case waits. This class also plays the
 * claimant and the accused: at random they contest, appeal, stay silent, concede, withdraw or agree on a split. The
 * authority decides some cases. A test therefore reaches every way in which a service's dispute can end.
 *
 * <p>Time alone ends no case. So at the end of a run, one litigant gives in wherever a case is still open.
 *
 * <p>This class is immutable and thread-safe.
 */
@API(status = API.Status.STABLE)
public final class SimulatedArbiters implements SimulatedParticipants {
    /** A simulated group has a limited number of clients. */
    private static final int COUNT_MAX = 64;

    private static final ClientId OPERATOR = ServiceHarness.identity("operator").id();

    /** Nobody tries to guess a vote or a nonce here. */
    private static final Digest SECRET = Digest.of(ByteString.copyFromUtf8("simulated secret"));

    private static final List<Vote> HONEST_VOTES =
            List.of(Vote.UPHOLD, Vote.REJECT, Vote.UPHOLD, Vote.REJECT, Vote.ABSTAIN);

    /** A turn advances this many cases, so that its cost does not grow in a long run. */
    private static final int CASES_PER_TURN = 3;

    private static final int ONE_IN_ABSENCES = 6;

    /** The claimant's shares in a split, in percent. */
    private static final List<Integer> SHARES = List.of(1, 33, 50, 70, 99);

    /** The ways to end a case without the arbiters. */
    private enum Exit {
        CLAIMANT_WITHDRAWS,
        ACCUSED_CONCEDES,
        ACCUSED_OFFERS_SPLIT,
        AUTHORITY_SPLITS,
        AUTHORITY_DECIDES
    }

    private enum Fault {
        VOTES_AGAINST,
        NEVER_VOTES,
        NEVER_REVEALS
    }

    private enum Defense {
        CONTESTS_BEFORE_ALL,
        CONTESTS_BEFORE_A_PANEL,
        STAYS_SILENT
    }

    /** The choices of one turn. They apply to all cases, so that a turn keeps its meaning when a failure is shrunk. */
    private record Choices(
            Optional<Exit> exit,
            int share,
            boolean areAbsent,
            Vote honestVote,
            Fault fault,
            Defense defense,
            boolean appeals,
            boolean continues) {
        Choices(Turn turn) {
            this(
                    turn.below(2) == 0 ? Optional.of(pick(turn, List.of(Exit.values()))) : Optional.empty(),
                    pick(turn, SHARES),
                    turn.below(ONE_IN_ABSENCES) == 0,
                    pick(turn, HONEST_VOTES),
                    pick(turn, List.of(Fault.values())),
                    pick(turn, List.of(Defense.values())),
                    turn.below(2) == 0,
                    turn.below(3) > 0);
        }

        private static <T> T pick(Turn turn, List<T> from) {
            return from.get(turn.below(from.size()));
        }
    }

    private final CourtRules rules;
    private final int faulty;
    private final Optional<Judge> judge;

    private SimulatedArbiters(CourtRules rules, int faulty, Optional<Judge> judge) {
        this.rules = rules;
        this.faulty = faulty;
        this.judge = judge;
    }

    /**
     * Creates honest arbiters, which agree on a random vote. The court has the default rules, and the test's operator is
     * its authority.
     *
     * @param count 1 to 64. Only a court of more than five arbiters draws random panels and hears appeals
     * @return the arbiters {@code arbiter 0}, {@code arbiter 1} and so on
     * @throws IllegalArgumentException if the count is out of range
     */
    public static SimulatedArbiters of(int count) {
        checkArgument(count >= 1 && count <= COUNT_MAX, "expected 1 to %s arbiters, got %s", COUNT_MAX, count);
        List<ClientId> keys = namesOf(count).stream()
                .map(name -> ServiceHarness.identity(name).id())
                .toList();
        return new SimulatedArbiters(CourtRules.defaults(OPERATOR, keys), 0, Optional.empty());
    }

    private static List<String> namesOf(int count) {
        return IntStream.range(0, count).mapToObj(number -> "arbiter " + number).toList();
    }

    /**
     * Makes some arbiters faulty. They collude, and either vote against the honest ones, never vote, or never reveal
     * their votes.
     *
     * @param count how many of the last {@link #keys} are faulty
     * @return a changed copy
     * @throws IllegalArgumentException if the count is negative, or exceeds the number of arbiters
     */
    public SimulatedArbiters withFaulty(int count) {
        checkArgument(
                count >= 0 && count <= keys().size(), "expected 0 to %s faulty arbiters, got %s", keys().size(), count);
        return new SimulatedArbiters(rules, count, judge);
    }

    /**
     * Lets the honest arbiters decide by a rule instead of at random.
     *
     * @param honest a deterministic function of the case
     * @return a changed copy
     */
    public SimulatedArbiters withJudge(Judge honest) {
        return new SimulatedArbiters(rules, faulty, Optional.of(honest));
    }

    /**
     * Changes the rules of the court, such as its fees or its response time.
     *
     * @param change receives the current rules, and must keep their arbiters
     * @return a changed copy
     * @throws IllegalArgumentException if the new rules have other arbiters
     */
    public SimulatedArbiters withRules(UnaryOperator<CourtRules> change) {
        CourtRules changed = change.apply(rules);
        checkArgument(changed.arbiters().equals(keys()), "expected rules that keep the simulated arbiters");
        return new SimulatedArbiters(changed, faulty, judge);
    }

    /**
     * Returns the arbiters. A test that mounts a court of its own must enroll these.
     *
     * @return their public keys, which are the same in every run
     */
    public List<ClientId> keys() {
        return rules.arbiters();
    }

    @Override
    public List<Mount> mounts() {
        return List.of(Court.mount(rules));
    }

    @Override
    public List<String> keyNames() {
        return namesOf(keys().size());
    }

    @Override
    public Optional<Instant> act(Turn turn) {
        Choices choices = new Choices(turn);
        List<CourtCase> cases = openCases(turn).stream().limit(CASES_PER_TURN).toList();
        if (cases.stream().anyMatch(open -> !open.offers().isEmpty()) && choices.continues()) {
            cases.forEach(open -> acceptOffer(turn, open));
            return Optional.empty();
        } else if (choices.exit().isPresent() && !cases.isEmpty()) {
            cases.forEach(open -> end(turn, open, choices.exit().get(), choices.share()));
            return Optional.of(turn.now().plusSeconds(1));
        }
        boolean hasMoved = false;
        for (CourtCase open : cases) {
            for (ClientId key : open.awaited()) {
                Optional<Command<?>> move =
                        choices.areAbsent() && keys().contains(key) ? Optional.empty() : move(open, key, choices);
                move.ifPresent(command -> turn.send(key, command));
                hasMoved |= move.isPresent();
            }
        }
        if (hasMoved) {
            return choices.continues() ? Optional.of(turn.now()) : Optional.empty();
        }
        return cases.stream().map(CourtCase::deadline).min(Comparator.naturalOrder());
    }

    /** Both litigants try, because the court may refuse a withdrawal, and the simulator may lack a key. */
    @Override
    public void finish(Turn turn) {
        for (CourtCase open : openCases(turn)) {
            turn.send(open.matter().claimant(), new CourtCommands.Concede(open.number()));
            turn.send(open.matter().accused(), new CourtCommands.Concede(open.number()));
        }
    }

    /** In real time, the honest arbiters follow the judge, or else uphold every claim. The faulty ones vote against them. */
    @Override
    public Client.Subscription start(NamedClients clients) {
        Judge honest = judge.orElse(_ -> Vote.UPHOLD);
        Judge opposed = matter -> honest.judge(matter) == Vote.UPHOLD ? Vote.REJECT : Vote.UPHOLD;
        List<Client.Subscription> running = new ArrayList<>();
        for (String name : keyNames()) {
            Judge own = running.size() < keys().size() - faulty ? honest : opposed;
            running.add(new Arbiter(clients.client(name), clients.identity(name), own).start());
        }
        return () -> running.forEach(Client.Subscription::close);
    }

    private static List<CourtCase> openCases(Turn turn) {
        return turn.ask(new CourtCommands.ListCases(Optional.empty(), 0)).orThrow();
    }

    private static void end(Turn turn, CourtCase open, Exit exit, int share) {
        long number = open.number();
        Matter matter = open.matter();
        switch (exit) {
            case CLAIMANT_WITHDRAWS -> turn.send(matter.claimant(), new CourtCommands.Concede(number));
            case ACCUSED_CONCEDES -> turn.send(matter.accused(), new CourtCommands.Concede(number));
            case ACCUSED_OFFERS_SPLIT ->
                turn.send(matter.accused(), new CourtCommands.OfferSplit(number, share, open.revealedVotes()));
            case AUTHORITY_SPLITS -> decide(turn, number, share);
            case AUTHORITY_DECIDES -> decide(turn, number, share > 50 ? 100 : 0);
        }
    }

    private static void acceptOffer(Turn turn, CourtCase open) {
        for (CourtCase.SplitOffer offer : open.offers()) {
            turn.send(
                    open.matter().claimant(),
                    new CourtCommands.AcceptSplit(open.number(), offer.claimantPercent(), open.revealedVotes()));
        }
    }

    /** If the authority is no single key, the simulated parties approve the operator's command. */
    private static void decide(Turn turn, long number, int share) {
        turn.send(OPERATOR, new CourtCommands.DecideCase(number, share, "simulated"));
    }

    private Optional<Command<?>> move(CourtCase open, ClientId key, Choices choices) {
        long number = open.number();
        boolean isFaulty = keys().indexOf(key) >= keys().size() - faulty;
        return switch (open.hasSealed(key) ? CourtCase.Phase.REVEAL : open.phase()) {
            case ANSWER -> answer(number, choices);
            case NONCE, ACCUSED_NONCE -> Optional.of(new CourtCommands.RevealNonce(number, SECRET));
            case SEAL, WAITING ->
                isFaulty && choices.fault() == Fault.NEVER_VOTES
                        ? Optional.empty()
                        : Optional.of(seal(open, key, isFaulty, choices));
            case REVEAL -> isFaulty && choices.fault() == Fault.NEVER_REVEALS ? Optional.empty() : reveal(open, key);
            case APPEAL ->
                Optional.of(choices.appeals() ? new CourtCommands.Appeal(number) : new CourtCommands.Concede(number));
        };
    }

    private static Optional<Command<?>> answer(long number, Choices choices) {
        return switch (choices.defense()) {
            case CONTESTS_BEFORE_ALL -> Optional.of(new CourtCommands.Contest(number));
            case CONTESTS_BEFORE_A_PANEL ->
                Optional.of(new CourtCommands.Contest(number, CourtCase.commitment(SECRET), choices.appeals()));
            case STAYS_SILENT -> Optional.empty();
        };
    }

    private Command<?> seal(CourtCase open, ClientId arbiter, boolean isFaulty, Choices choices) {
        Vote honest = judge.map(rule -> rule.judge(open.matter())).orElse(choices.honestVote());
        Vote opposite = honest == Vote.UPHOLD ? Vote.REJECT : Vote.UPHOLD;
        return new CourtCommands.SealVote(
                open.number(), open.panels().size() - 1, Panel.seal(arbiter, isFaulty ? opposite : honest, SECRET));
    }

    private static Optional<Command<?>> reveal(CourtCase open, ClientId arbiter) {
        Optional<Digest> seal = open.panel().ballot(arbiter).flatMap(Panel.Ballot::seal);
        return Stream.of(Vote.values())
                .filter(vote -> seal.equals(Optional.of(Panel.seal(arbiter, vote, SECRET))))
                .findFirst()
                .map(vote -> new CourtCommands.RevealVote(open.number(), vote, SECRET));
    }
}
