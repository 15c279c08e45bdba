package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.SERVICE_NEVER_THROWS;

import com.google.common.collect.Maps;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Invariants;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.testing.ServiceHarness.TopicEvent;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;

/** One executor without a network, which checks the rules of services far faster than a group. A majority of its parties governs it. */
final class SingleExecutorGroup implements GroupUnderTest {
    private final SortedMap<String, Identity> partyKeys = new TreeMap<>();
    private ServiceHarness harness;
    private int keyCount;
    private int eventsTaken;

    /** Bootstraps the group. The first party runs the replica. */
    SingleExecutorGroup(List<String> parties, List<Mount> mounts) {
        harness = ServiceHarness.ofParties(parties, parties.size() / 2 + 1, mounts.toArray(Mount[]::new));
        harness.expectingFailures();
        parties.forEach(party -> partyKeys.put(party, ServiceHarness.identity(party)));
    }

    @Override
    public GroupState state() {
        return harness.unwrap(BatchExecutor.class).state();
    }

    @Override
    public SortedMap<String, Identity> partyKeys() {
        return Collections.unmodifiableSortedMap(partyKeys);
    }

    @Override
    public Identity newKey() {
        return ServiceHarness.identity("key " + keyCount++);
    }

    @Override
    public Reply call(Identity key, RequestedOperation operation) {
        return harness.execute(key, operation.service(), operation.payload());
    }

    @Override
    public void advance(long micros) {
        harness.runTo(harness.agreedTimeMicros() + micros).orThrow();
    }

    /** Lets time pass in an outage. */
    void pause(long micros) {
        harness.advanceTo(harness.agreedTimeMicros() + micros).orThrow();
    }

    /** The events since the last call. It first reports any exception of a service. */
    List<TopicEvent> takeEvents() {
        InvariantViolationException.unless(
                harness.failures().isEmpty(), SERVICE_NEVER_THROWS, "%s", harness.failures());
        List<TopicEvent> all = harness.events();
        List<TopicEvent> fresh = all.subList(eventsTaken, all.size());
        eventsTaken = all.size();
        return fresh;
    }

    /** Moves the clock in one step. The executor decides by its length whether that was an outage. */
    void advanceByClock(Duration step) {
        harness.advanceTo(harness.agreedTime().plus(step)).orThrow();
    }

    /** A client for the shipped programs. It does not survive {@link #restore}. */
    Client client(Identity key) {
        return harness.client(key);
    }

    /** Continues with an executor that has only a snapshot. */
    void restore() {
        harness = harness.restoredCopy();
        eventsTaken = 0;
    }

    /** Gives a party another key, or expels it. */
    void changeParty(String party, Optional<Identity> key) {
        Map<String, Identity> next = new TreeMap<>(partyKeys);
        next.compute(party, (name, old) -> key.orElse(null));
        govern(AuthorityCommands.changeParties(
                        state().configurations().newest().authority().orElseThrow(),
                        Authority.ofParties(Maps.transformValues(next, Identity::id), next.size() / 2 + 1),
                        List.of()))
                .orThrow();
        partyKeys.clear();
        partyKeys.putAll(next);
    }

    /** Runs a workload on this group to its end, or to its first violation. */
    SimReport report(Scenario scenario, SimReport.Marks marks, Runnable workload) {
        List<Violation> violations = violationIn(workload).stream().toList();
        return new SimReport(
                scenario,
                violations,
                harness.chainHead(),
                marks,
                new TreeMap<>(),
                new TreeMap<>(),
                harness.agreedTimeMicros(),
                harness.sequence());
    }

    /** Runs some steps on this group, and returns the violation that has ended them. */
    @SuppressWarnings("IllegalCatch") // A bug in the library may throw anything.
    private Optional<Violation> violationIn(Runnable steps) {
        try {
            steps.run();
            return Optional.empty();
        } catch (RuntimeException | AssertionError | Invariants.BrokenInvariantError e) {
            return Optional.of(InvariantViolationException.violationOf(
                    e, harness.agreedTimeMicros(), harness.sequence(), List.of()));
        }
    }
}
