package org.kingcobra.workload.consortium;

import static java.util.Objects.requireNonNull;

import com.google.common.base.Ascii;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Address;
import org.kingcobra.bft.Backups;
import org.kingcobra.bft.Consent;
import org.kingcobra.bft.Consortium;
import org.kingcobra.bft.Conviction;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.PartyCard;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.backup.StoredGroup;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.Execution;
import org.kingcobra.bft.internal.log.FirstBoot;
import org.kingcobra.bft.internal.runtime.GroupFolder;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.AuthorityCommands;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.internal.kernel.Keys;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.workload.consortium.FactoringApi.Book;
import org.kingcobra.workload.consortium.FactoringApi.Compute;
import org.kingcobra.workload.consortium.FactoringApi.Ending;
import org.kingcobra.workload.consortium.FactoringApi.ListStamps;
import org.kingcobra.workload.consortium.FactoringApi.Offer;
import org.kingcobra.workload.consortium.FactoringApi.Summarize;

/**
 * One life of a consortium. Four parties found a group from their cards. The {@link Milestone}s then happen in a drawn order,
 * with daily business before, within and after each. At the end an auditor replays the whole history.
 */
final class ConsortiumLife implements AutoCloseable {
    private static final List<String> FOUNDERS = List.of("acme", "bolt", "cedar", "delta");
    private static final String NEWCOMER = "ember";
    private static final int THRESHOLD = 3;
    private static final int USUAL_KEYS = 6;

    private enum Milestone {
        UPGRADE,
        SECOND_UPGRADE,
        KEY_RENEWAL,
        EXPULSION,
        RECOVERY,
        BACKUP,
        CRASH,
        LOST_DISK,
        UNWRITABLE_HISTORY,
        RELAY
    }

    final ConsortiumOracle oracle;

    /** The events so far, for the report. */
    final List<String> story = new ArrayList<>();

    private final RandomStream random;
    private final Keys keys;
    private final String hostile;
    private final DailyBusiness business;
    private final List<Path> lostHistories = new ArrayList<>();
    private final SortedMap<String, Identity> replicaKeys = new TreeMap<>();
    private final int rounds;
    private final int keysPerParty;
    private PartyGroup group;
    private int release = 1;

    /** @param rounds the most rounds of business between two events */
    ConsortiumLife(long seed, int rounds, Path folder, SimReport.Marks marks) {
        this.rounds = rounds;
        random = RandomStream.named(seed, "consortium");
        keys = new Keys.RealKeys(random);
        hostile = random.pick(FOUNDERS);
        keysPerParty = USUAL_KEYS + (random.below(6) == 0 ? 2 * Siege.KEYS : 0);
        Map<String, Identity> founders = Maps.toMap(FOUNDERS, keys::identity);
        GroupConfig config = cards(founders, PartyGroup.FOUNDED)
                .found(drawRules(), Map.of("factoring.city", "Basel"), folder)
                .withHistory(Digest.hasher().add(seed).digest());
        oracle = new ConsortiumOracle(config, marks);
        business = new DailyBusiness(founders, oracle, random);
        group = new PartyGroup(config, hostile, keys, oracle, random);
    }

    /** Pages are small, so that maps split and histories have many files. Each party may permit six keys. */
    private GroupConfig.Rules drawRules() {
        return new GroupConfig.Rules(
                1 + random.below(4),
                random.pick(List.of(8, 12, 20)),
                keysPerParty * Authority.KEYS_MAX,
                8 << 20,
                random.pick(List.of(512, 1_024, 1_024, 2_048)),
                16,
                1 << 20,
                1);
    }

    /** Each party signs a card, with a new key for its replica. */
    private Consortium cards(Map<String, Identity> parties, Instant now) {
        replicaKeys.clear();
        replicaKeys.putAll(Maps.toMap(parties.keySet(), keys::identity));
        return new Consortium(
                replicaKeys.entrySet().stream()
                        .map(each -> PartyCard.sign(
                                each.getKey(),
                                requireNonNull(parties.get(each.getKey())),
                                each.getValue(),
                                Address.parse(each.getKey() + ".example:7000"),
                                now))
                        .toList(),
                THRESHOLD);
    }

    long nowMicros() {
        return group.queue.nowMicros();
    }

