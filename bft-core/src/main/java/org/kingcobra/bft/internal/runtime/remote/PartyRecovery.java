package org.kingcobra.bft.internal.runtime.remote;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Succession;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.admin.Consent;
import org.kingcobra.bft.admin.Consortium;
import org.kingcobra.bft.admin.PartyCard;
import org.kingcobra.bft.internal.archive.backup.Successor;
import org.kingcobra.bft.internal.archive.history.CertifiedHistory;
import org.kingcobra.bft.internal.runtime.GroupFolder;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;

/**
 * One party's part in a recovery. The new id covers the state that this party has rebuilt. So a party with altered code or
 * another backup arrives at another id, and its consent counts for nobody else.
 */
public final class PartyRecovery implements Backups.Rebuilt {
    /** New ids continue from the time of the newest card, so no card may come from far in the future. */
    private static final Duration CLOCK_ERROR_MAX = Duration.ofDays(1);

    private final LostGroup lost;
    private final Consumer<GroupConfig> requireStopped;
    private final List<PartyCard> cards;
    private final Succession succession;
    private final GroupConfig terms;
    private final Genesis genesis;
    private final Successor successor;

    /** The last argument throws if the old group still serves. */
    public PartyRecovery(
            List<Path> backups,
            Backups.OldGroup known,
            Consortium parties,
            GroupConfig.Rules rules,
            List<Mount> mounts,
            Consumer<GroupConfig> requireStopped)
            throws IOException {
        if (backups.stream().anyMatch(Files::isDirectory)) {
            throw new IOException("parties exchange only backups: let each convert its own folder with"
                    + " 'kingcobra backup --from FOLDER --out FILE', and specify those files");
        }
        GroupConfig old = known.config().orElseThrow();
        this.requireStopped = requireStopped;
        lost = new LostGroup(backups, known.config(), mounts).requireSameResults(known.acceptsDifferentResults());
        cards = parties.cards();
        Instant newest = Instant.EPOCH;
        for (PartyCard card : cards) {
            if (Stream.concat(Stream.of(card.replicaKey()), card.standby().map(PartyCard.Standby::key).stream())
                    .anyMatch(key -> CertifiedHistory.lineage(lost.config()).stream()
                            .anyMatch(group -> group.chain().lastWith(key).isPresent()))) {
                throw new IOException(
                        "the card of " + card.party() + " has the key of an old replica: ask for a new card");
            } else if (card.made().isAfter(Instant.now().plus(CLOCK_ERROR_MAX))) {
                throw new IOException("the card of " + card.party() + " is dated " + card.made()
                        + ": correct the clock, and ask for a new card");
            }
            newest = Comparators.max(newest, card.made());
        }
        succession = lost.succession(TimeUnit.MILLISECONDS.toMicros(newest.toEpochMilli()));
        checkParties(succession.authority(), cards, known.changes());
        terms = parties.found(
                lost.rules(Optional.of(rules).filter(wanted -> !wanted.equals(old.rules()))),
                old.services(),
                old.keyFolder());
        Genesis agreed = terms.genesis();
        genesis = new Genesis(
                        Successor.nonce(agreed.nonce()),
                        agreed.replicas(),
                        agreed.authorityKeys(),
                        agreed.authorityThreshold())
                .withStandbys(agreed.standbys())
                .withCharter(agreed.charter().withOrigin(succession.origin()));
        successor = lost.successor(genesis, terms.rules(), succession.clockMicros());
    }

    /** Anybody can make a card in any name. So each must have its party's old key, unless the caller has confirmed a change. */
    static void checkParties(Authority old, List<PartyCard> cards, Map<String, Optional<ClientId>> changes)
            throws IOException {
        Map<String, ClientId> expected = new TreeMap<>(old.keysByParty());
        changes.forEach((party, key) -> expected.compute(party, (name, before) -> key.orElse(null)));
        for (PartyCard card : cards) {
            if (!card.key().equals(expected.remove(card.party()))) {
                throw new IOException(
                        "the card of " + card.party()
                                + " has an unexpected key. That party must copy its authority.p12 into an empty folder, and make its card again there."
                                + " If the key is really new, let that party read it to you, and use --change PARTY=KEY or OldGroup.confirming");
            }
        }
        if (!expected.isEmpty()) {
            throw new IOException("the cards of " + expected.keySet()
                    + " are missing: add them, or use --change PARTY=none or OldGroup.confirming");
        }
    }

