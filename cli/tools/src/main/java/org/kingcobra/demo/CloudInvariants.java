package org.kingcobra.demo;

import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.kingcobra.bft.ReplicaGroup.ReplicaStatus;

/** The checks that decide the demo's exit status. */
final class CloudInvariants {
    private CloudInvariants() {}

    /** @param isStory whether the tests must have caught each offender too. At scale that is a matter of chance and of rounds */
    static List<InvariantCheck> check(CloudView view, Scorecard score, boolean isStory) {
        List<InvariantCheck> checks = new ArrayList<>();
        if (!view.replicas().isEmpty()) {
            checks.add(equal("equal-state-roots", view.replicas(), ReplicaStatus::stateRoots));
            checks.add(equal("equal-chain-heads", view.replicas(), ReplicaStatus::chainHead));
        }
        checks.add(InvariantCheck.of(
                "coin-conservation",
                view.supply().isConserved() && view.audit().isEmpty(),
                "the ledger does not balance: " + view.supply() + " " + view.audit()));
        checks.add(none("evidence-verifies-offline", "the evidence fails against", view.unverified()));
        checks.add(none(
                "double-spends-pay-nobody",
                "paid",
                Maps.filterValues(view.victimGains(), gain -> gain != 0).keySet()));
        checks.add(none(
                "rivals-lose-money",
                "no loss",
                Maps.filterValues(view.rivalLosses(), loss -> loss <= 0).keySet()));
        checks.add(none(
                "no-honest-node-convicted",
                "convicted although honest",
                score.offenses().stream().flatMap(row -> row.wronged().stream()).toList()));
        checks.add(none(
                isStory ? "every-offender-caught" : "every-provable-offense-convicted",
                "not caught",
                score.offenses().stream()
                        .filter(row -> isStory || row.isProvable())
                        .flatMap(row -> row.missed().stream())
                        .toList()));
        return checks;
    }

    private static InvariantCheck none(String name, String failure, Collection<String> found) {
        return InvariantCheck.of(name, found.isEmpty(), failure + ": " + String.join(", ", found));
    }

    private static InvariantCheck equal(String name, List<ReplicaStatus> replicas, Function<ReplicaStatus, ?> part) {
        ReplicaStatus first = replicas.getFirst();
        return none(
                name,
                "not where replica-" + first.replica() + " is",
                replicas.stream()
                        .filter(other -> other.sequence() != first.sequence()
                                || !part.apply(other).equals(part.apply(first)))
                        .map(other -> "replica-" + other.replica())
                        .toList());
    }
}
