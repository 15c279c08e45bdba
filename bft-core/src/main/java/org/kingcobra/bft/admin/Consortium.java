package org.kingcobra.bft.admin;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;

/**
 * Parties that bootstrap or recover a group from public keys. Equal cards and terms give equal groups, whoever computes
 * them.
 *
 * @param cards one for each party. They are kept in the order of the names, which is that of the replica ids
 * @param threshold how many parties must approve a change. It is a majority
 */
public record Consortium(List<PartyCard> cards, int threshold) {
    /**
     * Sorts and checks the cards.
     *
     * @throws IllegalArgumentException if a name, key or address is repeated, or a number is out of range
     */
    public Consortium {
        cards = ImmutableList.sortedCopyOf(Comparator.comparing(PartyCard::party), cards);
        Map<Object, String> holders = new LinkedHashMap<>();
        for (PartyCard card : cards) {
            checkArgument(
                    holders.put(card.party(), card.party()) == null,
                    "the party %s has two cards: give each party's card once",
                    card.party());
            for (Object own : List.of(card.key(), card.replicaKey(), card.address())) {
                String other = holders.put(own, card.party());
                checkArgument(
                        other == null,
                        "the cards of %s and %s share %s: ask for a new card",
                        other,
                        card.party(),
                        own instanceof Address ? "an address" : "a key");
            }
        }
        checkArgument(
                !cards.isEmpty() && cards.size() <= Authority.KEYS_MAX,
                "expected 1 to %s cards, got %s",
                Authority.KEYS_MAX,
                cards.size());
        checkArgument(
                threshold > cards.size() / 2 && threshold <= cards.size(),
                "expected a threshold from %s to %s, got %s",
                cards.size() / 2 + 1,
                cards.size(),
                threshold);
    }

    /**
     * A new group. It serves only the clients that a party has permitted. Nothing is written.
     *
     * @param settings as {@link GroupConfig#services}. The group's id covers them, so they never change
     */
    public GroupConfig found(GroupConfig.Rules rules, Map<String, String> settings, Path keyFolder) {
        SortedMap<ClientId, String> parties = new TreeMap<>();
        SortedMap<Integer, Address> addresses = new TreeMap<>();
        Digest.Hasher nonce = Digest.hasher();
        for (PartyCard card : cards) {
            parties.put(card.key(), card.party());
            addresses.put(addresses.size(), card.address());
            nonce.addSized(ByteString.copyFromUtf8(card.text()));
        }
        List<String> operators = new ArrayList<>(Lists.transform(cards, PartyCard::party));
        List<ClientId> standbys = new ArrayList<>();
        for (PartyCard card : cards) {
            card.standby().ifPresent(standby -> {
                operators.add(card.party());
                standbys.add(standby.key());
                addresses.put(addresses.size(), standby.address());
            });
        }
        Charter charter = new Charter(parties, operators, new TreeMap<>(settings), Optional.empty());
        Genesis genesis = new Genesis(
                        rules.commitIn(nonce.digest().bytes()),
                        Lists.transform(cards, PartyCard::replicaKey),
                        List.copyOf(parties.keySet()),
                        threshold)
                .withStandbys(standbys)
                .withCharter(charter);
        return new GroupConfig(
                genesis, ConfigurationChain.of(genesis), rules, addresses, charter.settings(), keyFolder);
    }
}
