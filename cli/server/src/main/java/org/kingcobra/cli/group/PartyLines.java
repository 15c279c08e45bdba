package org.kingcobra.cli.group;

import com.google.common.base.Ascii;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupStatus;
import org.kingcobra.bft.PartyUsage;
import org.kingcobra.bft.Permit;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.LedgerQueries;

/** Describes the parties' keys and holdings to an operator. */
final class PartyLines {
    private static final int KEYS_PER_QUERY = 64;

    private PartyLines() {}

    /** The thread time is the median of the replicas' reports, so that a faulty replica cannot blame a rival. */
    static String of(PartyUsage usage, GroupStatus status) {
        long[] seconds = status.replicas().stream()
                .filter(GroupStatus.MemberStatus::votes)
                .map(replica -> replica.report().map(own -> own.threadTime().get(usage.party())))
                .mapToLong(time -> time.map(Duration::toSeconds).orElse(0L))
                .sorted()
                .toArray();
        return "party " + usage.party() + (usage.isSuspended() ? ", suspended: " : ": ") + usage.keys() + " of "
                + usage.keysMax() + " client keys, " + (usage.storedBytes() >> 10) + " KiB stored, "
                + (usage.orderedBytes() >> 20) + " MiB ordered (" + (usage.disputableBytes() >> 20) + " disputable), "
                + seconds[seconds.length / 2] + " s of thread time";
    }

    /** The oldest permit comes first, so a thief's permits stand together. */
    static String of(List<Permit> permits, Map<String, ClientId> names) {
        Map<ClientId, String> byKey = new TreeMap<>();
        names.forEach((name, key) -> byKey.putIfAbsent(key, name));
        return permits.isEmpty()
                ? "This party has no clients."
                : permits.stream()
                        .sorted(Comparator.comparingLong(Permit::batch))
                        .map(permit -> "batch " + permit.batch() + " "
                                + permit.key().toHex() + " "
                                + SafeText.line(byKey.getOrDefault(permit.key(), "(no name)")) + ": "
                                + Ascii.toLowerCase(permit.state().name())
                                + (permit.hasConsented() ? "" : ", without its consent"))
                        .collect(Collectors.joining("\n"));
    }

    /** A warning if a leaving party holds coins. Only the party itself can list its clients, so others count its own keys alone. */
    static Optional<String> strandedCoins(String party, Client client, GroupAuthority authority) {
        Map<ClientId, String> parties = authority.configuration().parties();
        List<ClientId> keys =
                new ArrayList<>(Maps.filterValues(parties, party::equals).keySet());
        if (keys.contains(client.id())) {
            authority.permits().forEach(permit -> keys.add(permit.key()));
        }
        long value = Lists.partition(keys, KEYS_PER_QUERY).stream()
                .flatMap(some -> client.submit(new LedgerQueries.BalancesOf(some)).join().value().stream())
                .flatMap(List::stream)
                .mapToLong(LedgerQueries.Balance::value)
                .sum();
        return value == 0
                ? Optional.empty()
                : Optional.of(party + " holds coins worth at least " + value
                        + ": pay them out before the last approval. Afterwards only the authority can collect them");
    }
}