    @Override
    public Backups.Recovery recovery() {
        return lost.report(genesis, terms.rules());
    }

    @Override
    public Authority oldAuthority() {
        return succession.authority();
    }

    @Override
    public Consent consent(Identity key, Identity replicaKey) {
        requireStopped.accept(lost.config());
        int id = replicaId(replicaKey.id());
        Consent consent = new Consent(
                cards.get(id).party(),
                genesis.groupId(),
                succession.sequence(),
                succession.state(),
                key.id(),
                key.sign(Succession.statement(genesis.groupId())),
                successor.vote(id, replicaKey));
        check(consent, id);
        return consent;
    }

    private int replicaId(ClientId key) {
        int id = genesis.replicas().indexOf(key);
        checkArgument(id >= 0, "no card has the key of your replica: add your own card");
        return id;
    }

    @Override
    public GroupConfig complete(List<Consent> consents, ClientId replicaKey, Path folder) throws IOException {
        SortedMap<Integer, ByteString> votes = new TreeMap<>();
        Map<ClientId, ByteString> signatures = new TreeMap<>();
        for (Consent consent : consents) {
            int id = genesis.charter().operators().indexOf(consent.party());
            checkArgument(id >= 0, "%s has consented, but has no card: compare your cards", consent.party());
            check(consent, id);
            checkArgument(
                    votes.put(id, consent.vote()) == null, "%s has two consents: give each once", consent.party());
            if (oldAuthority().includes(consent.key())) {
                signatures.put(consent.key(), consent.signature());
            }
        }
        GroupConfig config = successor.config(terms.addresses(), folder, Optional.of(succession.with(signatures)));
        checkArgument(
                votes.size() >= genesis.size().quorum(),
                "the new group starts on the consents of %s parties, and has %s",
                genesis.size().quorum(),
                votes.size());

        String party = cards.get(replicaId(replicaKey)).party();
        Path file = folder.resolve(GroupConfig.FILE_NAME);
        if (Files.exists(file)) {
            throw new IOException(file
                    + " exists: start your replica if you have recovered already, or else use your new card's folder");
        }
        for (int id : Maps.filterValues(
                        config.chain().newest().members(),
                        member -> member.party().equals(party))
                .keySet()) {
            Path data = GroupFolder.replica(folder, id);
            if (Files.exists(data)) {
                throw new IOException(
                        data + " exists: if an interrupted recovery has left it, move the replicas' folders away");
            }
            lost.seed(successor, id, votes, data);
        }
        config.save(file);
        return config;
    }

    private void check(Consent consent, int id) {
        String party = consent.party();
        checkArgument(
                consent.sequence() == succession.sequence(),
                "%s has consented to batch %s, and your backups end with batch %s: leave its consent out."
                        + " Only if too few parties have signed your batch, exchange all backups and consent again",
                party,
                consent.sequence(),
                succession.sequence());
        checkArgument(
                consent.state().equals(succession.state()),
                "%s has consented to a state that differs from the one you rebuilt: compare your"
                        + " releases, or leave its consent out",
                party);
        checkArgument(
                consent.successor().equals(genesis.groupId()),
                "%s has consented to another group: compare the cards, the options and the old group.yaml",
                party);
        boolean isOldKey = oldAuthority().includes(consent.key())
                && oldAuthority().parties().getOrDefault(consent.key(), party).equals(party);
        checkArgument(
                isOldKey || consent.key().equals(cards.get(id).key()),
                "the consent of %s is not signed by that party's key",
                party);
        checkArgument(
                successor.isVote(id, consent.vote()),
                "the consent of %s was altered: its replica has not signed this state",
                party);
    }
}
