package org.kingcobra.bft.internal.execution.governance;

import static java.util.stream.Collectors.joining;

import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.storage.state.Holder;
import org.kingcobra.bft.internal.storage.state.Holder.Share;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.storage.state.StorageBudget;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.model.ClientId;

/**
 * The share of each party and the allowance of each client (docs/explanation/parties.md). The parties' weights and their allowances for
 * customers are replicated state. No limit here depends on what anybody stores.
 *
 * <p>The parties divide seven eighths of a resource. The rest is for the authority, the reserves and the retained events.
 */
public final class Shares {
    private static final int EIGHTHS_OF_PARTIES = 7;
    private static final Share OF_AUTHORITY = new Share(1, 16);
    private static final int WEIGHT_MAX = 1_000;

    /** Ten payments a day take about 3 MB during the ledger's default retention. */
    private static final long DEFAULT_ALLOWANCE_BYTES_MAX = 4 << 20;

    private static final long DEFAULT_ALLOWANCE_BYTES_MIN = 64 << 10;

    /** In a small store, the default allowance is this part of it. So the share of one of four parties takes over a thousand. */
    private static final int ALLOWANCES_PER_STORE = 5_120;

    private final StorageBudget storage;
    private final Configurations configurations;
    private final PartyKeys parties;
    private final PermitTable permits;
    private final PermittedClients permitted;

    /** A party without an entry has the weight 1. */
    private final ReplicatedMap<String, Long> weights;

    /** By party. A party without an entry has the default. */
    private final ReplicatedMap<String, Long> allowanceBytes;

    public Shares(
            StateSpace space,
            Configurations configurations,
            PartyKeys parties,
            PermitTable permits,
            PermittedClients permitted) {
        this.storage = space.journal().storage();
        this.configurations = configurations;
        this.parties = parties;
        this.permits = permits;
        this.permitted = permitted;
        weights = space.map("storage-weights", Codec.STRING, Codec.LONG);
        allowanceBytes = space.map("allowances", Codec.STRING, Codec.LONG);
    }

    /** Takes over the weights and allowances of a recovered group. */
    public void inherit(Shares old) {
        old.weights.view().forEach(weights::put);
        old.allowanceBytes.view().forEach(allowanceBytes::put);
    }

    /** The limits of a client, or of a keyless account such as the authority. */
    public Holder holderOf(ClientId client) {
        Optional<Permit> permit = permits.find(client).filter(found -> found.state() != Permit.State.UNLISTED);
        if (permit.isPresent()) {
            return holderOf(permit.get());
        } else if (parties.partyCount() == 0) {
            return permitted.isRestricted() ? of(client, "", Holder.NO_ALLOWANCE, false) : Holder.unlisted(client);
        } else if (client.isKeyless()) {
            return new Holder(client, Optional.empty(), "", Optional.of(OF_AUTHORITY), Holder.NO_ALLOWANCE, false);
        }
        return parties.ownerOf(client)
                .map(party -> of(client, party, Holder.NO_ALLOWANCE, /* isWaived= */ false))
                .orElseGet(() -> Holder.unlisted(client));
    }

    private Holder holderOf(Permit permit) {
        long ofKind = permit.isCustomer() ? allowanceOfCustomers(permit.party()) : Holder.NO_ALLOWANCE;
        return of(
                permit.client(),
                permit.party(),
                permit.allowanceBytes() > 0 ? permit.allowanceBytes() : ofKind,
                permit.state() == Permit.State.DROPPED || permit.state() == Permit.State.BANNED);
    }

    private Holder of(ClientId client, String party, long allowance, boolean isWaived) {
        return new Holder(
                client, Optional.of(parties.accountOf(party)), party, Optional.of(shareOf(party)), allowance, isWaived);
    }

    /** The share of a party, which is nothing once it has left. A single owner has the empty name. */
    public Share shareOf(String party) {
        if (parties.partyCount() == 0) {
            return Share.WHOLE;
        } else if (party.isEmpty()) {
            return OF_AUTHORITY; // A client that belongs to no party is the authority's own.
        }
        long own = 0;
        long all = 0;
        for (String each : present()) {
            long weight = weightOf(each);
            own += each.equals(party) ? weight : 0;
            all += weight;
        }
        return new Share(EIGHTHS_OF_PARTIES * own, 8 * all);
    }

    private Collection<String> present() {
        return configurations.chain().newest().parties().values();
    }

    private long weightOf(String party) {
        return weights.size() == 0 ? 1 : weights.getOrDefault(party, 1L);
    }

    private long allowanceOfCustomers(String party) {
        return allowanceBytes.getOrDefault(
                party,
                Math.max(
                        DEFAULT_ALLOWANCE_BYTES_MIN,
                        Math.min(DEFAULT_ALLOWANCE_BYTES_MAX, storage.bytesMax() / ALLOWANCES_PER_STORE)));
    }

    /** Sets the allowance of those customers of a party that have none of their own. Zero restores the default. */
    public void setAllowance(String party, long bytes) {
        if (bytes > 0) {
            allowanceBytes.put(party, bytes);
        } else if (allowanceBytes.contains(party)) {
            allowanceBytes.remove(party);
        }
    }

    /** The value of the setting {@code storageWeights}, such as {@code acme:3,bolt:1}. */
    public String weights() {
        return present().stream()
                .sorted()
                .map(party -> party + ":" + weightOf(party))
                .collect(joining(","));
    }

    /** Replaces all weights, or throws as {@link #parseWeights} does. */
    public void setWeights(String text) {
        Map<String, Long> next = parseWeights(text);
        List.copyOf(weights.view().keySet()).forEach(weights::remove);
        next.forEach(weights::put);
    }

    /** Throws a {@link RefusedException} unless the text names each party once, so that every approver sees all shares. */
    public Map<String, Long> parseWeights(String text) {
        Map<String, Long> parsed = new TreeMap<>();
        List<String> items = Splitter.on(',').splitToList(text);
        for (String item : items) {
            int colon = item.lastIndexOf(':');
            Long weight = colon < 0 ? null : Longs.tryParse(item.substring(colon + 1));
            if (weight != null && weight >= 1 && weight <= WEIGHT_MAX) {
                parsed.put(item.substring(0, colon), weight);
            }
        }
        RefusedException.unless(
                items.size() == present().size() && parsed.keySet().containsAll(present()),
                CoreStatus.MALFORMED_COMMAND,
                CoreReason.INVALID_WEIGHTS.with(WEIGHT_MAX, weights()));
        return parsed;
    }
}
