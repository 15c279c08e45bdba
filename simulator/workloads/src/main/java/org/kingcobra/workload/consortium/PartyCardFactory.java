package org.kingcobra.workload.consortium;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.sim.check.InvariantId.ONE_VOTE;

import com.google.common.collect.Lists;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.kingcobra.bft.admin.Consortium;
import org.kingcobra.bft.admin.PartyCard;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.internal.kernel.Keys;
import org.kingcobra.sim.random.RandomStream;

/** Makes the parties' cards, and knows who really holds each replica's key, whatever a configuration claims. */
final class PartyCardFactory {
    record Holder(String party, Identity key) {}

    final Keys keys;

    private final RandomStream random;
    private final Map<ClientId, Holder> holders = new TreeMap<>();

    PartyCardFactory(RandomStream random) {
        this.random = random;
        this.keys = new Keys.RealKeys(random);
    }

    /** A card with new keys for the party's replicas. Some cards bring a standby. */
    PartyCard sign(String party, Identity key, Instant now) {
        Identity replica = newReplicaKey(party);
        PartyCard card = PartyCard.sign(party, key, replica, newAddress(), now);
        return random.below(6) == 0 ? card.withStandby(newReplicaKey(party), newAddress(), key, replica) : card;
    }

    /** A new card of each party. A quorum of the parties must approve a change. */
    Consortium signAll(Map<String, Identity> parties, Instant now) {
        return new Consortium(
                parties.entrySet().stream()
                        .map(each -> sign(each.getKey(), each.getValue(), now))
                        .toList(),
                new GroupSize(parties.size()).quorum());
    }

    Identity newReplicaKey(String party) {
        Identity key = keys.identity(party);
        holders.put(key.id(), new Holder(party, key));
        return key;
    }

    /** An address for the newest replica key. */
    Address newAddress() {
        return Address.parse("host" + holders.size() + ".example:7000");
    }

    Holder holderOf(ClientId replicaKey) {
        return requireNonNull(holders.get(replicaKey));
    }

    /** Checks {@code one-vote}: each voter belongs to a party of the configuration, and no two belong to the same. */
    void checkVotes(Configuration configuration) {
        List<String> voting = Lists.transform(
                configuration.voters(),
                id -> holderOf(configuration.key(id).orElseThrow()).party());
        InvariantViolationException.unless(
                Set.copyOf(voting).size() == voting.size()
                        && configuration.parties().values().containsAll(voting),
                ONE_VOTE,
                "the votes of configuration %s belong to %s",
                configuration.number(),
                voting);
    }
}
