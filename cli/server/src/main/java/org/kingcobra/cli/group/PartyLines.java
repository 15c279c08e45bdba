package org.kingcobra.cli.group;

import com.google.common.base.Ascii;
import com.google.common.collect.Iterators;
import com.google.common.collect.Streams;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Usage;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.status.PartyUsage;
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
        return "party " + usage.party() + (usage.isSuspended() ? ", suspended: " : ": ") + usage.clients()
                + (usage.clients() == 1 ? " client, " : " clients, ") + (usage.storedBytes() >> 10) + " of "
                + (usage.shareBytes() >> 10) + " KiB stored, "
                + (usage.orderedBytes() >> 20) + " MiB ordered (" + (usage.disputableBytes() >> 20) + " disputable), "
                + seconds[seconds.length / 2] + " s of thread time";
    }

    /** The line begins with the batch, so that sorting the output puts a thief's permits together. */
    static String of(Permit permit, Usage storage, Map<ClientId, String> names) {
        String name = names.getOrDefault(permit.key(), names.getOrDefault(permit.client(), "(no name)"));
        return "batch " + permit.batch() + " " + permit.client().toHex() + " " + SafeText.line(name) + ": "
                + Ascii.toLowerCase(permit.state() + (permit.role() == Permit.Role.CLIENT ? "" : ", " + permit.role()))
                + (permit.recovery() == Permit.KeyRecovery.BY_PARTY ? ", recoverable" : "")
                + (permit.replacements() == 0
                        ? ""
                        : ", current key " + permit.key().toHex())
                + ", issuer " + permit.issuer().abbreviated()
                + ", " + (storage.bytes() >> 10) + " of " + (storage.capacityBytes() >> 10) + " KiB stored";
    }

    /** A warning if a leaving party may hold coins. Only the party itself can read its accounts. */
    static Optional<String> strandedCoins(String party, Client client, GroupAuthority authority) {
        String advice = ": pay them out before the last approval, because the group then stops serving them";
        if (!party.equals(authority.configuration().parties().get(client.key()))) {
            return Optional.of("only " + party + " can see whether it or its clients hold coins" + advice);
        }
        Iterator<ClientId> holders = Iterators.concat(
                List.of(client.id()).iterator(),
                authority.permits().map(Permit::client).iterator());
        long value = Streams.stream(Iterators.partition(holders, KEYS_PER_QUERY))
                .flatMap(some -> client.submit(new LedgerQueries.BalancesOf(some)).join().value().stream())
                .flatMap(List::stream)
                .mapToLong(LedgerQueries.Balance::value)
                .sum();
        boolean hasFurtherAssets = client.submit(new LedgerQueries.ListAssets(Optional.empty()))
                .join()
                .value()
                .filter(assets -> assets.size() > 1)
                .isPresent();
        String further =
                hasFurtherAssets ? " may hold further assets, which 'kingcobra client balances WHO' lists" : "";
        if (value == 0) {
            return hasFurtherAssets ? Optional.of(party + further + advice) : Optional.empty();
        }
        return Optional.of(
                party + " holds coins worth at least " + value + (hasFurtherAssets ? ", and" : "") + further + advice);
    }
}
