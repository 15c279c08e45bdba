package org.kingcobra.console;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ConsolePage.Detail;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.court.CourtCommands.LookUpMember;
import org.kingcobra.court.MemberRecord;
import org.kingcobra.mac.Coin;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.RecentPayments;

/** The page of any key: its money, its record with the court, and its cases and channels in the snapshot. */
record KeyPage(Client client, ConsoleSnapshot snapshot, KeyNames names) {

    /** The payments are those before a number, or with 0 the newest. */
    Detail read(ClientId key, long before) {
        List<Html> figures = new ArrayList<>();
        List<Section> sections = new ArrayList<>();
        Optional<List<LedgerQueries.Balance>> account = Lookups.find(client, new BalancesOf(List.of(key)));
        account.ifPresent(balances ->
                figures.add(Html.figure("balance", Html.number(balances.get(0).value()))));
        snapshot.court().ifPresent(court -> {
            MemberRecord member = client.call(new LookUpMember(key));
            if (member.bond() > 0) {
                figures.add(Html.figure("bond", Html.number(member.bond())));
                figures.add(Html.figure("bond in warranties", Html.number(member.staked())));
            }
            sections.add(new MemberSection(court, names, snapshot.health().now()).sectionOf(member));
            new CaseSection(court, names).sectionOf(key).ifPresent(sections::add);
        });
        new VerdictSection(snapshot, names, true).sectionOf(key).ifPresent(sections::add);
        new SensorSection(snapshot.health(), names)
                .sectionOf(key, snapshot.channels())
                .ifPresent(sections::add);
        if (account.isPresent()) {
            sections.add(payments(key, before));
            sections.add(coins(key));
        } else if (snapshot.money().isPresent()) {
            figures.add(Html.figure("balance", "private"));
        }
        return new Detail(
                names.text(key),
                Html.of(
                        "{}<div class='figures'>{}</div>",
                        Html.heading("Key", names.unlinked(key), Html.code(key)),
                        figures.stream()),
                sections);
    }

    private Section payments(ClientId key, long before) {
        LedgerQueries.PaymentPage page = client.call(new RecentPayments(Optional.of(key), before));
        return new Section(
                "payments",
                "Payments",
                "Newest first. The ledger keeps payments for a limited time.",
                Html.of(
                        "{}{}",
                        new MoneySection(names).payments(page.payments(), Optional.of(key)),
                        Html.pager(KeyNames.path(key), before, page.next().orElse(0L))));
    }

    private Section coins(ClientId key) {
        List<Coin> coins = client.call(new HoldingsOf(key));
        return new Section(
                "coins",
                "Coins",
                "The coins that it can spend.",
                coins.isEmpty() ? Html.none("It has no free coin.") : MoneyPages.chips(coins, 0));
    }
}
