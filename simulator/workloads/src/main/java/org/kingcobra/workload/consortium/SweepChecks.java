package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.CORE_RULES;
import static org.kingcobra.sim.check.InvariantId.PARTY_SHARES;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.membership.AuthorityCommands;

/** {@code govern free} removes all entries of a former party, and no others. It takes several steps, which a recovery may interrupt. */
record SweepChecks(DailyBusiness business, String party) {
    private static final String PREFIX = "employee ";
    private static final int ENTRIES = 4;

    /** Before the expulsion: the party and an honest one write neighbouring entries. */
    void store(GroupDriver group) {
        for (int i = 0; i < ENTRIES; i++) {
            group.call(business.keyOf(party), new Personnel.Enrol(PREFIX + i, Personnel.COSTLY_NAME));
            group.call(business.operator(group), new Personnel.Enrol(PREFIX + i + " stays", "honest"));
        }
        requireRefused(group, party, Personnel.PEOPLE);
    }

    void begin(GroupDriver group) {
        requireRefused(group, party, "payments");
        requireRefused(group, "unknown", Personnel.PEOPLE);
        new Council(group, business)
                .decide(authority -> authority.freeStorage(party, Personnel.NAME, Personnel.PEOPLE));
    }

    void finish(GroupDriver group) {
        IntStream.rangeClosed(0, ENTRIES).forEach(unused -> group.advanceClocks(1));
        Map<String, String> left = group.call(business.operator(group), new Personnel.ListPeople(PREFIX))
                .names();
        Breach.unless(
                List.copyOf(left.values()).equals(Collections.nCopies(ENTRIES, "honest")),
                PARTY_SHARES,
                "freeing the storage of %s leaves %s",
                party,
                left);
    }

    private void requireRefused(GroupDriver group, String owner, String map) {
        AuthorityCommands.Command free = AuthorityCommands.freeStorage(owner, Personnel.NAME, map);
        Reply reply = group.call(business.operator(group), business.ofAuthority(free));
        Breach.unless(
                reply.is(CoreStatus.RECONFIGURATION_REFUSED), CORE_RULES, "a proposal to %s gets %s", free, reply);
    }
}
