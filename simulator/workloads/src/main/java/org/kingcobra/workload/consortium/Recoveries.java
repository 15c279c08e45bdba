package org.kingcobra.workload.consortium;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.sim.check.InvariantId.CORE_RULES;
import static org.kingcobra.sim.check.InvariantId.ONE_VOTE;
import static org.kingcobra.sim.check.InvariantId.TRUE_RECORDS;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.admin.Consent;
import org.kingcobra.bft.admin.Consortium;
import org.kingcobra.bft.admin.PartyCard;
import org.kingcobra.bft.internal.runtime.GroupFolder;
import org.kingcobra.bft.internal.runtime.remote.LostGroup;
import org.kingcobra.bft.internal.runtime.remote.PartyRecovery;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.sim.internal.script.ScriptedReplica;
import org.kingcobra.sim.random.RandomStream;

/**
 * The group is lost some time after a copy was made. The honest parties bootstrap its successor on that copy, with new
 * cards.
 */
final class Recoveries {
    /** A history folder of each lost group. */
    final List<Path> lostHistories = new ArrayList<>();

    private final PartyTraffic business;

    Recoveries(PartyTraffic business) {
        this.business = business;
    }

    /**
     * Returns the successor. It has every command from before this call.
     *
     * @param trade the business of the lost group, of which the successor may lack some
     */
    GroupDriver recover(GroupDriver lost, GroupConfig.Rules rules, Runnable trade)
            throws IOException, InterruptedException, MalformedStateException {
        RandomStream random = lost.random;
        BackupChecks backups = new BackupChecks(lost);
        Path source = random.below(2) == 0
                ? backups.takeBackup(business.operator(lost))
                : backups.copyFolders(business.operator(lost), trade);
        trade.run();
        HistoryChecks histories = new HistoryChecks(lost, lostHistories);
        histories.awaitComplete();
        if (random.below(6) == 0
                && lost.oracle.reference().state().sequence()
                        > 2L * lost.initialConfig().rules().checkpointInterval()) {
            histories.audit();
        }
        Path history = random.pick(lost.machines).history.folder();
        lostHistories.add(history);
        List<Path> later = random.below(3) == 0 ? List.of(history) : List.of();
        // Its checkpoint may be newer than that of the source, but must not displace the history's batches.
        List<Path> cut = later.isEmpty() ? List.of() : List.of(backups.takeCutBackup());
        lost.pass(0); // It reports a violation of the last step.
        lost.close();
        List<Path> honest = new ArrayList<>(Files.isDirectory(source) ? List.of() : List.of(source));
        if (honest.isEmpty() || !later.isEmpty()) {
            honest.add(0, lost.newPath());
            new LostGroup(
                            List.of(source),
                            Optional.of(lost.initialConfig()),
                            lost.oracle.release(lost.oracle.version()))
                    .convert(later, honest.get(0), warning -> {});
        }
        if (random.below(4) == 0) {
            tryForgedCard(lost, honest);
        }
        Consortium parties = lost.cards.signAll(business.partyKeys, lost.agreedTime());
        tryFork(lost, honest.get(0), parties);
        Backups.Rebuilt rebuilt = rebuildAmongForgeries(lost, honest, cut, parties, rules);
        InvariantViolationException.unless(
                later.isEmpty()
                        || rebuilt.recovery().sequence()
                                == lost.oracle.reference().state().sequence(),
                TRUE_RECORDS,
                "a recovery loses batches that its history has");
        GroupDriver successor = found(lost, parties, rebuilt);
        if (Files.isDirectory(source) && later.isEmpty()) {
            business.round(successor);
            new BackupChecks(successor).checkBeside(source);
        }
        successor.awaitRest();
        return successor;
    }

    /**
     * Further backups must change nothing: the new group's id covers all that a recovery takes from the longest, which is first.
     * Nor may it matter how the certified pieces of that backup are spread over files.
     */
    private static Backups.Rebuilt rebuildAmongForgeries(
            GroupDriver lost, List<Path> honest, List<Path> cut, Consortium parties, GroupConfig.Rules rules)
            throws IOException, MalformedStateException {
        Backups.OldGroup old = Backups.OldGroup.of(lost.initialConfig());
        Backups.Recovery alone =
                rebuild(lost, honest.subList(0, 1), old, parties, rules).recovery();
        ByteString real = ByteString.copyFrom(Files.readAllBytes(honest.get(0)));
        List<Path> all = new ArrayList<>(honest);
        List<ByteString> forgeries = new ArrayList<>(List.of(lost.forger.flipped(real)));
        if (lost.random.below(2) == 0) {
            all.remove(0);
            forgeries.addAll(lost.forger.scatteredBackups(real, alone.sequence()));
        } else {
            forgeries.add(lost.forger.alteredBackup(real, alone.sequence()));
            forgeries.add(lost.forger.misleadingBackup(real));
        }
        all.addAll(lost.random.below(all.size() + 1), cut);
        for (ByteString forged : forgeries) {
            all.add(lost.random.below(all.size() + 1), Files.write(lost.newPath(), forged.toByteArray()));
        }
        try {
            // A forged note looks like a wrong release, so the operator must accept it.
            Backups.Rebuilt rebuilt = rebuild(lost, all, old.acceptingDifferentResults(), parties, rules);
            InvariantViolationException.unless(
                    rebuilt.recovery().genesis().equals(alone.genesis()),
                    TRUE_RECORDS,
                    "a further backup changes the recovery of batch %s, which now reaches batch %s",
                    alone.sequence(),
                    rebuilt.recovery().sequence());
            return rebuilt;
        } catch (IOException e) {
            throw new InvariantViolationException(
                    TRUE_RECORDS, "a further backup prevents a recovery: " + e.getMessage());
        }
    }