    void live() throws IOException, InterruptedException, MalformedStateException {
        found();
        List<Milestone> left = new ArrayList<>(List.of(Milestone.values()));
        while (!left.isEmpty()) {
            trade();
            Milestone next = left.remove(random.below(left.size()));
            tell(Ascii.toLowerCase(next.name()).replace('_', ' '));
            switch (next) {
                case UPGRADE, SECOND_UPGRADE -> upgrade();
                case KEY_RENEWAL -> renewKey();
                case EXPULSION -> expel();
                case RECOVERY -> recover();
                case BACKUP -> new BackupChecks(group).takeBackup(honestKeys().get(0));
                case CRASH ->
                    outage(random.pick(List.of(DiskOutcome.KILLED, DiskOutcome.SYNCED_PREFIX, DiskOutcome.TORN)));
                case LOST_DISK -> outage(DiskOutcome.LOST_DIRECTORY);
                case UNWRITABLE_HISTORY -> unmountHistory();

                case RELAY -> IntStream.range(0, 3).forEach(unused -> business.relay(group));
            }
            awaitRest();
        }
        trade();
        List<String> convicted =
                Lists.transform(oracle.reference().faultRecord().convictions(), Conviction::party);
        Breach.unless(
                convicted.equals(List.of(hostile)), "I24", "the record convicts %s instead of %s", convicted, hostile);
        tryUnfitReleases();
        tell("audit");
        new HistoryChecks(group, lostHistories).audit();
        if (random.below(3) == 0) {
            shortenHistory(random.pick(group.machines));
        }
        if (keysPerParty > Siege.KEYS) {
            besiege(random.pick(group.machines));
        }
    }

    private void shortenHistory(PartyMachine machine)
            throws IOException, InterruptedException, MalformedStateException {
        tell("cold storage");
        BatchExecutor backup = new StoredGroup(
                        new BackupChecks(group).takeBackup(honestKeys().get(0)))
                .restoreCertified(Factoring.release(Factoring.NEWEST))
                .executor();
        HistoryChecks histories = new HistoryChecks(group, lostHistories);
        histories.awaitComplete();
        machine.historyFrom = backup.sequence() + 1;
        restart(machine, release);
        long checkpointed =
                oracle.reference().sequence() + group.founding().rules().checkpointInterval();
        group.await(
                "a later checkpoint", () -> oracle.reference().sequence() > checkpointed, () -> group.advanceClocks(1));
        histories.auditShortened(machine, backup);
    }

    /** A party turns hostile, and the others expel it with its replica. */
    private void besiege(PartyMachine attacker) {
        tell("siege by " + attacker.party);
        Siege siege = new Siege(group, business, attacker.party);
        siege.run();
        business.partyKeys.remove(attacker.party);
        approve(
                business.changeTo(
                        Authority.ofParties(Maps.transformValues(business.partyKeys, Identity::id), THRESHOLD),
                        AuthorityCommands.remove(attacker.replicaId, /* mayLowerF= */ true)),
                () -> {});
        siege.free();
    }

    private void tell(String event) {
        story.add("after batch " + oracle.reference().sequence() + ": " + event);
    }

    private void trade() {
        for (int round = random.below(rounds + 1); round < rounds; round++) {
            business.round(group);
        }
    }

    private void awaitRest() throws IOException, InterruptedException {
        group.awaitRest();
        for (PartyMachine machine : group.machines) {
            machine.keepHistory();
        }
    }

    private void addMachines() {
        replicaKeys.forEach((party, key) ->
                group.machines.add(new PartyMachine(group, group.machines.size(), party, key, release)));
    }

    private List<Identity> honestKeys() {
        return List.copyOf(Maps.filterKeys(business.partyKeys, party -> !party.equals(hostile))
                .values());
    }

    private void found() throws IOException {
        tell("founding, with " + hostile + " as the hostile party");
        addMachines();
        for (PartyMachine machine : group.machines) {
            FirstBoot.init(machine.disk);
            machine.disk.settle();
            machine.start();
        }
        group.awaitRest();
        group.advanceClocks(0);
        business.partyKeys.values().forEach(this::permitClients);
        // Each hotfix of the audit changes the outcome of one of these.
        group.call(
                honestKeys().get(0),
                RequestDraws.named(new Offer(Book.INVOICES, 0, 10, "bolt", "first", 1, "", false, Ending.SUCCEED)));
        group.call(honestKeys().get(0), RequestDraws.named(new ListStamps()));
        if (random.below(8) == 0) {
            RequestedOperation tooLarge = RequestDraws.named(new Compute(0, Limits.RESULT_BYTES_MAX));
            group.call(honestKeys().get(0), tooLarge);
            group.awaitRest();
            oracle.checkRead(group.machines.get(0).state(), ClientId.AUTHORITY, tooLarge);
        }
        trade();
    }

    private void permitClients(Identity party) {
        group.order(List.of(group.sign(
                party,
                Stream.generate(() -> business.permit(group, party, business.newKey(group)))
                        .limit(2)
                        .toList())));
    }

