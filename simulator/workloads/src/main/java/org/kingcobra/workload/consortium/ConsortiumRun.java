package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.BOUNDED_RESOURCES;
import static org.kingcobra.sim.check.InvariantId.NO_FALSE_CONVICTION;
import static org.kingcobra.sim.check.InvariantId.TRUE_RECORDS;
import static org.kingcobra.sim.check.InvariantId.VERSION_SWITCH;

import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.admin.ClientRequests.AssignRole;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.internal.archive.backup.StoredGroup;
import org.kingcobra.bft.internal.node.replica.PendingReads;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.storage.log.FirstBoot;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.internal.script.ScriptedReplica;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;
import org.kingcobra.workload.consortium.FactoringApi.Book;
import org.kingcobra.workload.consortium.FactoringApi.Compute;
import org.kingcobra.workload.consortium.FactoringApi.Ending;
import org.kingcobra.workload.consortium.FactoringApi.ListStamps;
import org.kingcobra.workload.consortium.FactoringApi.Offer;
import org.kingcobra.workload.consortium.FactoringApi.Summarize;

/**
 * Simulates the whole lifecycle of one consortium. The parties bootstrap a group from their cards, and f of them are
 * hostile. Some {@link Milestone}s then happen in a random order, with daily business before, within and after each. A
 * recovery may interrupt each background job.
 */
final class ConsortiumRun implements AutoCloseable {
    private static final List<String> FOUNDERS = List.of("acme", "bolt", "cedar", "delta", "fir", "gale", "heath");
    private static final String NEWCOMER = "ember";
    private static final int CLIENTS_MAX = 160;
    private static final int RECOVERIES_MAX = 2;
    private static final int READS_DURING_REPAIR = 8;
    private static final int RETENTION_CHECKPOINTS_MAX = 12;

    /** Few changes of the parties take more batches. */
    private static final int CHANGE_BATCHES = 36;

    /** A run with all of them would be slow, so each happens only in a percentage of the runs. */
    private enum Milestone {
        UPGRADE(60),
        SECOND_UPGRADE(50),
        KEY_ROTATION(45),
        SECOND_KEY_ROTATION(20),
        KEY_REPLACEMENT(70),
        SECOND_VOTE(15),
        SWAPPED_CARD(30),
        CONVICTION(25),
        EXPULSION(25),
        FLAWED_CHANGES(80),
        DECISIONS(50),
        SETTING(30),
        ERASURE(35),
        RECOVERY(15),
        BACKUP(15),
        CRASH(25),
        LOST_DISK(25),
        LOST_PAGES(25),
        PARTITION(30),
        UNWRITABLE_HISTORY(20),
        RELAY(50);

        final int percent;

        Milestone(int percent) {
            this.percent = percent;
        }
    }

    final ConsortiumOracle oracle;
    final Adversary adversary;

    /** The events so far, for the report. */
    final List<String> story = new ArrayList<>();

    private final RandomStream random;
    /** A stream of its own, so that a run keeps its milestones while its faults shrink. */
    private final RandomStream milestones;

    private final PartyTraffic business;
    private final Recoveries recoveries;
    private final DecisionChecks decisions;
    private final SettingChecks settings;
    private final ErasureChecks erasure;
    /** The party of each key that has signed a false answer. */
    private final Map<ClientId, String> convicted = new TreeMap<>();

    private final int rounds;
    private final boolean hasSiege;
    private Optional<Commerce> commerce = Optional.empty();
    private GroupDriver group;
    private int release = 1;

