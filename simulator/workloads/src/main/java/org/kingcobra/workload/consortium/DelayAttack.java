package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.BOUNDED_RESOURCES;
import static org.kingcobra.sim.check.InvariantId.NO_FALSE_ACCUSATION;
import static org.kingcobra.sim.check.InvariantId.NO_GAIN_BY_DELAY;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ListMultimap;
import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.ClientRequests.RevokeClient;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtCommands.AcceptSplit;
import org.kingcobra.court.CourtCommands.Contest;
import org.kingcobra.court.CourtCommands.DecideCase;
import org.kingcobra.court.CourtCommands.Dispute;
import org.kingcobra.court.CourtCommands.Enroll;
import org.kingcobra.court.CourtCommands.Join;
import org.kingcobra.court.CourtCommands.OfferSplit;
import org.kingcobra.court.CourtRules;
import org.kingcobra.court.Panel;
import org.kingcobra.court.Panel.Vote;
import org.kingcobra.court.Verdict;
import org.kingcobra.court.client.Judge;
import org.kingcobra.court.client.Litigant;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelRules.CloseRule;
import org.kingcobra.fusion.service.ChannelRules.Sensor;
import org.kingcobra.fusion.service.ClosedRound;
import org.kingcobra.fusion.service.FusionRequests.CreateChannel;
import org.kingcobra.fusion.service.FusionRequests.SubmitValues;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.fusion.service.FusionStatus;
import org.kingcobra.fusion.service.SensorValue;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.market.MarketCommands.Buy;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.MarketCommands.Deliver;
import org.kingcobra.market.MarketCommands.RegisterOffer;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.RequestId;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.TypeTerms;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.DisputingService;
import org.kingcobra.workload.market.DisputingService.ClaimSettled;
import org.kingcobra.workload.market.DisputingService.Complain;
import org.kingcobra.workload.market.StatedError;

/**
 * Checks {@code no-gain-by-delay}: an honest participant that acts within its running time gets what the rules promise.
 *
 * <p>Honest keys buy, sell, claim and measure, often in the last second that they have. A hostile party stages disputes,
 * floods timers, and stops the group just when one of them must act. Its litigants sign up at any party, and it has up to
 * a quarter of the arbiters. The other arbiters judge correctly, but they are slow and take breaks. Some never come, but
 * together with the corrupt ones they are a minority.
 *
 * <p>This class predicts no state. It lists the promises, and counts running time itself: one second for each {@link #tick},
 * and nothing for an outage.
 */
final class DelayAttack {
    private static final String HONEST = "acme";
    private static final String NEUTRAL = "cedar";
    private static final TypeId TYPE = new TypeId(1);
    private static final String GOOD = "good";
    private static final String JUNK = "junk";
    private static final long PRICE = 1_000;
    private static final long FUNDS = 10_000;

    /** The time to deliver, to dispute, to take a step in court, and to submit a reading. */
    private static final int PERIOD_SECONDS = 12;

    private static final Duration PERIOD = Duration.ofSeconds(PERIOD_SECONDS);
    private static final long PERIOD_MICROS = TimeUnit.SECONDS.toMicros(PERIOD_SECONDS);
    private static final CloseRule ROUNDS = new CloseRule(Duration.ofSeconds(1), PERIOD);
    private static final ImmutableList<String> SENSORS = ImmutableList.of("left", "right", "hostile");

    /** How late due work may be, at one clock reading a second. A flood lasts far longer. */
    private static final int LATE_SECONDS_MAX = 3;

    private static final int JUDGE_SECONDS_MAX = 5;
    private static final int STAGED_AT_ONCE = 10;
    private static final int CHORES_AT_ONCE = 60;
    private static final long CHORE_STEPS = 1_050_000;
    private static final int CHORES_PER_READING = 2;

    /** The steps of two panels, and some new draws, in periods. */
    private static final int CASE_PERIODS_MAX = 24;

    private static final ImmutableList<Duration> OUTAGES =
            ImmutableList.of(Duration.ofSeconds(11), Duration.ofHours(1), Duration.ofDays(400));

