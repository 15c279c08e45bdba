package org.kingcobra.sim.internal.accidents;

import static org.kingcobra.sim.check.InvariantId.SAFE_START;

import com.google.common.collect.Streams;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.node.replica.BootRecords;
import org.kingcobra.bft.internal.node.replica.Startup;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.util.wire.BootRecord.Verdict;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.kernel.EventQueue;
import org.kingcobra.sim.internal.kernel.Keys;
import org.kingcobra.sim.internal.start.BootFolder;
import org.kingcobra.sim.internal.start.BootMachines;
import org.kingcobra.sim.internal.start.SimBoots;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.Mark;

/**
 * Several starts of a random group, with an accident before each but the first. An accident may hit every folder, so
 * the group may get several histories. The other invariants hold for one history only. So this group orders nothing,
 * and only its starts are run and judged.
 */
public final class FolderAccidents implements BootMachines {
    private static final List<Integer> VOTERS = List.of(4, 4, 4, 4, 5, 6, 7);
    private static final int ACCIDENTS = 3;

    /** A start has this many turns of half a leader timeout, each with its own crashes and partition. */
    private static final int TURNS = 6;

    private static final int TIMEOUT_FACTOR_MAX = 64;

    private enum Accident {
        RESTART,
        ONE_FOLDER_LOST,
        MOST_VOLUMES_MISSING,
        ALL_VOLUMES_MISSING,
        VOLUMES_BACK,
        OLD_COPIES,
        RECORDS_DAMAGED,
        HISTORY_WITHOUT_BOOTSTRAP,
        HISTORY_NAMED,
        RECONFIGURED
    }

    private static final List<Accident> RANDOM_ACCIDENTS = Streams.concat(
                    List.of(Accident.values()).stream(),
                    List.of(
                            Accident.ONE_FOLDER_LOST,
                            Accident.MOST_VOLUMES_MISSING,
                            Accident.ALL_VOLUMES_MISSING,
                            Accident.ALL_VOLUMES_MISSING,
                            Accident.ALL_VOLUMES_MISSING)
                            .stream())
            .toList();

    private final EventQueue queue = new EventQueue();
    private final RandomStream random;
    private final OrderSettings timers;
    private final Consumer<Mark> marks;
    private final Keys keys;
    private final List<Identity> identities;
    private final Genesis genesis;
    private final SimBoots boots;
    private final BitSet byzantine = new BitSet();

    /** The correct replicas that have lost a folder, or a part of one. */
    private final BitSet harmed = new BitSet();

    /** The replicas with an old copy, whose peers hold a later vote of theirs. */
    private final BitSet outdated = new BitSet();

    /** The machines on one side of the partition. */
    private final BitSet apart = new BitSet();

    /** Each machine's earlier folders: those that it had before an accident, and copies from any time. */
    private final List<List<BootFolder>> volumes = new ArrayList<>();

    private final List<List<BootFolder>> copies = new ArrayList<>();
    private final List<String> story = new ArrayList<>();
    private Configuration configuration;
    private Optional<Digest> namedHistoryId = Optional.empty();
    private boolean isCalm;
    private Optional<String> violation = Optional.empty();

    private FolderAccidents(RandomStream random, OrderSettings timers, Consumer<Mark> marks) {
        this.random = random;
        this.timers = timers;
        this.marks = marks;
        this.keys = new Keys.SimKeys(random);
        int voters = random.pick(VOTERS);
        this.identities = IntStream.range(0, voters + random.below(2))
                .mapToObj(replicaId -> keys.identity("replica " + replicaId))
                .toList();
        List<ClientId> ids = identities.stream().map(Identity::id).toList();
        this.genesis = new Genesis(
                        Digest.ZERO.bytes(),
                        ids.subList(0, voters),
                        Optional.of(keys.identity("authority").id()))
                .withStandbys(ids.subList(voters, ids.size()));
        this.configuration = ConfigurationChain.of(genesis).newest();
        for (int draw = 0; draw < genesis.size().f(); draw++) {
            if (random.below(4) > 0) {
                byzantine.set(random.below(2) == 0 ? draw : random.below(voters)); // The first leaders matter most.
            }
        }
        if (ids.size() > voters && random.below(2) == 0) {
            byzantine.set(voters); // A standby has no voice, so it does not count against f.
        }
        identities.forEach(_ -> volumes.add(new ArrayList<>()));
        identities.forEach(_ -> copies.add(new ArrayList<>()));
        this.boots = new SimBoots(this, random);
        story.add(voters + " voters and " + (ids.size() - voters) + " standbys, of which " + byzantine + " are faulty");
    }