    /** The parties restart one by one, and the first may go back for a while. A release may skip a version. */
    private void upgrade() throws IOException {
        int next = Math.min(Factoring.NEWEST, release + (random.below(5) == 0 ? 2 : 1));
        List<PartyMachine> left = new ArrayList<>(group.machines);
        if (random.below(3) == 0) {
            restart(left.get(0), next);
            restart(left.get(0), release);
        }
        while (next > release && !left.isEmpty()) {
            Breach.unless(
                    oracle.version() == release,
                    "I22",
                    "version %s is in force before all have announced it",
                    oracle.version());
            restart(left.remove(random.below(left.size())), next);
        }
        group.await("version " + next, () -> oracle.version() == next, () -> group.advanceClocks(1));
        release = next;
    }

    private void tryUnfitReleases() throws MalformedStateException {
        oracle.checkUnfit(group.config(), Factoring.release(release - 1), "an older release");
        oracle.checkUnfit(group.config(), Factoring.release(release).subList(0, 2), "a release that lacks a service");
        for (Hotfix hotfix : Hotfix.values()) {
            if (hotfix.changesDeclarations() && random.below(3) == 0) {
                oracle.checkUnfit(group.config(), Factoring.release(release, hotfix), "the hotfix " + hotfix);
            }
        }
    }

    /** A replica cannot create history files for a while. It must go on, and fill the hole later. */
    private void unmountHistory() throws IOException {
        Path folder = random.pick(group.machines).historyFolder;
        Path away = Files.move(folder, group.newPath());
        trade();
        Files.move(away, folder);
        group.pass(TimeUnit.SECONDS.toMicros(1));
        group.advanceClocks(1);
    }

    private void restart(PartyMachine machine, int installed) throws IOException {
        machine.crash();
        machine.disk.apply(DiskOutcome.KILLED);
        machine.install(installed);
        machine.start();
        group.awaitRest();
        business.round(group);
    }

    /** A replica is down for a while, and finds its history damaged too. Its peers must have the batches that it loses. */
    private void outage(DiskOutcome found) throws IOException, InterruptedException {
        HistoryChecks histories = new HistoryChecks(group, lostHistories);
        histories.awaitComplete();
        PartyMachine machine = random.pick(group.machines);
        group.queue.after(random.below(5_000), machine::crash);
        business.round(group);
        trade();
        machine.disk.apply(found);
        if (found == DiskOutcome.LOST_DIRECTORY && random.below(2) == 0) {
            MoreFiles.deleteRecursively(machine.historyFolder, RecursiveDeleteOption.ALLOW_INSECURE);
        } else {
            histories.damage(machine.historyFolder);
        }
        machine.start();
        awaitVoting(machine);
    }

    /** A replica may rejoin only once in some batches, so the clocks keep the group busy. */
    private void awaitVoting(PartyMachine machine) {
        group.await("a replica to rejoin", machine::isVoting, () -> group.advanceClocks(1));
    }

    private void renewKey() throws IOException, InterruptedException {
        HistoryChecks histories = new HistoryChecks(group, lostHistories);
        Optional<Path> earlier = random.below(4) == 0 ? Optional.of(histories.completeCopy()) : Optional.empty();
        SortedMap<String, Identity> next = new TreeMap<>(business.partyKeys);
        next.put(random.pick(List.copyOf(next.keySet())), keys.identity("party"));
        handOver(next);
        if (earlier.isPresent()) {
            histories.auditOutdated(earlier.get());
        }
    }

    private void handOver(SortedMap<String, Identity> next) {
        decide(business.changeTo(Authority.ofParties(Maps.transformValues(next, Identity::id), THRESHOLD)));
        business.follow(next);
        Map<ClientId, String> parties = oracle.reference().configuration().parties();
        Breach.unless(
                parties.size() == next.size()
                        && next.entrySet().stream()
                                .allMatch(each -> each.getKey()
                                        .equals(parties.get(each.getValue().id()))),
                "I28",
                "the authority has passed to %s",
                parties);
    }

    /** Three honest parties approve a new configuration. Business goes on while the replicas endorse it. */
    private void decide(AuthorityCommands.Command change) {
        approve(change, () -> business.round(group));
    }

    private void approve(AuthorityCommands.Command change, Runnable meanwhile) {
        long number = oracle.reference().configuration().number() + 1;
        group.order(honestKeys().stream()
                .skip(honestKeys().size() - (long) THRESHOLD)
                .map(key -> group.sign(key, List.of(business.ofAuthority(change))))
                .toList());
        meanwhile.run();
        group.await(
                "configuration " + number,
                () -> oracle.reference().configuration().number() == number,
                () -> {});
    }