    record Watch() implements Command<Done> {}

    record WasHeard(long round) implements Query<Boolean> {}

    /** @param queues over how many owners' queues it spreads its timers */
    record Flood(int queues) implements Command<Done> {}

    record CountChores() implements Query<Long> {}

    /**
     * @param dueSecond empty if it needs a verdict, which must come once the arbiters have caught up
     * @param litigants the programs that run until it is kept
     */
    private record Promise(String text, OptionalLong dueSecond, List<Litigant> litigants, BooleanSupplier isKept) {}

    private final SingleExecutorGroup group;
    private final RandomStream random;
    private final Identity bank = ServiceHarness.identity(NEUTRAL);
    private final Identity gateway = ServiceHarness.identity(HONEST);
    private final Identity opponent = ServiceHarness.identity(CommerceWorkload.HOSTILE);
    private final List<SlowArbiter> arbiters = new ArrayList<>();
    private final List<Identity> corruptArbiters = new ArrayList<>();
    private final Set<ClientId> servedArbiters = new TreeSet<>();
    private final List<Promise> promises = new ArrayList<>();
    private final ListMultimap<Long, Runnable> plansBySecond = ArrayListMultimap.create();
    private final Set<Long> upheldClaims = new TreeSet<>();
    private int enrolled;
    private long second;
    private long cases;

    DelayAttack(SingleExecutorGroup group, RandomStream random) {
        this.group = group;
        this.random = random;
    }

    static List<Mount> mounts() {
        ClientId bank = ServiceHarness.identity(NEUTRAL).id();
        return List.of(
                Ledger.mount(
                        LedgerConfiguration.defaults(bank, 1_000_000_000_000L).withGrant(MarketService.TAG)),
                FusionService.MOUNT,
                MarketService.mount(bank),
                Court.mount(CourtRules.defaults(bank, List.of()).withResponseTime(PERIOD)),
                DisputingService.MOUNT,
                Services.mount("plant", Plant::new),
                Services.mount("chores", Chores::new));
    }

    void run(int seconds) {
        open();
        while (second < seconds) {
            if (random.below(4) == 0) {
                measure();
            }
            switch (random.below(100)) {
                case 0, 1, 2 -> buyJunk();
                case 3, 4, 5 -> sell();
                case 6, 7 -> claim();
                case 8 -> stageDisputes();
                case 9, 10 -> group.client(opponent).call(new Flood(1 + (int) (second % 2)));
                case 11, 12, 13, 14 -> maybeStopGroup();
                case 15, 16 -> random.pick(arbiters).leaveFor(random.below(4 * PERIOD_SECONDS));
                case 17 -> arbiters.forEach(arbiter -> arbiter.leaveFor(3 * PERIOD_SECONDS));
                case 18 -> split();
                default -> {}
            }
            tick(Long.MAX_VALUE);
        }
        while (!promises.isEmpty() || !plansBySecond.isEmpty()) {
            tick(seconds + 2 * cases * JUDGE_SECONDS_MAX + CASE_PERIODS_MAX * PERIOD_SECONDS);
        }
        for (ServiceHarness.TopicEvent event : group.takeEvents()) {
            if (CommerceOracle.decode(event.topic(), event.payload()).orElse(event) instanceof Verdict verdict
                    && verdict.ground() instanceof Verdict.Decision decision) {
                decision.panels().forEach(panel -> checkDraw(decision, panel));
            }
        }
    }

    /** Only the litigants are excluded from a panel, and its error holds for the corrupt share of the whole roll. */
    private void checkDraw(Verdict.Decision decision, Panel panel) {
        Set<ClientId> eligible = new TreeSet<>(servedArbiters);
        eligible.remove(decision.matter().claimant());
        eligible.remove(decision.matter().accused());
        InvariantViolationException.unless(
                panel.rollSize() == Math.max(eligible.size(), panel.seats())
                        && panel.ballots().size() == Math.min(eligible.size(), panel.seats())
                        && panel.ballots().stream().allMatch(ballot -> eligible.contains(ballot.arbiter())),
                NO_FALSE_ACCUSATION,
                "%s arbiters are eligible, but a panel has %s of %s",
                eligible.size(),
                panel.ballots().size(),
                panel.rollSize());
        Optional<String> fault = StatedError.fault(panel, decision.assumptions(), enrolled);
        InvariantViolationException.unless(fault.isEmpty(), NO_FALSE_ACCUSATION, "%s", fault.orElse(""));
    }

