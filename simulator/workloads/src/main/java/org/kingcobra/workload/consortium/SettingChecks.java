package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.CORRECT_REPLIES;

import com.google.common.base.Strings;
import java.util.List;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.membership.AuthorityCommands;
import org.kingcobra.bft.service.ChangeSetting;

/** A group setting has its default until enough parties approve a valid other one. That value outlasts every milestone. */
final class SettingChecks {

    private final DailyBusiness business;
    private int bonus = 1;

    SettingChecks(DailyBusiness business) {
        this.business = business;
    }

    void change(PartyGroup group) {
        Council council = new Council(group, business);
        int next = 10 + group.random.below(1_000);
        String longest = Strings.padStart(String.valueOf(next), ChangeSetting.VALUE_LENGTH_MAX, '0');
        List<String> parties = council.parties();
        for (AuthorityCommands.Command invalid :
                List.of(set(Personnel.BONUS, "much"), set(Personnel.BONUS, "0" + longest), set(Commons.MOTTO, "1"))) {
            Reply reply = council.send(parties.get(0), invalid);
            Breach.unless(
                    reply.is(CoreStatus.MALFORMED_COMMAND),
                    CORRECT_REPLIES,
                    "the proposer of an invalid setting gets %s",
                    reply);
        }
        AuthorityCommands.Command valid = set(Personnel.BONUS, longest);
        long proposal = Council.proposalOf(council.send(parties.get(0), valid));
        check(group);
        council.decide(valid.approving(proposal), parties.subList(1, parties.size()));
        bonus = next;
        check(group);
    }

    private static AuthorityCommands.Command set(String name, String value) {
        return AuthorityCommands.request(new ChangeSetting(name, value).requestTo(Personnel.NAME));
    }

    void check(PartyGroup group) {
        int actual = group.call(business.operator(group), new Personnel.ShowBonuses())
                .amount();
        Breach.unless(actual == bonus, CORRECT_REPLIES, "a setting is %s instead of %s", actual, bonus);
    }
}
