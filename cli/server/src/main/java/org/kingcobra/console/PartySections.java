package org.kingcobra.console;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.kingcobra.bft.admin.Proposal;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.status.PartyUsage;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.console.PartyState.OpenProposal;

/** The parties with their use, and the proposals that wait for them. */
record PartySections(PartyState state) {
    private static final int SHOWN = 8;
    private static final List<String> COLUMNS = List.of("Number", "Command", "Approvals", "Approve by");

    private Map<ClientId, String> byKey() {
        return state.authority().parties();
    }

    /** Links for the summary. */
    Html facts() {
        return Html.of(
                "<a href='#parties'>{} parties, threshold {}</a>{}",
                byKey().size(),
                state.authority().threshold(),
                Html.when(
                        !state.proposals().isEmpty(),
                        "<a href='#proposals'><b>{}</b></a>",
                        Html.count(state.proposals().size(), "open proposal")));
    }

    Section parties() {
        if (state.usage().isEmpty()) {
            String lead = "Start the console with a party's own key to see their use and the open proposals.";
            List<List<Html>> rows = byKey().values().stream()
                    .sorted()
                    .map(party -> List.of(name(party)))
                    .toList();
            return new Section("parties", "Parties", lead, Html.table(List.of("Party"), rows));
        }
        List<String> columns = List.of("Party", "Clients", "Stored", "Share", "Ordered", "State");
        String lead = "Each party's use includes that of its clients.";
        return new Section("parties", "Parties", lead, Html.table(columns, Lists.transform(state.usage(), this::use)));
    }

    private List<?> use(PartyUsage usage) {
        return List.of(
                name(usage.party()),
                Html.number(usage.clients()),
                Html.bytes(usage.storedBytes()),
                Html.bytes(usage.shareBytes()),
                Html.bytes(usage.orderedBytes()),
                usage.isSuspended() ? "suspended" : "served");
    }

    private Html name(String party) {
        return Html.of(
                "<span class='who'><b><bdi>{}</bdi></b>{}</span>",
                party,
                Maps.filterValues(byKey(), party::equals).keySet().stream()
                        .map(key -> Html.of(" <code title='{}'>{}</code>", key.toHex(), key.abbreviated())));
    }

    /** Those with most approvals come first, so one party cannot bury them under its own. */
    Optional<Section> proposals() {
        List<OpenProposal> sorted = state.proposals().stream()
                .sorted(Comparator.comparingInt(
                        open -> -open.proposal().approvals().size()))
                .toList();
        return Section.of(
                sorted,
                "proposals",
                "Proposals",
                "A proposal executes when it receives its last required approval. A party approves with 'kingcobra govern approve NUMBER'.",
                Html.table("proposals-more", COLUMNS, sorted, SHOWN, this::cells));
    }

    private List<Object> cells(OpenProposal open) {
        Proposal proposal = open.proposal();
        Html command = Html.of("<samp><bdi>{}</bdi></samp>", open.text());
        Html approvals = Html.of(
                "{}<small>{}</small>",
                Html.used(proposal.approvals().size(), state.authority().threshold(), Html::number),
                proposal.approvers().stream()
                        .map(key -> byKey().getOrDefault(key, key.abbreviated()))
                        .collect(Collectors.joining(", ")));
        Optional<Instant> expiry = proposal.approvals().stream()
                .map(approval -> approval.time().plus(Proposal.APPROVAL_LIFETIME))
                .min(Comparator.naturalOrder());
        return List.of(proposal.number(), command, approvals, expiry);
    }
}