    private void open() {
        group.advanceByClock(Duration.ofDays(1));
        enrollArbiters();
        demand(bank, new MintAmount(FUNDS, opponent.id()));
        demand(
                bank,
                new DefineType(
                        TYPE, "report", Optional.empty(), TypeTerms.NONE.withDisputeWindowMicros(PERIOD_MICROS)));
        demand(gateway, new Watch());
        group.client(bank).on(ClaimSettled.class, settled -> {
            if (settled.outcome().isForClaimant()) {
                upheldClaims.add(settled.caseNumber());
            }
        });
    }

    private void enrollArbiters() {
        Judge honest = matter ->
                matter.reply().orElse(matter.request()).toStringUtf8().equals(GOOD) ? Vote.REJECT : Vote.UPHOLD;
        Judge corrupt = matter -> honest.judge(matter) == Vote.UPHOLD ? Vote.REJECT : Vote.UPHOLD;
        enrolled = 3 + random.below(6);
        int faulty = random.below((enrolled + 1) / 2);
        for (int i = 0; i < enrolled; i++) {
            boolean isCorrupt = i < Math.min(faulty, enrolled / 4);
            String party = isCorrupt ? CommerceWorkload.HOSTILE : random.pick(List.of(HONEST, NEUTRAL));
            Identity key = newKey(party);
            demand(bank, new Enroll(key.id()));
            servedArbiters.add(key.id());
            if (isCorrupt) {
                corruptArbiters.add(key);
            }
            if (isCorrupt || i >= faulty) {
                Judge judge = isCorrupt ? corrupt : honest;
                arbiters.add(new SlowArbiter(group.client(key), key, judge, 1 + random.below(JUDGE_SECONDS_MAX)));
            } else if (random.below(2) == 0) {
                group.callAs(party, new RevokeClient(key.id())).orThrow();
                servedArbiters.remove(key.id());
            }
        }
    }

    /** The party at which a hostile litigant signs up. */
    private String anyParty() {
        return random.pick(CommerceWorkload.PARTIES);
    }

    private void tick(long verdictsDueSecond) {
        long choresBefore = group.read(new CountChores());
        group.advanceByClock(Duration.ofSeconds(1));
        long chores = group.read(new CountChores()) - choresBefore;
        InvariantViolationException.unless(
                chores <= CHORES_PER_READING,
                BOUNDED_RESOURCES,
                "a queue exceeds its share of a clock reading, which runs %s timers of half its budget",
                chores);
        plansBySecond.removeAll(++second).forEach(Runnable::run);
        arbiters.forEach(SlowArbiter::tick);
        promises.removeIf(promise -> promise.isKept.getAsBoolean());
        for (Promise promise : promises) {
            InvariantViolationException.unless(
                    second < promise.dueSecond.orElse(verdictsDueSecond),
                    NO_GAIN_BY_DELAY,
                    "after %s s of running time, %s",
                    second,
                    promise.text);
            if (second % (PERIOD_SECONDS - 1) == 0) {
                promise.litigants.forEach(litigant -> litigant.step().join());
            }
        }
    }

    private void buyJunk() {
        Identity buyer = newKey(HONEST);
        Identity seller = newSeller(anyParty());
        RequestId order = demand(buyer, orderFrom(seller)).request();
        group.client(seller).call(new Deliver(order, JUNK));
        maybeStopGroup();
        withinPeriod(() -> {
            long number = accepted(litigant(buyer).dispute(order).join(), "a dispute");
            promiseVerdict(number, "a buyer of junk has no refund", buyer, seller, () -> balance(buyer) >= FUNDS);
        });
    }

