package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.CORE_RULES;
import static org.kingcobra.sim.check.InvariantId.PARTY_SHARES;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.authority.AuthorityCommands;

/** {@code govern free} removes all entries of a former party, and no others. It takes several steps, which a recovery may interrupt. */
record FormerPartyCleanupChecks(PartyTraffic business, String party) {
    private static final String PREFIX = "employee ";
    private static final int ENTRIES = 4;

    /** Before the expulsion: the party and an honest one write neighboring entries. */
    void store(GroupDriver group) {
        for (int i = 0; i < ENTRIES; i++) {
            group.call(
                    business.keyOf(party), new PersonalDataService.Enroll(PREFIX + i, PersonalDataService.COSTLY_NAME));
            group.call(business.operator(group), new PersonalDataService.Enroll(PREFIX + i + " stays", "honest"));
        }
        requireRefused(group, party, PersonalDataService.PEOPLE);
    }

    void begin(GroupDriver group) {
        requireRefused(group, party, "payments");
        requireRefused(group, "unknown", PersonalDataService.PEOPLE);
        new ProposalDriver(group, business)
                .decide(authority ->
                        authority.freeStorage(party, PersonalDataService.NAME, PersonalDataService.PEOPLE));
    }

    void finish(GroupDriver group) {
        IntStream.rangeClosed(0, ENTRIES).forEach(_ -> group.advanceClocks(1));
        Map<String, String> left = group.call(business.operator(group), new PersonalDataService.ListPeople(PREFIX))
                .names();
        InvariantViolationException.unless(
                List.copyOf(left.values()).equals(Collections.nCopies(ENTRIES, "honest")),
                PARTY_SHARES,
                "freeing the storage of %s leaves %s",
                party,
                left);
    }

    private void requireRefused(GroupDriver group, String owner, String map) {
        AuthorityCommands.Command free = AuthorityCommands.freeStorage(owner, PersonalDataService.NAME, map);
        Reply reply = group.call(business.operator(group), business.ofAuthority(free));
        InvariantViolationException.unless(
                reply.is(CoreStatus.RECONFIGURATION_REFUSED), CORE_RULES, "a proposal to %s gets %s", free, reply);
    }
}
