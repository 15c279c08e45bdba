package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.SERVICE_NEVER_THROWS;

import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.kingcobra.bft.Client.TopicEvent;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.AuthorityCommands;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Invariants;
import org.kingcobra.bft.service.ChangeSetting;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.report.SimReport;
import org.kingcobra.sim.scenario.Scenario;

/** One executor without a network, which checks the rules of services far faster than a group. A majority of its parties governs it. */
public final class SingleExecutorGroup implements GroupUnderTest {
    private final SortedMap<String, Identity> partyKeys = new TreeMap<>();
    private final Multiset<ClientId> calls = TreeMultiset.create();
    private final Predicate<Throwable> isPlanned;
    private ServiceHarness harness;
    private int keyCount;
    private int eventsTaken;

    /**
     * Bootstraps the group.
     *
     * @param parties none for a group that serves any key. The first runs the replica
     * @param isPlanned which exceptions of the services are no violation
     */
    public SingleExecutorGroup(List<String> parties, List<Mount> mounts, Predicate<Throwable> isPlanned) {
        this.isPlanned = isPlanned;
        Mount[] all = mounts.toArray(Mount[]::new);
        harness = parties.isEmpty()
                ? ServiceHarness.with(all)
                : ServiceHarness.ofParties(parties, parties.size() / 2 + 1, all);
        harness.expectingFailures();
        parties.forEach(party -> partyKeys.put(party, ServiceHarness.identity(party)));
    }

    @Override
    public BatchExecutor state() {
        return harness.unwrap(BatchExecutor.class);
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
        calls.add(key.id());
        return harness.execute(key, operation.service(), operation.payload());
    }

    public OperationId nextOperation(ClientId key) {
        return new OperationId(key, calls.count(key) + 1L);
    }

    /** Changes a group setting as the parties decide, or without parties by the vote of the only replica. */
    public Reply changeSetting(String service, String name, String value) {
        if (!partyKeys.isEmpty()) {
            return govern(AuthorityCommands.request(new ChangeSetting(name, value).requestTo(service)));
        }
        return harness.execute(
                ServiceHarness.identity("replica 0"), CoreCommands.TAG, CoreCommands.changeSetting(name, value));
    }

    @Override
    public void advance(long micros) {
        harness.advanceTo(harness.agreedTimeMicros() + micros).orThrow();
    }

    /** The events since the last call. It first reports any exception of a service. */
    public List<TopicEvent> takeEvents() {
        harness.failures()
                .forEach(failure -> InvariantViolationException.unless(
                        isPlanned.test(failure.thrown()), SERVICE_NEVER_THROWS, "%s", failure));
        List<TopicEvent> all = harness.events();
        List<TopicEvent> fresh = all.subList(eventsTaken, all.size());
        eventsTaken = all.size();
        return fresh;
    }

    /** Continues with an executor that has only a snapshot. */
    public void restore() {
        harness = harness.restoredCopy();
        eventsTaken = 0;
    }

    /** Gives a party another key, or expels it. */
    public void changeParty(String party, Optional<Identity> key) {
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
    public SimReport report(Scenario scenario, SimReport.Marks marks, Runnable workload) {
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
    public Optional<Violation> violationIn(Runnable steps) {
        try {
            steps.run();
            return Optional.empty();
        } catch (RuntimeException | AssertionError | Invariants.BrokenInvariantError e) {
            return Optional.of(InvariantViolationException.violationOf(
                    e, harness.agreedTimeMicros(), harness.sequence(), List.of()));
        }
    }
}