    /** The scenario's operations per client are the most rounds of business between two events. */
    ConsortiumRun(Scenario scenario, int parties, Path folder, SimReport.Marks marks) {
        long seed = scenario.seed();
        rounds = scenario.load().operationsPerClient();
        random = RandomStream.named(seed, "consortium");
        milestones = RandomStream.named(seed, "milestones");
        PartyCardFactory cards = new PartyCardFactory(random);
        List<String> names = FOUNDERS.subList(0, parties);
        adversary = new Adversary(scenario, names, RandomStream.named(seed, "hostile"));
        boolean hasCommerce = RandomStream.named(seed, CommerceWorkload.NAME).below(4) == 0;
        hasSiege = random.below(12) == 0;
        Map<String, Identity> founders = Maps.toMap(names, cards.keys::identity);
        GroupConfig config = cards.signAll(founders, GroupDriver.BOOTSTRAPPED)
                .found(drawRules(), Map.of("factoring.city", "Basel"), folder)
                .withHistory(new Digest(
                        Release.stamp(Digest.hasher().add(seed).digest().bytes(), Release.NUMBER)));
        oracle = new ConsortiumOracle(config, hasCommerce, marks);
        business = new PartyTraffic(founders, oracle, random);
        recoveries = new Recoveries(business);
        decisions = new DecisionChecks(business);
        settings = new SettingChecks(business);
        erasure = new ErasureChecks(business);
        group = new GroupDriver(config, adversary, cards, oracle, random);
    }

    /** Pages are small, so that maps split and histories have many files. A siege needs room for its sessions. Only a flood fills a share. */
    private GroupConfig.Rules drawRules() {
        return new GroupConfig.Rules(
                1 + random.below(4),
                random.pick(List.of(8, 12, 20)),
                CLIENTS_MAX + (hasSiege ? 2 * ResourceExhaustionAttack.KEYS : 0),
                8 << 20,
                random.pick(List.of(512, 1_024, 1_024, 2_048)),
                16,
                1 << 20,
                16);
    }

    long nowMicros() {
        return group.cluster.nowMicros();
    }

    void live() throws IOException, InterruptedException, MalformedStateException {
        found();
        List<Milestone> left = new ArrayList<>(List.of(Milestone.values()));
        left.removeIf(each -> milestones.below(100) >= each.percent);

        while (!left.isEmpty()) {
            tradeUnderFaults();
            Milestone next = left.remove(milestones.below(left.size()));
            tell(Ascii.toLowerCase(next.name()).replace('_', ' '));
            reach(next);
            awaitRest();
        }
        do {
            tradeUnderFaults();
        } while (!adversary.faults.isPlayed());
        checkConvictions();
        commerce.ifPresent(Commerce::close);
        decisions.check(group);
        settings.check(group);
        erasure.check(group);
        new PermitChecks(group, business).run();
        tryIncompatibleReleases();
        if (random.below(2) == 0) {
            tell("audit");
            histories().audit();
        }
        if (random.below(5) == 0) {
            shortenHistory(random.pick(group.machines));
        }
        new BackupChecks(group).checkRetiredKeys();
        if (hasSiege) {
            besiege(group.voters().stream()
                    .filter(group.forger::runs)
                    .findFirst()
                    .orElseGet(() -> random.pick(group.voters())));
        }
        group.pass(0); // It reports a violation of the last step.
    }

    /**
     * A run with nothing but a planned key rotation. Returns whether the hostile parties fell silent before its end.
     */
    boolean liveOneRotation(int silentFromStep) {
        found();
        return changes()
                .rotate(random.pick(business.honestParties(group)), PartyChanges.OldReplica.RUNS, silentFromStep);
    }

