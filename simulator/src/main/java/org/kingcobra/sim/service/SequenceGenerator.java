package org.kingcobra.sim.service;

import com.google.common.collect.Iterables;
import com.google.common.math.LongMath;
import java.time.Instant;
import java.time.chrono.ChronoLocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.internal.util.EpochMicros;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.sim.fault.FaultKind;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.service.SequenceStep.Advance;
import org.kingcobra.sim.service.SequenceStep.Lifecycle;
import org.kingcobra.sim.service.SequenceStep.Send;

/**
 * Generates the steps of one command sequence while it runs, so that each request can use earlier answers. Between requests it
 * injects what a service sees of faults: delayed and duplicated requests, jumps of time, outages, restarts and the upgrade.
 *
 * <p>The length of a sequence is its budget, which the clients' requests share with those of simulated participants.
 */
final class SequenceGenerator {
    private static final List<Integer> CLIENTS = List.of(1, 2, 2, 2, 3, 4, 5);
    private static final List<Integer> LENGTHS = List.of(20, 30, 40, 50, 80);

    /** A few sequences are long, for bugs that need a second page of results or a large id. */
    private static final int LONG_EVERY = 50;

    private static final int LONG_LENGTH = 1_400;

    /** Readings and votes cost several times as much as other requests, and they matter only deep in a workflow. */
    private static final int PARTICIPANTS_DIVISOR = 4;

    private static final int MIX_LENGTH_MAX = 100;
    private static final int RESTARTS = 5;
    private static final int ONE_IN_DELAYED = 8;
    private static final int SAMPLES = 300;
    private static final int ONE_IN_DISTURBED = 5;

    /** Simulated participants act after one request in this many. In some runs they are rare, so that their deadlines pass. */
    private static final List<Integer> ONE_IN_ACTS = List.of(2, 3, 5, 10, 40);

    /** How many turns in a row participants get, if they want them. An alarm needs several rounds of readings. */
    private static final List<Integer> TURNS_IN_A_ROW = List.of(1, 1, 1, 2, 6);

    /** A series of turns that has begun may exceed the budget by this many requests. */
    private static final int OVERDRAFT = 30;

    /** How many jumps of time in four are outages. */
    private static final List<Integer> OUTAGE_QUARTERS = List.of(0, 1, 1, 2);

    /** A timer that is due later stands for "never". */
    private static final long JUMP_MICROS_MAX = 3_650 * ScalarGenerator.DAY_MICROS;

    private final TestSpec test;
    private final SequenceRun run;
    private final RandomStream random;
    private final RandomStream outages;
    private final int outageQuarters;
    private final GeneratorContext context;
    private final List<Draw> draws = new ArrayList<>();
    /** By client, a request that is still on its way while other clients go on. */
    private final Map<Integer, Object> delayed = new TreeMap<>();

    /** The commands that have taken effect, by type. A type that always succeeds must not get all duplicates. */
    private final Map<Class<?>, List<Send>> commands = new LinkedHashMap<>();

    private int budget;
    private Set<FaultKind> faults = Set.of();

    /** Continues a run, and knows all answers that it has had. */
    SequenceGenerator(TestSpec test, SequenceRun run, long seed) {
        this.test = test;
        this.run = run;
        random = RandomStream.named(seed, "steps");
        outages = RandomStream.named(seed, "outages");
        outageQuarters = outages.pick(OUTAGE_QUARTERS);
        context = new GeneratorContext(test, run.view(), test.partyNames(), seed);
        while (draws.size() < run.view().clients().size()) {
            draws.add(new Draw(random, draws.size(), context));
        }
        run.results().forEach(this::remember);
    }

    /** The clients and the length of a test's sequence with this number, from 1. */
    static Size sizeOf(TestSpec test, long seed, int number) {
        RandomStream random = RandomStream.named(seed, "size");
        int clients = random.pick(CLIENTS);
        int length = number % LONG_EVERY == 0 ? LONG_LENGTH : random.pick(LENGTHS);
        return new Size(clients, (test.participants().isEmpty() ? length : length / PARTICIPANTS_DIVISOR) / clients, 1);
    }

    /** Begins the sequence, in which {@code RESTART} allows restarts, and {@code CLIENT} allows duplicated commands. */
    SequenceGenerator begin(Set<FaultKind> allowed) {
        faults = allowed;
        if (!test.participants().isEmpty()) {
            advanceTo(ScalarGenerator.SECOND_MICROS); // The court refuses a case before the first clock reading.
        }
        return this;
    }

