package org.kingcobra.cli.group;

import static com.google.common.base.Preconditions.checkArgument;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.KeyFolder;
import org.kingcobra.bft.admin.Consortium;
import org.kingcobra.bft.admin.PartyCard;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.GroupSize;
import picocli.CommandLine.Option;

/** The options that name the parties of a new or recovered group. */
final class CardOptions {
    @Option(
            names = "--cards",
            arity = "1..*",
            paramLabel = "FILE",
            description = "the public card of each party, as written by 'kingcobra party'; with this option, no private"
                    + " keys are generated")
    private List<Path> files = List.of();

    @Option(
            names = "--threshold",
            paramLabel = "K",
            description = "with --cards: how many parties must approve a change (default: a quorum, such as 3 of 4)")
    Optional<Integer> threshold = Optional.empty();

    /** Empty for a group of one owner. If the target folder has a party's keys, its own card must be among the cards. */
    Optional<Consortium> read(NewGroupOptions target) throws IOException {
        if (files.isEmpty()) {
            checkArgument(threshold.isEmpty(), "--threshold needs --cards");
            return Optional.empty();
        }
        checkArgument(
                !target.namesReplicas(), "the cards define the replicas: leave out --replicas, --hosts and --port");
        List<PartyCard> cards = new ArrayList<>();
        for (Path file : files) {
            cards.add(PartyCard.read(file));
        }
        KeyFolder own = new KeyFolder(target.folder);
        if (own.has(KeyFolder.REPLICA)) {
            ClientId replica = own.identity(KeyFolder.REPLICA).id();
            checkArgument(
                    cards.stream().anyMatch(card -> card.replicaKey().equals(replica)),
                    "no card has the keys in %s: add your own card, and find out who has made one in your name",
                    target.folder);
        }
        return Optional.of(new Consortium(cards, threshold.orElse(new GroupSize(cards.size()).quorum())));
    }

    /** The lines that the parties compare. */
    static List<String> describe(Genesis genesis, Consortium parties) {
        List<String> lines = new ArrayList<>(List.of("group " + genesis.groupId()));
        for (PartyCard card : parties.cards()) {
            lines.add("replica " + (lines.size() - 1) + " of " + card.party() + " at " + card.address());
        }
        parties.cards()
                .forEach(card -> card.standby()
                        .ifPresent(standby -> lines.add(
                                "standby " + (lines.size() - 1) + " of " + card.party() + " at " + standby.address())));
        lines.add("It tolerates " + genesis.size().f() + " faulty, and " + parties.threshold() + " of "
                + parties.cards().size() + " parties govern it.");
        return lines;
    }
}
