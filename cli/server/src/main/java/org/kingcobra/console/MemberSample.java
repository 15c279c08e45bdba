package org.kingcobra.console;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Standing;
import org.kingcobra.court.CourtCommands.ListMembers;
import org.kingcobra.court.CourtCommands.LookUpMembers;
import org.kingcobra.court.CourtCommands.LookUpStandings;
import org.kingcobra.court.CourtCommands.MemberSummary;
import org.kingcobra.court.CourtCommands.SummarizeMembers;
import org.kingcobra.court.CourtLimits;
import org.kingcobra.court.MemberRecord;
import org.kingcobra.market.MarketCommands.TypeSupply;

/**
 * The court's members that an operator sees. Reading them does not get more expensive as the court grows.
 *
 * @param count the number of all members
 * @param records by key: the first page of members, all arbiters, the recently convicted members and those that the operator has named
 * @param sellers members in good standing. They include one of each type's listed sellers, if there is one
 */
public record MemberSample(int count, List<MemberRecord> records, Set<ClientId> sellers) {
    /** It is empty if the group has no court. */
    static Optional<MemberSample> read(QuerySource source, Set<ClientId> named, List<TypeSupply> types) {
        return Lookups.findIn(source, new ListMembers(Optional.empty())).map(page -> {
            Map<ClientId, MemberRecord> records = new TreeMap<>();
            page.forEach(record -> records.put(record.key(), record));
            int count = page.size() < CourtLimits.LISTED_MEMBERS ? page.size() : addNotable(source, named, records);
            Map<ClientId, Standing> standings = new TreeMap<>();
            records.forEach((key, record) -> standings.put(key, record.standing()));
            if (count > records.size()) {
                addSellers(source, types, standings);
            }
            standings.values().removeIf(standing -> standing != Standing.GOOD);
            return new MemberSample(count, List.copyOf(records.values()), standings.keySet());
        });
    }

    /** Returns the number of all members. */
    private static int addNotable(QuerySource source, Set<ClientId> named, Map<ClientId, MemberRecord> records) {
        MemberSummary summary = source.call(new SummarizeMembers());
        Set<ClientId> missing = new TreeSet<>();
        Iterables.addAll(missing, Iterables.concat(summary.arbiters(), summary.convicted(), named));
        missing.removeAll(records.keySet());
        for (List<ClientId> keys : Iterables.partition(missing, CourtLimits.LISTED_MEMBERS)) {
            source.call(new LookUpMembers(keys)).stream()
                    .filter(record -> !record.name().isEmpty()) // Only a member has a name.
                    .forEach(record -> records.put(record.key(), record));
        }
        return summary.count();
    }

    /** Each round asks for one more seller of each type that has none in good standing yet. */
    private static void addSellers(QuerySource source, List<TypeSupply> types, Map<ClientId, Standing> standings) {
        List<ClientId> next = nextSellers(types, standings);
        while (!next.isEmpty()) {
            for (List<ClientId> keys : Lists.partition(next, CourtLimits.LISTED_STANDINGS)) {
                List<Standing> found = source.call(new LookUpStandings(keys));
                for (int i = 0; i < keys.size(); i++) {
                    standings.put(keys.get(i), found.get(i));
                }
            }
            next = nextSellers(types, standings);
        }
    }

    private static List<ClientId> nextSellers(List<TypeSupply> types, Map<ClientId, Standing> standings) {
        Set<ClientId> next = new TreeSet<>();
        for (TypeSupply type : types) {
            if (type.providers().stream().noneMatch(key -> standings.get(key) == Standing.GOOD)) {
                type.providers().stream()
                        .filter(key -> !standings.containsKey(key))
                        .findFirst()
                        .ifPresent(next::add);
            }
        }
        return new ArrayList<>(next);
    }
}