    private void reach(Milestone milestone) throws IOException, InterruptedException, MalformedStateException {
        switch (milestone) {
            case UPGRADE, SECOND_UPGRADE -> upgrade();
            case KEY_ROTATION, SECOND_KEY_ROTATION -> rotateKeys();
            case KEY_REPLACEMENT -> replaceKey();
            case SECOND_VOTE -> {
                histories().awaitComplete();
                changes().seekSecondVote(random.pick(group.voters()).party);
            }
            case SWAPPED_CARD -> offerSwappedCard();
            case CONVICTION -> convict();
            case EXPULSION -> expel();
            case FLAWED_CHANGES -> new FlawedProposalChecks(group, business).proposeAll();
            case DECISIONS -> decide();
            case SETTING -> settings.change(group);
            case ERASURE -> erase();
            case RECOVERY -> recover();
            case BACKUP -> new BackupChecks(group).takeBackup(business.operator(group));
            case CRASH -> outage(random.pick(List.of(DiskOutcome.KILLED, DiskOutcome.SYNCED_PREFIX, DiskOutcome.TORN)));
            case LOST_DISK -> outage(DiskOutcome.LOST_DIRECTORY);
            case LOST_PAGES -> losePages();
            case PARTITION -> partition();
            case UNWRITABLE_HISTORY -> unmountHistory();
            case RELAY -> IntStream.range(0, 3).forEach(_ -> business.relay(group));
        }
    }

    private void checkConvictions() {
        Map<ClientId, String> missing = new TreeMap<>(convicted);
        for (Conviction each : oracle.reference().state().faultRecord().convictions()) {
            InvariantViolationException.unless(
                    missing.remove(each.key(), each.party()) || adversary.explains(each),
                    NO_FALSE_CONVICTION,
                    "the record has %s",
                    each);
        }
        InvariantViolationException.unless(
                missing.isEmpty(), NO_FALSE_CONVICTION, "the record does not convict %s", missing);
    }

    private HistoryChecks histories() {
        return new HistoryChecks(group, recoveries.lostHistories);
    }

    private PartyChanges changes() {
        return new PartyChanges(group, business);
    }

    private void shortenHistory(ScriptedReplica machine)
            throws IOException, InterruptedException, MalformedStateException {
        tell("retention");
        HistoryChecks histories = histories();
        histories.awaitComplete();
        long expiring = oracle.reference().state().sequence();
        boolean isByAge = random.below(2) == 0;
        machine.history.setRetention(
                isByAge
                        ? ReplicaOptions.DEFAULT.withTestHistoryMaxAge(Duration.ofSeconds(1))
                        : ReplicaOptions.DEFAULT.withTestHistoryMaxBytes(16 << 10));
        machine.crash();
        machine.start();
        for (int checkpoints = 0; machine.history.firstBatch() <= expiring; checkpoints++) {
            InvariantViolationException.unless(
                    checkpoints < RETENTION_CHECKPOINTS_MAX,
                    BOUNDED_RESOURCES,
                    "the retention keeps batch %s",
                    machine.history.firstBatch());
            awaitCheckpoint();
        }
        machine.history.setRetention(ReplicaOptions.DEFAULT);
        restart(machine, release);
        histories.auditShortened(
                machine,
                new StoredGroup(new BackupChecks(group).takeBackup(business.operator(group)))
                        .restoreCertified(oracle.release(Factoring.NEWEST))
                        .executor());
    }

    private void awaitCheckpoint() throws IOException, InterruptedException {
        long next = oracle.reference().state().sequence()
                + group.initialConfig().rules().checkpointInterval();
        group.await(
                "a later checkpoint",
                () -> oracle.reference().state().sequence() > next,
                () -> group.advanceClocks(100_000));
        histories().awaitComplete();
    }

    /** A party attacks, and the others expel it. That lowers f, so it is a hostile party unless none is left. */
    private void besiege(ScriptedReplica attacker) {
        tell("siege by " + attacker.party);
        ResourceExhaustionAttack siege = new ResourceExhaustionAttack(group, business, attacker.party);
        siege.run();
        changes().expel(attacker.party, 0);
        siege.free();
    }

    private void tell(String event) {
        story.add("after batch " + oracle.reference().state().sequence() + ": " + event);
    }

    private void trade() {
        for (int round = random.below(rounds + 1); round < rounds; round++) {
            round();
        }
    }

    private void round() {
        business.round(group);
        commerce.ifPresent(Commerce::round);
    }