    /** @param isFixed whether the test has chosen that size. Participants then add at most one long sequence to it */
    void generate(int requestsEach, boolean isFixed) {
        int length = requestsEach * draws.size();
        int first = spent() - run.actResults().size();
        budget = run.actResults().size() + length + (isFixed ? LONG_LENGTH : 0);
        int upgradeAt = test.isUpgraded() ? random.below(Math.max(1, length)) : -1;
        int mixLength = random.pick(List.of(0, length, length / 3));
        mixLength = length > MIX_LENGTH_MAX ? MIX_LENGTH_MAX : mixLength;
        int oneInJumps = random.pick(List.of(4, 10, 20, 50));
        int oneInDuplicates = random.pick(List.of(3, 12, 12));
        boolean followsTimers = random.below(3) == 0;
        Draw active = random.pick(draws);
        boolean jumpsFar = random.below(2) == 0;
        List<Integer> oneInActs = test.participants().stream()
                .map(each -> random.pick(ONE_IN_ACTS))
                .toList();
        for (int turn = first; turn < length && spent() < budget && !run.hasFailed(); turn++) {
            if (mixLength > 0 && turn % mixLength == 0) {
                context.varyRequestMix();
            }
            if (spent() >= upgradeAt && run.awaitsUpgrade()) {
                run.apply(Lifecycle.UPGRADE);
            } else if (run.hasReplica() && faults.contains(FaultKind.RESTART) && random.below(length) < RESTARTS) {
                run.apply(Lifecycle.RESTART);
            }
            if (random.below(oneInJumps) == 0) {
                jump(jumpsFar);
            } else if (followsTimers && random.below(4) == 0 && isReachable(run.nextDueMicros())) {
                run.apply(new Advance(run.nextDueMicros()));
            }
            if (active.number() == requestsEach || random.below(3) == 0) {
                active = random.pick(draws.stream()
                        .filter(draw -> draw.number() < requestsEach)
                        .toList());
            }
            request(active);
            if (faults.contains(FaultKind.CLIENT) && random.below(oneInDuplicates) == 0) {
                duplicate();
            }
            letParticipantsAct(oneInActs);
        }
        delayed.forEach(this::send);
    }

    private int spent() {
        int requests = run.actResults().size();
        for (Draw draw : draws) {
            requests += draw.number();
        }
        return requests;
    }

    /** Each client's own requests keep their order, as in a group. */
    private void request(Draw draw) {
        int client = draw.clientNumber();
        Optional.ofNullable(delayed.remove(client)).ifPresent(late -> send(client, late));
        if (run.hasFailed()) {
            return;
        }
        Object request = test.generate(draw);
        draw.count();
        if (random.below(ONE_IN_DELAYED) == 0) {
            delayed.put(client, request);
        } else {
            send(client, request);
        }
    }

    /** A request about the entries in focus; empty if the test's generator has more to say than which requests to leave out. */
    Optional<Object> drawForAnyClient(int client, RecordCodec<?> type, Focus focus) {
        context.aim(type, focus);
        Optional<Object> request = draws.get(client).forAnyClient(test::generate);
        context.stopAiming();
        return request;
    }

    /** The same request with a new value for one part; empty if a constructor or the test's generator rejects that. */
    Optional<Object> vary(int client, ValuePart part) {
        Draw draw = draws.get(client);
        Optional<Object> varied = part.replacedBy(draw.any(part.value().getClass()));
        varied.ifPresent(context::propose);
        Optional<Object> request = varied.flatMap(_ -> draw.forAnyClient(test::generate));
        context.stopAiming();
        return request.equals(varied) ? request : Optional.empty();
    }

    TestSpec test() {
        return test;
    }

    SequenceRun run() {
        return run;
    }

    int requestsOf(int client) {
        return draws.get(client).number();
    }

    void countRequestOf(int client) {
        draws.get(client).count();
    }

    /** Sometimes restarts or upgrades the replica. */
    void disturbReplica() {
        if (!run.awaitsUpgrade()) {
            restartSometimes();
        } else if (random.below(ONE_IN_DISTURBED) == 0) {
            run.apply(Lifecycle.UPGRADE);
        }
    }

    void restartSometimes() {
        if (run.hasReplica() && faults.contains(FaultKind.RESTART) && random.below(ONE_IN_DISTURBED) == 0) {
            run.apply(Lifecycle.RESTART);
        }
    }

    /** Lets the group run until a time, unless that has passed or stands for "never". */
    void advanceTo(long micros) {
        if (isReachable(micros)) {
            run.apply(new Advance(micros));
        }
    }

    private void letParticipantsAct(List<Integer> oneInActs) {
        for (int participants = 0; participants < oneInActs.size(); participants++) {
            if (random.below(oneInActs.get(participants)) == 0 && mayOverdraw()) {
                act(new SequenceStep.Act(participants, random.nextLong()));
            }
        }
    }

