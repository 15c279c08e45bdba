package org.kingcobra.court;

import com.google.common.collect.Comparators;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;

/**
 * Selects which cases and dissents count in the records of arbiters.
 *
 * <p>Litigants that collude supply both nonces, and so choose their panel. They can have an honest arbiter outvoted, or
 * give a bad one easy cases. So each account supplies few cases a day. Keys without a party are free accounts, but the
 * authority enrols the arbiters. So the same few arbiters cannot outvote another one again and again.
 */
final class VoteSamples {
    /** The most cases of one account, on either side, that count within a day of the first. */
    static final int CASES_PER_ACCOUNT = 24;

    /** The most of those with one opponent. */
    static final int CASES_PER_OPPONENT = 8;

    /** Bounds the state. A larger coalition has new members for each of the 16 dissents that raise an alarm. */
    private static final int COALITION_MAX = 32;

    /** The cases between two accounts, whichever has brought the claim. Equal accounts stand for all cases of one. */
    private record CaseQuota(ClientId lower, ClientId higher) {
        int casesMax() {
            return lower.equals(higher) ? CASES_PER_ACCOUNT : CASES_PER_OPPONENT;
        }
    }

    /** The arbiters that have lately outvoted one arbiter. They are so few that all may be corrupt. */
    private record Coalition(List<ClientId> arbiters) {
        static final Coalition NONE = new Coalition(List.of());
    }

    private final Members members;
    private final ServiceMap<CaseQuota, Integer> casesToday;
    private final ServiceMap<ClientId, Coalition> coalitions;

    VoteSamples(Definition service, Members members) {
        this.members = members;
        casesToday = service.map("sampled-cases", CaseQuota.class, Integer.class);
        coalitions = service.map("outvoted-by", ClientId.class, Coalition.class);
        service.timer(CaseQuota.class, (quota, call) -> casesToday.remove(quota));
        service.on(Members.MembershipChanged.class, (change, call) -> coalitions.remove(change.key()));
    }

    /** Notes the end of a case, and returns whether it counts. A case within one account never does. */
    boolean takeCase(Matter matter, Invocation call) {
        ClientId one = members.account(matter.claimant());
        ClientId other = members.account(matter.accused());
        List<CaseQuota> quotas = List.of(
                new CaseQuota(one, one),
                new CaseQuota(other, other),
                new CaseQuota(Comparators.min(one, other), Comparators.max(one, other)));
        if (one.equals(other)
                || quotas.stream().anyMatch(quota -> casesToday.getOrDefault(quota, 0) >= quota.casesMax())) {
            return false;
        }
        for (CaseQuota quota : quotas) {
            if (casesToday.update(quota, 0, cases -> cases + 1) == 1) {
                call.after(Duration.ofDays(1), quota);
            }
        }
        return true;
    }

    /**
     * Notes that an arbiter has not voted with a majority, and returns whether that counts. It does if most of the
     * majority are new to the coalition, or if the coalition now must have an honest member. Skipping a dissent can only
     * favour the arbiter, which preserves the bound on false alarms.
     */
    boolean takeDissent(ClientId arbiter, Set<ClientId> majority) {
        int corruptMax = Math.min(COALITION_MAX, members.corruptArbitersMax());
        if (majority.size() > corruptMax) {
            return true;
        }
        List<ClientId> before = coalitions.getOrDefault(arbiter, Coalition.NONE).arbiters;
        List<ClientId> after =
                Stream.concat(before.stream(), majority.stream()).distinct().toList();
        boolean hasHonestMember = after.size() > corruptMax;
        coalitions.put(arbiter, hasHonestMember ? Coalition.NONE : new Coalition(after));
        return hasHonestMember || 2 * (after.size() - before.size()) > majority.size();
    }
}