    /** Each round has its own episode, so that each fault of the plan meets a busy group. */
    private void tradeUnderFaults() {
        for (int left = Math.max(1, random.below(rounds + 1)); left > 0; left--) {
            group.beginFaults();
            round();
            group.awaitRest();
        }
    }

    private void awaitRest() throws IOException, InterruptedException {
        group.awaitRest();
        for (ScriptedReplica machine : group.machines) {
            machine.history.turn();
        }
    }

    private void found() {
        tell("bootstrap by " + business.partyKeys.keySet() + ", with the hostile parties " + group.forger.parties);
        for (ScriptedReplica machine : group.addMachines(group.initialConfig().chain())) {
            FirstBoot.init(machine.disk);
            machine.disk.settle();
            machine.start();
        }
        group.awaitRest();
        group.advanceClocks(0);
        business.partyKeys.values().forEach(party -> business.permitClients(group, party));
        if (oracle.hasCommerce) {
            commerce = Optional.of(new Commerce(
                    new ReplicatedGroupUnderTest(() -> group, business),
                    oracle.commerce,
                    group.forger.parties.get(0),
                    business.honestParties(group),
                    random));
        }
        // Each hotfix of the audit changes the outcome of one of these.
        group.call(
                business.operator(group),
                RequestedOperation.of(new Offer(Book.INVOICES, 0, 10, "bolt", "first", 1, "", false, Ending.SUCCEED)));
        group.call(business.operator(group), RequestedOperation.of(new ListStamps()));
        if (random.below(8) == 0) {
            RequestedOperation tooLarge = RequestedOperation.of(new Compute(0, Limits.RESULT_BYTES_MAX));
            group.call(business.operator(group), tooLarge);
            group.awaitRest();
            oracle.checkRead(group.machines.get(0).state(), ClientId.AUTHORITY, tooLarge);
        }
        trade();
    }

    /** The standbys and then the voters restart one by one, and the first may go back for a while. A release may skip a version. */
    private void upgrade() throws IOException, InterruptedException, MalformedStateException {
        int next = Math.min(Factoring.NEWEST, release + (random.below(5) == 0 ? 2 : 1));
        if (random.below(3) == 0) {
            restart(group.machines.get(0), next);
            if (!mayRecover("a pending upgrade")) {
                restart(group.machines.get(0), release);
            }
        }
        for (ScriptedReplica standby : List.copyOf(group.machines)) {
            if (next > release && !group.voters().contains(standby)) {
                restart(standby, next);
            }
        }
        List<ScriptedReplica> left = new ArrayList<>(group.voters());
        while (next > release && !left.isEmpty()) {
            InvariantViolationException.unless(
                    oracle.version() == release,
                    VERSION_SWITCH,
                    "version %s is active before all have announced it",
                    oracle.version());
            restart(left.remove(random.below(left.size())), next);
        }
        group.await("version " + next, () -> oracle.version() == next, () -> group.advanceClocks(1));
        release = next;
        mayRecover("the backfills and migrations");
    }

    private void tryIncompatibleReleases() throws MalformedStateException {
        if (release > 1) {
            oracle.checkIncompatible(group.config(), oracle.release(release - 1), "an older release");
        }
        oracle.checkIncompatible(
                group.config(), oracle.release(release).subList(0, 2), "a release that lacks a service");
        for (Hotfix hotfix : Hotfix.values()) {
            if (hotfix.changesDeclarations() && random.below(3) == 0) {
                oracle.checkIncompatible(group.config(), oracle.release(release, hotfix), "the hotfix " + hotfix);
            }
        }
    }

