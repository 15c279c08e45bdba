package org.kingcobra.console;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.admin.Proposal;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.status.PartyUsage;

/** The parties of a group. Their use and their proposals are empty unless the reader has a party's own key. */
public record PartyState(
        Authority authority, Map<ClientId, String> byClient, List<PartyUsage> usage, List<OpenProposal> proposals) {
    /** A proposal in words. */
    public record OpenProposal(Proposal proposal, String text) {}

    /**
     * Reads a group that has an authority.
     *
     * @param describer gives all values of a proposed command of a service
     */
    public static PartyState read(Client client, Function<Proposal, String> describer) {
        GroupAuthority group = new GroupAuthority(client);
        Authority authority = group.configuration().authority().orElseThrow();
        List<PartyUsage> usage = Lookups.ifGoverning(group::usage);
        List<Proposal> proposals = usage.isEmpty() ? List.of() : group.proposals();
        return new PartyState(
                authority,
                ConsoleSnapshot.byClient(client::call, authority.parties()),
                usage,
                proposals.stream().map(each -> describe(each, describer)).toList());
    }

    private static OpenProposal describe(Proposal proposal, Function<Proposal, String> describer) {
        boolean isOfAService = proposal.command().request().isPresent();
        return new OpenProposal(
                proposal,
                isOfAService ? describer.apply(proposal) : proposal.command().toString());
    }
}