    /** The hostile replica is convicted of a false answer. A newcomer then takes its party's place, and its own. */
    private void expel() throws IOException {
        PartyMachine old =
                group.machines.stream().filter(group.forger::runs).findFirst().orElseThrow();
        group.call(honestKeys().get(0), RequestDraws.named(new Summarize()));
        Execution batch = oracle.outcomes().descendingMap().values().stream()
                .map(ConsortiumOracle.Outcome::execution)
                .filter(each -> !each.leaves().isEmpty())
                .findFirst()
                .orElseThrow();
        ByteString accusation = CoreCommands.accuseOfReply(
                old.sign(group.forger.withFalseAnswer(batch, 0), 0), Limits.ACCUSATION_BYTES_MAX);
        group.call(honestKeys().get(0), new RequestedOperation(CoreCommands.TAG, accusation));
        SortedMap<String, Identity> next = new TreeMap<>(business.partyKeys);
        next.remove(hostile);
        next.put(NEWCOMER, keys.identity("party"));
        decide(AuthorityCommands.remove(old.replicaId, /* mayLowerF= */ true).runBy(hostile));
        old.crash();
        handOver(next);
        permitClients(requireNonNull(next.get(NEWCOMER)));
        PartyMachine newcomer = new PartyMachine(group, old.replicaId, NEWCOMER, keys.identity(NEWCOMER), release);
        decide(AuthorityCommands.add(old.replicaId, newcomer.key.id(), "").runBy(NEWCOMER));
        group.machines.set(old.replicaId, newcomer);
        group.forger.keepKeyOf(old);
        newcomer.start();
        awaitVoting(newcomer);
    }

    /** The group is lost some time after a copy was made. The honest parties found its successor on that copy. */
    private void recover() throws IOException, InterruptedException, MalformedStateException {
        BackupChecks backups = new BackupChecks(group);
        Path source = random.below(2) == 0
                ? backups.takeBackup(honestKeys().get(0))
                : backups.copyFolders(honestKeys().get(0), this::trade);
        trade();
        HistoryChecks histories = new HistoryChecks(group, lostHistories);
        histories.awaitComplete();
        if (random.below(3) == 0
                && oracle.reference().sequence() > 2L * group.founding().rules().checkpointInterval()) {
            histories.audit();
        }
        lostHistories.add(random.pick(group.machines).historyFolder);
        group.close();
        Instant now = Instant.EPOCH.plus(oracle.reference().agreedTimeMicros(), ChronoUnit.MICROS);
        List<Path> later = random.below(3) == 0 ? List.of(lostHistories.get(lostHistories.size() - 1)) : List.of();
        Backups.Rebuilt rebuilt = Backups.rebuild(
                source,
                Backups.OldGroup.of(group.founding()).withHistories(later),
                cards(business.partyKeys, now),
                drawRules(),
                Factoring.release(release).toArray(Mount[]::new));
        Breach.unless(
                later.isEmpty()
                        || rebuilt.recovery().sequence() == oracle.reference().sequence(),
                "I30",
                "a recovery loses batches that its history has");
        List<Consent> consents = replicaKeys.entrySet().stream()
                .filter(each -> !each.getKey().equals(hostile))
                .map(each -> rebuilt.consent(requireNonNull(business.partyKeys.get(each.getKey())), each.getValue()))
                .toList();
        tryFalseConsents(rebuilt, consents);
        List<GroupConfig> copies = new ArrayList<>();
        for (Identity key : replicaKeys.values()) {
            copies.add(rebuilt.complete(consents, key.id(), Files.createDirectory(group.newPath())));
        }
        group = new PartyGroup(
                GroupConfig.load(copies.get(0).keyFolder().resolve(GroupConfig.FILE_NAME)),
                hostile,
                keys,
                oracle,
                random);
        addMachines();
        for (PartyMachine machine : group.machines) {
            BackupChecks.load(
                    GroupFolder.replica(copies.get(machine.replicaId).keyFolder(), machine.replicaId), machine.disk);
            machine.start();
        }
        oracle.recovered(group.founding(), group.machines.get(0).state().snapshot());
        if (Files.isDirectory(source) && later.isEmpty()) {
            business.round(group);
            new BackupChecks(group).checkBeside(source);
        }
    }

    /** Two true consents found nothing, whatever comes with them. */
    private void tryFalseConsents(Backups.Rebuilt rebuilt, List<Consent> consents) throws IOException {
        Consent third = consents.get(2);
        List<Consent> given = new ArrayList<>(consents.subList(0, 2));
        given.addAll(random.pick(List.of(
                List.of(),
                List.of(consents.get(0)),
                List.of(new Consent(
                        third.party(),
                        third.successor(),
                        third.sequence(),
                        third.state(),
                        third.key(),
                        third.signature(),
                        consents.get(0).vote())))));
        try {
            rebuilt.complete(
                    given, requireNonNull(replicaKeys.get(third.party())).id(), Files.createDirectory(group.newPath()));
        } catch (IllegalArgumentException e) {
            return;
        }
        throw new Breach("I28", "a group is recovered with only two true consents");
    }

    @Override
    public void close() {
        group.close();
    }
}