    /** One history folder or all take no writes for a while. Their replicas must pause, and lose no batch even if they are killed. */
    private void unmountHistory() throws IOException, InterruptedException {
        histories().awaitComplete();
        List<ScriptedReplica> affected = random.below(2) == 0 ? group.machines : List.of(random.pick(group.machines));
        Path away = Files.createDirectory(group.newPath());
        for (ScriptedReplica machine : affected) {
            Files.move(machine.history.folder(), away.resolve("of-" + machine.replicaId));
        }
        group.call(business.operator(group), RequestedOperation.of(new ListStamps()));
        group.pass(TimeUnit.SECONDS.toMicros(1));
        InvariantViolationException.unless(
                affected.stream().anyMatch(ScriptedReplica::isPaused),
                TRUE_RECORDS,
                "replicas go on without their history");
        if (affected.size() == 1) {
            trade();
        }
        boolean areKilled = random.below(2) == 0;
        for (ScriptedReplica machine : affected) {
            Files.move(away.resolve("of-" + machine.replicaId), machine.history.folder());
            if (areKilled) {
                machine.crash();
                machine.start();
            }
        }
        histories().awaitComplete();
    }

    private void restart(ScriptedReplica machine, int installed) {
        machine.crash();
        machine.install(oracle.release(installed));
        machine.start();
        group.awaitRest();
        business.round(group);
    }

    /** A replica is down for a while, and finds its history damaged too. Its peers must have the batches that it loses. */
    private void outage(DiskOutcome found) throws IOException, InterruptedException {
        HistoryChecks histories = histories();
        histories.awaitComplete();
        ScriptedReplica machine = random.pick(group.machines);
        group.cluster.after(random.below(5_000), machine::crash);
        business.round(group);
        trade();
        if (found == DiskOutcome.LOST_DIRECTORY && random.below(2) == 0) {
            MoreFiles.deleteRecursively(machine.history.folder(), RecursiveDeleteOption.ALLOW_INSECURE);
        } else {
            histories.damage(machine.history.folder());
        }
        machine.start(found);
        group.awaitRejoin(machine::hasJoined);
    }

    /** Clients keep sending while a replica fetches its damaged pages. Their permits may lie on those pages. */
    private void losePages() throws IOException, InterruptedException {
        awaitCheckpoint(); // A replica writes younger pages anew from its log.
        ScriptedReplica machine = random.pick(group.machines);
        List<Page> pages = new ArrayList<>();
        machine.state().forEachStoredPage(pages::add);
        pages.forEach(page -> machine.disk.rotPage(List.of(page.digest())));
        machine.input((node, now) -> pages.forEach(Page::bytes)); // It finds the damage, and starts again.
        group.isolate(machine);
        for (int number = 0; number < READS_DURING_REPAIR; number++) {
            var id =
                    new PendingReads.ReadId(new ClientInstance(business.anyKey().id(), 0), number);
            machine.input(
                    (node, now) -> node.read(new PendingReads.ReadRequest(id, 0, Optional.empty(), any -> {}), now));
        }
        business.round(group);
        group.awaitRejoin(machine::hasJoined);
    }

    private void partition() {
        for (int splits = 1 + random.below(3); splits > 0; splits--) {
            group.partition();
            business.round(group);
            trade();
        }
    }

    private void rotateKeys() throws IOException, InterruptedException, MalformedStateException {
        String party = random.pick(business.honestParties(group));
        KeyReplacementChecks checks = new KeyReplacementChecks(group, business.keyOf(party));
        checks.send(group, business.keyOf(party));
        histories().awaitComplete();
        if (random.below(8) == 0) {
            changes().beginRotation(party);
            // Without a recovery, a second card takes the place of one whose replica never ran.
            mayRecover("a hand-over");
        }
        Optional<Path> earlier = random.below(6) == 0 ? Optional.of(histories().completeCopy()) : Optional.empty();
        RelayChecks.relay(group, business.operator(group), RequestedOperation.of(new Summarize()));
        PartyChanges.OldReplica fate =
                random.below(2) == 0 ? PartyChanges.OldReplica.RUNS : random.pick(PartyChanges.OldReplica.class);
        int step = random.below(CHANGE_BATCHES);
        tell(party + " rotates, with the old replica " + fate + ", and silence from step " + step);
        if (random.below(4) == 0) {
            group.partition();
        }
        changes().rotate(party, fate, step);
        if (earlier.isPresent()) {
            histories().auditOutdated(earlier.get());
        }
        checks.check(group, business.keyOf(party));
    }