    /**
     * Generates a group and its accidents, and runs them. The result is the first violation of {@code safe-start}, with
     * the story as its details.
     */
    public static Optional<Violation> run(RandomStream random, OrderSettings timers, Consumer<Mark> marks) {
        FolderAccidents accidents = new FolderAccidents(random, timers, marks);
        accidents.startAll();
        Accident last = Accident.RESTART;
        for (int count = 0; count < ACCIDENTS && accidents.violation.isEmpty(); count++) {
            last = last == Accident.ALL_VOLUMES_MISSING && random.below(3) > 0
                    ? Accident.VOLUMES_BACK
                    : random.pick(RANDOM_ACCIDENTS);
            accidents.happen(last);
            accidents.startAll();
        }
        return accidents.violation.map(what ->
                new Violation(SAFE_START, accidents.queue.nowMicros(), Violation.NOWHERE, 0, what, accidents.story));
    }

    private IntStream correct() {
        return IntStream.range(0, machines()).filter(replicaId -> !isByzantine(replicaId));
    }

    private IntStream most() {
        return correct().filter(replicaId -> random.below(4) > 0);
    }

    private void happen(Accident accident) {
        story.add("at " + queue.nowMicros() + " us: " + accident);
        if (random.below(2) == 0 || accident == Accident.RESTART) {
            IntStream.range(0, machines()).forEach(boots::end);
        }
        int one = random.pick(correct().boxed().toList());
        switch (accident) {
            case RESTART -> {}
            case ONE_FOLDER_LOST -> empty(one);
            case MOST_VOLUMES_MISSING -> most().forEach(this::empty);
            case ALL_VOLUMES_MISSING -> {
                correct().forEach(this::empty);
                if (random.below(2) == 0) {
                    boots.feignEmptyFolders();
                }
            }
            case VOLUMES_BACK -> (random.below(3) == 0 ? IntStream.of(one) : most()).forEach(this::mountEarlier);
            case OLD_COPIES -> (random.below(2) == 0 ? IntStream.of(one) : most()).forEach(this::restoreCopy);
            case RECORDS_DAMAGED ->
                (random.below(2) == 0 ? IntStream.of(one) : most())
                        .forEach(replicaId ->
                                mount(replicaId, boots.folder(replicaId).damaged(), "a damaged record"));
            case HISTORY_WITHOUT_BOOTSTRAP -> {
                correct().forEach(harmed::set); // Even one such folder makes a second history.
                BootFolder recovered = BootFolder.EMPTY.startedIn(genesis.groupId());
                most().forEach(replicaId -> mount(replicaId, recovered, "a log of a history without a bootstrap"));
            }
            case HISTORY_NAMED -> {
                IntStream.range(0, machines()).forEach(boots::end);
                namedHistoryId = boots.folder(one).loggedHistoryId();
                most().forEach(this::empty);
            }
            case RECONFIGURED -> {
                configuration = new Configuration(1, configuration.members(), configuration.authority());
                empty(one);
            }
        }
    }

    private void empty(int replicaId) {
        volumes.get(replicaId).add(boots.folder(replicaId));
        mount(replicaId, BootFolder.EMPTY, "an empty folder");
    }

    private void mountEarlier(int replicaId) {
        List<BootFolder> earlier = volumes.get(replicaId);
        if (!earlier.isEmpty()) {
            BootFolder volume = earlier.set(random.below(earlier.size()), boots.folder(replicaId));
            mount(replicaId, volume, "an earlier volume");
        }
    }

    private void restoreCopy(int replicaId) {
        mount(replicaId, random.pick(copies.get(replicaId)), "an old copy");
        outdated.set(replicaId);
    }

    private void mount(int replicaId, BootFolder folder, String what) {
        story.add("replica " + replicaId + " gets " + what);
        boots.mount(replicaId, folder);
        harmed.set(replicaId);
    }

    /** Machines start and crash at random times, and partitions come and go. Then all faults end. */
    private void startAll() {
        long turnMicros = timers.leaderTimeoutMicros() / 2;
        isCalm = false;
        for (int turn = random.below(TURNS); turn < TURNS; turn++) {
            apart.clear();
            boolean isParted = random.below(3) == 0;
            for (int replicaId = 0; replicaId < machines(); replicaId++) {
                apart.set(replicaId, isParted && random.below(3) == 0);
                disturb(replicaId, (int) turnMicros);
            }
            runFor(turnMicros);
        }
        apart.clear();
        isCalm = true;
        IntStream.range(0, machines())
                .filter(replicaId -> !boots.runs(replicaId))
                .forEach(boots::start);
        runFor(random.below(3) == 0 ? SimBoots.graceMicros(timers) + turnMicros : turnMicros);
        if (isWithinBudget()) {
            awaitStarts();
        }
    }

    private void disturb(int replicaId, int turnMicros) {
        if (boots.runs(replicaId) ? random.below(4) == 0 : random.below(4) > 0) {
            after(random.below(turnMicros), () -> boots.start(replicaId));
        } else if (random.below(8) == 0) {
            after(random.below(turnMicros), () -> boots.end(replicaId));
        }
        after(
                random.below(turnMicros),
                () -> copies.get(replicaId).add(boots.folder(replicaId).copy()));
    }

