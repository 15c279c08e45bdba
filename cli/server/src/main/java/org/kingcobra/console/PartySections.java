package org.kingcobra.console;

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
final class PartySections {
    private static final int SHOWN = 8;
    private static final List<String> COLUMNS = List.of("Number", "Command", "Approvals", "Approve by");

    private final PartyState state;
    private final Map<ClientId, String> parties;

    PartySections(PartyState state) {
        this.state = state;
        parties = state.authority().parties();
    }

    /** Links for the summary. */
    Html facts() {
        return Html.of(
                "<a href='#parties'>{} parties, threshold {}</a>{}",
                parties.size(),
                state.authority().threshold(),
                Html.when(
                        !state.proposals().isEmpty(),
                        "<a href='#proposals'><b>{}</b></a>",
                        Html.count(state.proposals().size(), "open proposal")));
    }

    Section parties() {
        return state.usage().isEmpty()
                ? new Section(
                        "parties",
                        "Parties",
                        "Start the console with a party's own key to see their use and the open proposals.",
                        Html.table(
                                List.of("Party"),
                                parties.values().stream()
                                        .sorted()
                                        .map(party -> List.of(name(party)))
                                        .toList()))
                : new Section(
                        "parties",
                        "Parties",
                        "Each party's use includes that of its clients.",
                        Html.table(
                                List.of("Party", "Clients", "Stored", "Share", "Ordered", "State"),
                                state.usage().stream().map(this::use).toList()));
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
                Maps.filterValues(parties, party::equals).keySet().stream()
                        .map(key -> Html.of(" <code title='{}'>{}</code>", key.toHex(), key.abbreviated())));
    }

    /** Those with most approvals come first, so one party cannot bury them under its own. */
    Optional<Section> proposals() {
        List<OpenProposal> sorted = state.proposals().stream()
                .sorted(Comparator.comparingInt(
                        open -> -open.proposal().approvals().size()))
                .toList();
        return sorted.isEmpty()
                ? Optional.empty()
                : Optional.of(new Section(
                        "proposals",
                        "Proposals",
                        "A proposal executes when it receives its last required approval. A party approves with 'kingcobra govern approve NUMBER'.",
                        Html.folded(
                                "proposals-more",
                                sorted,
                                SHOWN,
                                some -> Html.table(
                                        "proposals", COLUMNS, some.stream().map(this::row)))));
    }

    private Html row(OpenProposal open) {
        Proposal proposal = open.proposal();
        Html command = Html.of("<samp><bdi>{}</bdi></samp>", open.text());
        Html approvals = Html.of(
                "{}<small>{}</small>",
                Html.used(proposal.approvals().size(), state.authority().threshold(), Html::number),
                proposal.approvers().stream()
                        .map(key -> parties.getOrDefault(key, key.abbreviated()))
                        .collect(Collectors.joining(", ")));
        Optional<Instant> expiry = proposal.approvals().stream()
                .map(approval -> approval.time().plus(Proposal.APPROVAL_LIFETIME))
                .min(Comparator.naturalOrder());
        return Html.of("<tr>{}</tr>", Html.cells(COLUMNS, List.of(proposal.number(), command, approvals, expiry)));
    }
}