    private boolean mayOverdraw() {
        return spent() < budget + OVERDRAFT;
    }

    boolean tookEffect(Send step) {
        return !run.hasFailed()
                && !(step.request() instanceof Query<?>)
                && run.resultOf(step).reply().effective();
    }

    private void act(SequenceStep.Act step) {
        run.apply(step);
        for (int left = random.pick(TURNS_IN_A_ROW) - 1; left > 0 && mayOverdraw(); left--) {
            long next = run.nextTurn().map(EpochMicros::of).orElse(0L);
            if (isReachable(next)) {
                run.apply(new Advance(next));
                run.apply(step);
            }
        }
        // Rounds and verdicts reach their service with the next clock reading, which a request may overtake.
        if (run.nextDueMicros() <= run.view().nowMicros() && random.below(2) == 0) {
            run.apply(new Advance(run.view().nowMicros() + ScalarGenerator.SECOND_MICROS));
        }
    }

    private void duplicate() {
        if (!commands.isEmpty()) {
            List<Send> ofType = random.pick(List.copyOf(commands.values()));
            Send earlier = random.below(3) == 0 ? random.pick(ofType) : ofType.getLast();
            send(
                    test.partyNames().isEmpty() && random.below(4) == 0 ? Send.OUTSIDER : earlier.client(),
                    earlier.request());
        }
    }

    Send send(int client, Object request) {
        Send step = new Send(run.steps().size(), client, request, Map.of());
        run.apply(step);
        if (!run.hasFailed()) {
            remember(run.resultOf(step));
        }
        if (tookEffect(step)) {
            commands.computeIfAbsent(request.getClass(), type -> new ArrayList<>())
                    .add(step);
        }
        return step;
    }

    private void remember(SequenceRun.Result result) {
        Send step = result.step();
        result.answer().ifPresent(answer -> {
            if (step.client() >= 0) {
                draws.get(step.client()).remember(step.request(), answer);
            } else {
                context.remember(step.request(), answer);
            }
        });
    }

    /** Bugs gather at deadlines, so many jumps end exactly on one, or a microsecond beside it. */
    private void jump(boolean isFar) {
        ScalarGenerator scalars = new ScalarGenerator(random, ScalarGenerator.Magnitude.SMALL);
        long now = run.view().nowMicros();
        long target = switch (random.below(isFar ? 8 : 4)) {
            case 0 -> LongMath.saturatedAdd(run.nextDueMicros(), scalars.offByOne());
            case 1 -> LongMath.saturatedAdd(recentMomentMicros(), scalars.offByOne());
            case 2, 3 -> now;
            case 4 -> EpochMicros.of(scalars.midnight(now).toInstant());
            default -> now + scalars.longMicros();
        };
        long micros = isReachable(target) ? target : now + Math.max(1, scalars.durationMicros());
        run.apply(new Advance(micros, outages.below(4) < outageQuarters));
    }

    boolean isReachable(long micros) {
        return micros > run.view().nowMicros() && micros - run.view().nowMicros() <= JUMP_MICROS_MAX;
    }

    /** An instant or a date that one of the last calls has mentioned; 0 if there is none. */
    private long recentMomentMicros() {
        List<Instant> moments = new ArrayList<>();
        for (ValuePart part : Iterables.concat(Iterables.limit(context.calls.reversed(), 8))) {
            switch (part.value()) {
                case Instant instant -> moments.add(instant);
                case ChronoLocalDate date ->
                    moments.add(Instant.EPOCH.plus(date.toEpochDay() + random.below(2), ChronoUnit.DAYS));
                default -> {}
            }
        }
        return moments.isEmpty() ? 0 : EpochMicros.of(random.pick(moments));
    }

    /** Asks the generator for further requests without sending them, to learn which values it can produce. */
    @SuppressWarnings("IllegalCatch") // A user's generator may throw anything.
    ValueSimplifier sample() {
        List<Object> requests = new ArrayList<>();
        Iterables.filter(run.steps(), Send.class).forEach(step -> requests.add(step.request()));
        boolean isDefaultGenerator = true;
        try {
            for (int i = 0; i < SAMPLES; i++) {
                Draw draw = draws.get(i % draws.size());
                requests.add(test.generate(draw));
                isDefaultGenerator &= draw.isLastOfAnyRequest(requests.getLast());
                draw.count();
            }
        } catch (RuntimeException | AssertionError exhausted) {
            isDefaultGenerator = false; // A generator need not work after a failure, or beyond the test's size.
        }
        return new ValueSimplifier(
                requests, isDefaultGenerator, test.listedValues().keySet());
    }
}
