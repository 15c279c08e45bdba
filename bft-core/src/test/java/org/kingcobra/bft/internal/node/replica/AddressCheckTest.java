package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.model.ClientId;

/** Replicas 0 to 3 vote, 4 is a learner, and 5 is a standby. */
class AddressCheckTest {
    private static final long PERIOD_MICROS = 1_000;
    private static final List<ClientId> KEYS = IntStream.range(0, 6)
            .mapToObj(id -> Identities.wellKnown("replica " + id).id())
            .toList();

    private final List<String> warnings = new ArrayList<>();
    private final List<Member> dialed = new ArrayList<>();
    private Configuration group = Configuration.first(KEYS.subList(0, 4))
            .with(4, new Member(KEYS.get(4), "a:1", false))
            .with(5, new Member(KEYS.get(5), "b:1", false, true, ""));
    private long nowMicros;

    private AddressCheck at(int id) {
        return new AddressCheck(
                KEYS.get(id),
                PERIOD_MICROS,
                () -> group,
                Optional.of((peer, member) -> dialed.add(member)),
                warnings::add);
    }

    private void reach(AddressCheck check, String address, int... dialers) {
        IntStream.of(dialers).forEach(id -> check.onReached(id, KEYS.get(id), address, nowMicros));
    }

    /** The peer sends a PROBE in each period, and each dial has this outcome. */
    private void hear(AddressCheck check, int peer, int periods, Optional<String> failure) {
        for (int i = 0; i < periods; i++) {
            int before = dialed.size();
            nowMicros += PERIOD_MICROS;
            check.onProbe(peer, nowMicros);
            if (dialed.size() > before) {
                check.onDialed(peer, dialed.get(before), failure);
            }
        }
    }

    @Test
    void aLearnerNeedsAQuorumOfVotersAndNoMore() {
        AddressCheck learner = at(4);
        reach(learner, "a:1", 0, 1, 1, 5);
        reach(learner, "other:1", 2);
        assertFalse(learner.allowsRejoin(nowMicros));

        reach(learner, "a:1", 2);
        assertTrue(learner.allowsRejoin(nowMicros));
    }

    @Test
    void dialsToAnEarlierAddressOrFromARetiredKeyDoNotCount() {
        AddressCheck learner = at(4);
        reach(learner, "a:1", 0, 1, 2);
        Configuration before = group;

        group = before.with(4, new Member(KEYS.get(4), "a:2", false));
        assertFalse(learner.allowsRejoin(nowMicros));
        group = before.withHandOver(0, 5);
        assertFalse(learner.allowsRejoin(nowMicros));
    }

    @Test
    void aStandbyNeedsRecentDialsAndGetsThem() {
        AddressCheck standby = at(5);
        reach(standby, "b:1", 0, 1, 2);
        assertTrue(standby.isConfirmed(nowMicros));

        hear(at(0), 5, AddressCheck.VALID_PERIODS + 1, Optional.empty());
        assertEquals(4, dialed.size());
        assertFalse(standby.isConfirmed(nowMicros));
    }

    @Test
    void aWaitingReplicaLogsItsAddressTheMissingVotersAndTheRemedy() {
        AddressCheck learner = at(4);
        reach(learner, "a:1", 1);
        hear(learner, 0, 2 * AddressCheck.QUIET_PERIODS, Optional.empty());

        assertEquals(1, warnings.size());
        assertTrue(warnings.get(0).matches(".* a:1.*\\[0, 2, 3].*govern move 4.*"), warnings::toString);
    }

    @Test
    void aVoterWhoseAddressBreaksIsReportedOnceUntilItWorksAgain() {
        AddressCheck voter = at(0);
        hear(voter, 1, 10, Optional.empty());
        hear(voter, 1, 2 * AddressCheck.VOTER_PERIODS, Optional.of("c:1 (refused)"));
        assertEquals(List.of(1), voter.unreachable());
        assertEquals(1, warnings.size());

        hear(voter, 1, 2, Optional.empty());
        assertEquals(List.of(), voter.unreachable());
    }

    @Test
    void aFloodOfProbesAndLinksCausesOneDialAtATime() {
        AddressCheck voter = at(0);
        for (long micros = 0; micros < 5 * PERIOD_MICROS; micros++) {
            voter.onLinked(4);
            voter.onProbe(4, micros);
        }
        assertEquals(1, dialed.size());
    }
}
