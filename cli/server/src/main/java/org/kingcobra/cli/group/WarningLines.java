package org.kingcobra.cli.group;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Standing;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ConsoleSnapshot;
import org.kingcobra.console.ServiceHealth;
import org.kingcobra.console.ServiceWarning;
import org.kingcobra.court.MemberRecord;

/** The lines of {@code status} on the standard services. They are warnings, and do not change the exit status. */
final class WarningLines {
    private static final int NAMES_SHOWN = 5;

    private WarningLines() {}

    /** It is empty for a group without those services. */
    static List<String> read(Client client, GroupConfig config, Instant now) {
        Map<ClientId, String> names = ConsoleSnapshot.namesOf(config);
        ServiceHealth health;
        try {
            health = ServiceHealth.read(client, names, now);
        } catch (RefusedException e) {
            return List.of("Warnings are not shown, because the group has refused a query: " + e.getMessage());
        }
        List<String> lines = new ArrayList<>();
        health.warningsByKind()
                .forEach((kind, warnings) -> lines.add(health.headline(kind, warnings.size()) + " ("
                        + some(Lists.transform(warnings, ServiceWarning::name)) + "). " + kind.advice()));
        List<MemberRecord> members = health.members().orElse(List.of());
        List<String> suspended = members.stream()
                .filter(member -> member.standing() == Standing.SUSPENDED)
                .map(member -> names.getOrDefault(member.key(), member.key().abbreviated()))
                .sorted()
                .toList();
        if (!suspended.isEmpty()) {
            lines.add("The court has suspended " + suspended.size() + " of " + members.size() + " members ("
                    + some(suspended) + "). See kingcobra client verdicts.");
        }
        return lines;
    }

    private static String some(List<String> names) {
        return String.join(", ", Iterables.limit(names, NAMES_SHOWN)) + (names.size() > NAMES_SHOWN ? ", ..." : "");
    }
}
