package org.kingcobra.cli.group;

import com.google.common.collect.Iterables;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Standing;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.court.CourtRules;
import org.kingcobra.court.MemberRecord;
import org.kingcobra.court.client.CourtReader;

/** The lines of {@code status} on the court. They are warnings, and do not change the exit status. */
final class CourtLines {
    private CourtLines() {}

    /** It is empty for a group without a court. */
    static List<String> read(Client client, Map<String, ClientId> names, Instant now) {
        List<MemberRecord> members;
        try {
            members = new CourtReader(client).members();
        } catch (RefusedException noCourt) {
            return List.of();
        }
        Function<MemberRecord, String> name = member -> names.entrySet().stream()
                .filter(entry -> entry.getValue().equals(member.key()))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(member.key().abbreviated());
        List<MemberRecord> roll = members.stream()
                .filter(member -> member.availability().attendance().isPresent())
                .toList();
        List<String> silent = roll.stream()
                .filter(arbiter ->
                        arbiter.availability().attendance().orElseThrow().isSilent(now))
                .map(name)
                .sorted()
                .toList();
        List<String> suspended = members.stream()
                .filter(member -> member.standing() == Standing.SUSPENDED)
                .map(name)
                .sorted()
                .toList();
        List<String> lines = new ArrayList<>();
        if (!silent.isEmpty()) {
            lines.add(silent.size() + " of " + roll.size() + " arbiters are silent (" + some(silent)
                    + "). Disputes need them: run kingcobra arbiter.");
        }
        if (!suspended.isEmpty()) {
            lines.add("The court has suspended " + suspended.size() + " of " + members.size() + " members ("
                    + some(suspended) + "). See kingcobra client verdicts.");
        }
        return lines;
    }

    private static String some(List<String> names) {
        return String.join(", ", Iterables.limit(names, CourtRules.SEATS))
                + (names.size() > CourtRules.SEATS ? ", ..." : "");
    }
}