    /** A customer, its party or a registrar replaces that customer's key. */
    private void replaceKey() throws IOException, InterruptedException, MalformedStateException {
        String party = random.pick(business.honestParties(group));
        Identity registrar = KeyReplacementChecks.newClient(group, business.keyOf(party), party);
        group.call(business.keyOf(party), new AssignRole(registrar.id(), Permit.Role.RECOVERY_REGISTRAR));
        Identity oldKey = KeyReplacementChecks.newClient(group, registrar, party);
        Identity newKey = group.keys.identity("customer");
        KeyReplacementChecks checks = new KeyReplacementChecks(group, oldKey);
        checks.replace(group, random.pick(List.of(oldKey, business.keyOf(party), registrar)), newKey);
        mayRecover("a key replacement");
        checks.check(group, newKey);
    }

    /** Each hostile party's voter is convicted, while that party or a rival has a standby. */
    private void convict() {
        List<String> hostile = group.forger.parties.stream()
                .filter(party -> business.partyKeys.containsKey(party))
                .toList();
        for (String party : hostile) {
            changes().addStandby(random.below(2) == 0 ? party : random.pick(business.honestParties(group)));
            convicted.put(group.voterOf(party).key.id(), party);
            changes().convict(party);
        }
    }

    /** After the expulsion of the only hostile party, any party plays its part. */
    private void offerSwappedCard() {
        String rival = random.pick(business.honestParties(group));
        List<String> others = new ProposalDriver(group, business).partiesBesides(rival);
        changes()
                .offerSwappedCard(
                        others.stream()
                                .filter(group.forger.parties::contains)
                                .findFirst()
                                .orElse(others.get(0)),
                        rival);
    }

    /** A newcomer joins, so that f stays. Then a hostile party must leave, and its storage is freed. */
    private void expel() throws IOException, InterruptedException, MalformedStateException {
        ScriptedReplica old = group.voterOf(random.pick(group.forger.parties));
        FormerPartyCleanupChecks sweep = new FormerPartyCleanupChecks(business, old.party);
        sweep.store(group);
        changes().admit(NEWCOMER, random.below(CHANGE_BATCHES));
        changes().expel(old.party, random.below(CHANGE_BATCHES / 2));
        group.forger.keepKeyOf(old);
        sweep.begin(group);
        mayRecover("the freeing of storage");
        sweep.finish(group);
    }

    private void decide() throws IOException, InterruptedException, MalformedStateException {
        decisions.pay(group);
        decisions.open(group);
        mayRecover("an open proposal");
        decisions.close(group);
    }

    private void erase() throws IOException, InterruptedException, MalformedStateException {
        erasure.storeAndRemove(group);
        if (random.below(2) == 0) {
            erasure.begin(group);
            mayRecover("an erasure");
        }
        erasure.erase(group);
    }

    /** Sometimes the group is lost during a job. Returns whether it was. */
    private boolean mayRecover(String job) throws IOException, InterruptedException, MalformedStateException {
        boolean isLost = recoveries.lostHistories.size() < RECOVERIES_MAX && random.below(4) == 0;
        if (isLost) {
            tell("recovery during " + job);
            recover();
        }
        return isLost;
    }

    private void recover() throws IOException, InterruptedException, MalformedStateException {
        GroupDriver lost = group;
        GroupConfig.Rules rules = random.below(3) == 0 ? lost.initialConfig().rules() : drawRules();
        group = recoveries.recover(lost, rules, this::trade);
        settings.checkSuccessor(lost, rules, group);
    }

    @Override
    public void close() {
        group.close();
    }
}
