package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.CORE_RULES;
import static org.kingcobra.sim.check.InvariantId.CORRECT_REPLIES;

import com.google.common.base.Strings;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.ChangeSetting;

/** A group setting has its default until enough parties approve a valid other one. That value outlasts every milestone. */
final class SettingChecks {
    /** The storage limit that the heap of each replica can hold. */
    static final int STORABLE_MEBIBYTES = 20;

    static final String CORE = "host";

    private final PartyTraffic business;
    private int bonus = 1;

    /** The storage limit in MiB, by the id of each group that has raised it. */
    private final Map<Digest, Long> raised = new TreeMap<>();

    SettingChecks(PartyTraffic business) {
        this.business = business;
    }

    void change(GroupDriver group) {
        ProposalDriver proposalDriver = new ProposalDriver(group, business);
        int next = 10 + group.random.below(1_000);
        String longest = Strings.padStart(String.valueOf(next), ChangeSetting.VALUE_LENGTH_MAX, '0');
        List<String> parties = proposalDriver.parties();
        for (AuthorityCommands.Command invalid : List.of(
                set(PersonalDataService.BONUS, "much"),
                set(PersonalDataService.BONUS, "0" + longest),
                set(ScarceResourceService.MOTTO, "1"))) {
            Reply reply = proposalDriver.send(parties.get(0), invalid);
            InvariantViolationException.unless(
                    reply.is(CoreStatus.MALFORMED_COMMAND),
                    CORRECT_REPLIES,
                    "the proposer of an invalid setting gets %s",
                    reply);
        }
        AuthorityCommands.Command valid = set(PersonalDataService.BONUS, longest);
        long proposal = ProposalDriver.proposalOf(proposalDriver.send(parties.get(0), valid));
        check(group);
        proposalDriver.decide(valid.approving(proposal), parties.subList(1, parties.size()));
        bonus = next;
        raiseStorageLimit(group, proposalDriver);
        check(group);
    }

    private void raiseStorageLimit(GroupDriver group, ProposalDriver proposalDriver) {
        long current = storedMebibytesMax(group);
        Reply lowered = proposalDriver.tryToDecide(storageLimit(current - 1), proposalDriver.parties());
        Reply tooHigh = proposalDriver.tryToDecide(storageLimit(STORABLE_MEBIBYTES + 1), proposalDriver.parties());
        InvariantViolationException.unless(
                lowered.is(CoreStatus.MALFORMED_COMMAND) && tooHigh.is(CoreStatus.REFUSED),
                CORRECT_REPLIES,
                "a lower storage limit gets %s, and one beyond the heaps gets %s",
                lowered,
                tooHigh);
        long next = current + 1 + group.random.below(STORABLE_MEBIBYTES - (int) current);
        proposalDriver.decide(storageLimit(next));
        raised.put(group.id(), next);
    }

    private static AuthorityCommands.Command storageLimit(long mebibytes) {
        return AuthorityCommands.request(
                new ChangeSetting(ChangeSetting.STORED_MEBIBYTES_MAX, Long.toString(mebibytes)).requestTo(CORE));
    }

    static AuthorityCommands.Command idRetention(Duration retention) {
        return AuthorityCommands.request(
                new ChangeSetting(IdempotencyService.RETENTION_SETTING, Long.toString(retention.toSeconds()))
                        .requestTo(IdempotencyService.NAME));
    }

    /** Whether the request changes the storage limit, or a setting of the request ids. */
    static boolean changesLimit(ByteString request) {
        return NamedRequest.decode(request)
                .filter(named -> named.name().equals(CORE + ChangeSetting.COMMAND)
                        || named.name().equals(IdempotencyService.NAME + ChangeSetting.COMMAND))
                .isPresent();
    }

    /** The storage limit that the group must have. */
    long storedMebibytesMax(GroupDriver group) {
        return raised.getOrDefault(
                group.id(), (long) group.initialConfig().rules().storedMebibytesMax());
    }

    /** A successor with the old group's rules starts at the limit that the old group had reached. */
    void checkSuccessor(GroupDriver lost, GroupConfig.Rules wanted, GroupDriver successor) {
        long expected =
                wanted.equals(lost.initialConfig().rules()) ? storedMebibytesMax(lost) : wanted.storedMebibytesMax();
        long actual = storedMebibytesMax(successor);
        InvariantViolationException.unless(
                actual == expected, CORE_RULES, "a successor may store %s MiB instead of %s", actual, expected);
    }

    private static AuthorityCommands.Command set(String name, String value) {
        return AuthorityCommands.request(new ChangeSetting(name, value).requestTo(PersonalDataService.NAME));
    }

    void check(GroupDriver group) {
        int actual = group.call(business.operator(group), new PersonalDataService.ShowBonuses())
                .amount();
        InvariantViolationException.unless(
                actual == bonus, CORRECT_REPLIES, "a setting is %s instead of %s", actual, bonus);
        long limit = group.oracle.reference().state().storage().bytesMax() >> 20;
        InvariantViolationException.unless(
                limit == storedMebibytesMax(group), CORE_RULES, "the storage limit is %s MiB", limit);
    }
}