    private void sell() {
        Identity seller = newSeller(HONEST);
        Identity buyer = newKey(anyParty());
        long before = balance(seller);
        BooleanSupplier isPaid = () -> balance(seller) >= before + PRICE;
        RequestId order = group.client(buyer).call(orderFrom(seller)).request();
        maybeStopGroup();
        withinPeriod(() -> {
            demand(seller, new Deliver(order, GOOD));
            if (random.below(2) == 0) {
                promiseAfterPeriod("a seller is not paid for its undisputed delivery", isPaid);
            } else {
                long number = group.client(buyer).call(new Dispute(order));
                promiseVerdict(number, "an honest seller is not paid", seller, buyer, isPaid);
            }
        });
    }

    /** Up to a half, a split without a panel costs neither a fee nor the warranty. */
    private void split() {
        Identity buyer = newKey(HONEST);
        Identity seller = newSeller(HONEST);
        long before = balance(seller);
        RequestId order = demand(buyer, orderFrom(seller)).request();
        demand(seller, new Deliver(order, JUNK));
        long number = demand(buyer, new Dispute(order));
        int percent = 1 + random.below(50);
        long paid = PRICE - PRICE * percent / 100;
        demand(seller, new OfferSplit(number, percent, 0));
        maybeStopGroup();
        withinPeriod(() -> {
            if (random.below(2) == 0) {
                demand(buyer, new AcceptSplit(number, percent, 0));
            } else {
                demand(bank, new DecideCase(number, percent, "partly usable"));
            }
            promiseAfterPeriod(
                    "the parties lack their shares in the split",
                    () -> balance(buyer) == FUNDS - paid && balance(seller) == before + paid);
        });
    }

    private void claim() {
        Identity claimant = newKey(HONEST);
        Identity accused =
                corruptArbiters.isEmpty() || random.below(2) == 0 ? newKey(anyParty()) : random.pick(corruptArbiters);
        long number = demand(claimant, new Complain(accused.id(), ByteString.copyFromUtf8(JUNK)));
        promiseVerdict(number, "a true claim is not upheld", claimant, accused, () -> upheldClaims.contains(number));
    }

    /** Readings overtake each other, and the hostile sensor is often silent. Outages extend a grace by 7 days at most. */
    private void measure() {
        Instant time = now();
        long round = ROUNDS.roundAt(time);
        List<SensorValue> values = SENSORS.stream()
                .limit(2L + random.below(2))
                .map(sensor -> SensorValue.of(sensor, BigDecimal.TEN).at(time))
                .toList();
        withinPeriod(() -> {
            if (now().isBefore(time.plus(Duration.ofDays(7)))) {
                List<FusionStatus> statuses = demand(gateway, new SubmitValues("plant/oven", values));
                InvariantViolationException.unless(
                        statuses.stream().allMatch(FusionStatus.ACCEPTED::equals),
                        NO_GAIN_BY_DELAY,
                        "correct readings get %s",
                        statuses);
                promiseAfterPeriod("a service has not heard the readings", () -> group.read(new WasHeard(round)));
            }
        });
    }

    /** The court may refuse them. */
    private void stageDisputes() {
        Client accomplice = group.client(newKey(CommerceWorkload.HOSTILE));
        for (int i = 0; i < STAGED_AT_ONCE; i++, cases++) {
            accomplice
                    .submit(new Complain(opponent.id(), ByteString.copyFromUtf8(GOOD)))
                    .join()
                    .value()
                    .ifPresent(number -> group.client(opponent).call(new Contest(number)));
        }
    }

    private void maybeStopGroup() {
        if (random.below(3) == 0) {
            group.advanceByClock(random.pick(OUTAGES));
        }
    }

    private void withinPeriod(Runnable step) {
        plansBySecond.put(second + Math.min(PERIOD_SECONDS - 1, 1 + random.below(3 * PERIOD_SECONDS / 2)), step);
    }