    /** With at most f faults, each correct replica starts, and only those that have lost a folder must rejoin. */
    private void awaitStarts() {
        for (int timeouts = 0;
                timeouts < (genesis.size().f() + 3) * TIMEOUT_FACTOR_MAX
                        && !correct().allMatch(boots::isOrdering);
                timeouts++) {
            runFor(timers.leaderTimeoutMicros());
        }
        correct().forEach(replicaId -> {
            if (!boots.isOrdering(replicaId)) {
                violate(replicaId, "it never starts, although at most f replicas are faulty");
            } else if (!harmed.get(replicaId)
                    && configuration.votes(replicaId)
                    && boots.folder(replicaId).record().orElseThrow().getVerdict() != Verdict.FIRST) {
                violate(replicaId, "it must rejoin, although it has lost nothing and at most f replicas are faulty");
            }
        });
    }

    private void runFor(long micros) {
        long untilMicros = queue.nowMicros() + micros;
        boolean more = true;
        while (more && violation.isEmpty()) {
            more = queue.runNext(untilMicros);
        }
    }

    @Override
    public int machines() {
        return identities.size();
    }

    @Override
    public Startup.Settings settings(int replicaId) {
        return new Startup.Settings(
                genesis,
                replicaId,
                identities.get(replicaId),
                keys,
                timers,
                SimBoots.graceMicros(timers),
                namedHistoryId);
    }

    @Override
    public Configuration configuration() {
        return configuration;
    }

    @Override
    public boolean isByzantine(int replicaId) {
        return byzantine.get(replicaId);
    }

    @Override
    public boolean isWithinBudget() {
        return IntStream.range(0, genesis.size().n())
                        .filter(replicaId -> byzantine.get(replicaId) || harmed.get(replicaId))
                        .count()
                <= genesis.size().f();
    }

    @Override
    public long nowMicros(int replicaId) {
        return queue.nowMicros();
    }

    @Override
    public void after(long delayMicros, Runnable action) {
        queue.after(delayMicros, action);
    }

    @Override
    @SuppressWarnings("IllegalCatch") // Any exception is a finding.
    public void run(int replicaId, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | AssertionError bug) {
            violate(replicaId, "its start throws " + bug);
        }
    }

    @Override
    public boolean reaches(int from, int to) {
        return apart.get(from) == apart.get(to);
    }

    @Override
    public boolean takesWrite(int replicaId) {
        return isCalm || random.below(16) > 0;
    }

    /** A replica that has begun to order passes for one that has executed a batch. */
    @Override
    public boolean hasGroupRun(Iterable<Integer> peers) {
        return Streams.stream(peers)
                        .filter(peer -> configuration.votes(peer) && (isByzantine(peer) || boots.isOrdering(peer)))
                        .count()
                > genesis.size().f();
    }

    @Override
    public void setFirstBoot(int replicaId, boolean isFirst) {
        // The boot folder holds the file, and there is no log.
    }

    @Override
    public boolean start(int replicaId) {
        story.add("at " + queue.nowMicros() + " us: replica " + replicaId + " starts in history "
                + boots.folder(replicaId)
                        .record()
                        .flatMap(BootRecords::historyId)
                        .map(Digest::abbreviated)
                        .orElse("none")
                + (boots.folder(replicaId).hasFirstBootFile() ? " as its first incarnation" : ""));
        return true;
    }

    @Override
    public void beginOrdering(int replicaId) {
        // This group orders nothing.
    }

    /** Half of the peers of a replica hold a later vote than its old copy does. The others hold one that it knows. */
    @Override
    public Optional<Certificate> newestSignedBy(int replicaId, int peer) {
        Slot slot = new Slot(0, 0, 1 + (replicaId + peer) % 2);
        Vote vote = new Vote(
                SignedKind.ACCEPT, slot, Digest.ZERO, peer, identities.get(peer).sign(Digest.ZERO.bytes()));
        return boots.folder(replicaId).loggedHistoryId().map(historyId -> Certificate.of(List.of(vote)));
    }

    @Override
    public boolean hasForgotten(int replicaId, Certificate vote) {
        return outdated.get(replicaId) && vote.sequence() == 2;
    }

    @Override
    public boolean quarantineFiles(int replicaId, Certificate vote) {
        outdated.clear(replicaId);
        return true;
    }

    @Override
    public void ended(int replicaId) {
        story.add("at " + queue.nowMicros() + " us: replica " + replicaId + " ends");
    }

    @Override
    public void violate(int replicaId, String what) {
        violation = violation.or(() -> Optional.of("replica " + replicaId + " of a group that only starts: " + what));
    }

    @Override
    public void reach(Mark mark) {
        marks.accept(mark);
    }
}