    /** Only more than f faulty replicas can fork a backup. The recovery must then stop, and name both files. */
    private static void tryFork(GroupDriver lost, Path honest, Consortium parties) throws IOException {
        Optional<ByteString> fork = lost.forger.forkedBackup(ByteString.copyFrom(Files.readAllBytes(honest)));
        if (fork.isEmpty()) {
            return;
        }
        List<Path> both = new ArrayList<>(List.of(honest));
        both.add(lost.random.below(2), Files.write(lost.newPath(), fork.get().toByteArray()));
        try {
            rebuild(
                    lost,
                    both,
                    Backups.OldGroup.of(lost.initialConfig()),
                    parties,
                    lost.initialConfig().rules());
        } catch (IOException e) {
            InvariantViolationException.unless(
                    String.valueOf(e.getMessage()).contains(both.get(0) + " and " + both.get(1) + " contradict"),
                    TRUE_RECORDS,
                    "a recovery does not name the two backups of a fork");
            return;
        }
        throw new InvariantViolationException(TRUE_RECORDS, "a recovery chooses a branch of a fork");
    }

    private static Backups.Rebuilt rebuild(
            GroupDriver lost, List<Path> backups, Backups.OldGroup old, Consortium parties, GroupConfig.Rules rules)
            throws IOException {
        return new PartyRecovery(
                backups, old, parties, rules, lost.oracle.release(lost.oracle.version()), stopped -> {});
    }

    private GroupDriver found(GroupDriver lost, Consortium parties, Backups.Rebuilt rebuilt)
            throws IOException, MalformedStateException {
        List<Consent> consents = parties.cards().stream()
                .filter(card -> !lost.forger.parties.contains(card.party()))
                .limit(parties.threshold())
                .map(card -> rebuilt.consent(
                        business.keyOf(card.party()),
                        lost.cards.holderOf(card.replicaKey()).key()))
                .toList();
        tryFalseConsents(lost, rebuilt, consents, parties.cards().get(0));
        SortedMap<String, Path> folders = new TreeMap<>();
        for (PartyCard card : parties.cards()) {
            folders.put(
                    card.party(),
                    rebuilt.complete(consents, card.replicaKey(), Files.createDirectory(lost.newPath()))
                            .keyFolder());
        }
        GroupConfig config = GroupConfig.load(folders.values().iterator().next().resolve(GroupConfig.FILE_NAME));
        GroupDriver successor = new GroupDriver(config, lost.adversary, lost.cards, lost.oracle, lost.random);
        for (ScriptedReplica machine : successor.addMachines(config.chain())) {
            BackupChecks.load(
                    GroupFolder.replica(requireNonNull(folders.get(machine.party)), machine.replicaId), machine.disk);
            machine.start();
        }
        lost.oracle.recovered(config, successor.machines.get(0).snapshot());
        return successor;
    }

    /** A hostile party makes a card in a rival's name. */
    private void tryForgedCard(GroupDriver lost, List<Path> backups) {
        Map<String, Identity> keys = new TreeMap<>(business.partyKeys);
        keys.put(lost.random.pick(business.honestParties(lost)), lost.keys.identity("forged"));
        try {
            rebuild(
                    lost,
                    backups,
                    Backups.OldGroup.of(lost.initialConfig()),
                    lost.cards.signAll(keys, lost.agreedTime()),
                    lost.initialConfig().rules());
        } catch (IOException e) {
            return;
        }
        throw new InvariantViolationException(
                ONE_VOTE, "a recovery accepts a card that one party has made in another's name");
    }

    /** With one true consent too few, the parties found nothing, whatever comes in its place. */
    private static void tryFalseConsents(
            GroupDriver lost, Backups.Rebuilt rebuilt, List<Consent> consents, PartyCard own) throws IOException {
        List<Consent> given = new ArrayList<>(consents);
        Consent missing = given.remove(0);
        given.addAll(lost.random.pick(List.of(
                List.of(),
                List.of(given.get(0)),
                List.of(new Consent(
                        missing.party(),
                        missing.successor(),
                        missing.sequence(),
                        missing.state(),
                        missing.key(),
                        missing.signature(),
                        given.get(0).vote())))));
        try {
            rebuilt.complete(given, own.replicaKey(), Files.createDirectory(lost.newPath()));
        } catch (IllegalArgumentException e) {
            return;
        }
        throw new InvariantViolationException(CORE_RULES, "a group is recovered with too few true consents");
    }
}