    private void promiseAfterPeriod(String text, BooleanSupplier isKept) {
        OptionalLong due = OptionalLong.of(second + PERIOD_SECONDS + LATE_SECONDS_MAX);
        promises.add(new Promise(text + " of second " + second, due, List.of(), isKept));
    }

    /** The hostile litigant either stays silent, or contests and appeals. */
    private void promiseVerdict(long number, String text, Identity honest, Identity hostile, BooleanSupplier isKept) {
        List<Litigant> litigants = Stream.of(honest, hostile)
                .limit(1L + random.below(2))
                .map(this::litigant)
                .toList();
        promises.add(new Promise(text + " in case " + number, OptionalLong.empty(), litigants, isKept));
        cases++;
        if (random.below(8) == 0) {
            stageDisputes();
        }
    }

    private <R> R demand(Identity honest, Request<R> request) {
        return accepted(
                group.client(honest).submit(request).join(), request.getClass().getSimpleName());
    }

    private static <R> R accepted(Answer<R> answer, String step) {
        InvariantViolationException.unless(
                answer.isDone(), NO_GAIN_BY_DELAY, "%s comes in time, and gets %s", step, answer.status());
        return answer.orThrow();
    }

    /** Each deal has keys of its own, so their balances show how it has ended. */
    private Identity newKey(String party) {
        Identity key = group.newKey();
        group.permit(party, List.of(key));
        demand(bank, new MintAmount(FUNDS, key.id()));
        return key;
    }

    private Identity newSeller(String party) {
        Identity key = newKey(party);
        demand(key, new Join("seller"));
        demand(
                key,
                new RegisterOffer(TYPE, "report", PRICE, PERIOD_MICROS, Optional.empty()).withLossMax(Long.MAX_VALUE));
        return key;
    }

    private static Buy orderFrom(Identity seller) {
        return new Buy(TYPE, PRICE, "a report", Optional.of(seller.id()), Optional.empty());
    }

    private Litigant litigant(Identity key) {
        return new Litigant(group.client(key), key);
    }

    private long balance(Identity key) {
        return group.state().service(LedgerService.class).balance(key.id());
    }

    private Instant now() {
        return Instant.EPOCH.plus(group.state().agreedTimeMicros(), ChronoUnit.MICROS);
    }

    /** Owns a channel, and notes each round that comes in order and has a value. */
    private static final class Plant {
        Plant(Definition service) {
            ServiceMap<Long, Done> heard = service.map("heard", Long.class, Done.class);
            service.action(Watch.class, (watch, call) -> {
                List<Sensor> sensors = SENSORS.stream()
                        .map(name -> new Sensor(call.client(), name, /* bridged= */ true))
                        .toList();
                ChannelRules rules = ChannelRules.periodic(
                        new ChannelRules.Unit("Cel", 1), ROUNDS.period(), BigDecimal.ONE, 1, sensors);
                call.call(new CreateChannel("oven", rules.with(ROUNDS)));
            });
            service.on(ClosedRound.class, (round, call) -> {
                if (round.value().isPresent()
                        && heard.from(round.round()).first().isEmpty()) {
                    heard.put(round.round(), Done.DONE);
                }
            });
            service.publicly().query(WasHeard.class, query -> heard.contains(query.round()));
        }
    }

    /** Each of its timers takes half the budget of a clock reading. */
    private static final class Chores {
        Chores(Definition service) {
            ServiceCell<Long> done = service.cell("done", Long.class, 0L);
            service.query(CountChores.class, (count, call) -> done.get());
            service.action(Flood.class, (flood, call) -> {
                for (int i = 0; i < CHORES_AT_ONCE; i++) {
                    call.advanced()
                            .inQueueOf("chores-" + i % flood.queues())
                            .afterRunningTime(Duration.ofSeconds(i / 2 % 2), flood);
                }
            });
            service.timer(Flood.class, (flood, call) -> {
                service.spend(CHORE_STEPS);
                done.set(done.get() + 1);
            });
        }
    }
}
