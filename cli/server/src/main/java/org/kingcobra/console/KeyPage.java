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
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Coin;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.RecentPayments;

/** The page of any key: its money, its record with the court, and its cases and channels in the snapshot. */
record KeyPage(Client client, ConsoleSnapshot snapshot, KeyNames names) {

    /** The payments are those of an asset before a number, or with 0 the newest. The list of assets begins after a name. */
    Optional<Detail> read(ClientId key, String asset, long before, Optional<String> after) {
        Amounts amounts = names.amounts().including(client, asset);
        if (!asset.equals(Asset.FIRST) && !amounts.known().containsKey(asset)) {
            return Optional.empty();
        }
        List<Html> figures = new ArrayList<>();
        List<Section> sections = new ArrayList<>();
        Optional<List<LedgerQueries.Balance>> account = Lookups.find(client, new BalancesOf(List.of(key)).in(asset));
        account.map(balances -> balances.get(0)).ifPresent(balance -> {
            figures.add(Html.figure(
                    balance.isFrozen() ? "balance, frozen" : "balance", amounts.text(balance.value(), asset)));
            if (balance.escrowed() > 0) {
                figures.add(Html.figure("in escrow", amounts.text(balance.escrowed(), asset)));
            }
        });
        if (amounts.hasSeveral()) {
            new AssetPages(client, names).accountsOf(key, after).ifPresent(sections::add);
        }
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
            sections.add(payments(key, asset, amounts, before));
            sections.add(coins(key, asset, amounts));
        } else if (snapshot.money().isPresent()) {
            figures.add(Html.figure("balance", "private"));
        }
        return Optional.of(new Detail(
                names.text(key),
                Html.of(
                        "{}<div class='figures'>{}</div>",
                        Html.heading("Key", names.unlinked(key), Html.code(key)),
                        figures.stream()),
                sections));
    }

    private Section payments(ClientId key, String asset, Amounts amounts, long before) {
        LedgerQueries.PaymentPage page = client.call(new RecentPayments(Optional.of(key), before).in(asset));
        return new Section(
                "payments",
                amounts.hasSeveral() ? "Payments in " + asset : "Payments",
                "Newest first. The ledger keeps payments for a limited time.",
                Html.of(
                        "{}{}",
                        new MoneySection(names, amounts).payments(page.payments(), Optional.of(key)),
                        Html.pager(
                                AssetPages.path(key, asset), before, page.next().orElse(0L))));
    }

    private Section coins(ClientId key, String asset, Amounts amounts) {
        List<Coin> coins = client.call(new HoldingsOf(key).in(asset));
        return new Section(
                "coins",
                "Coins",
                "The coins that it can spend.",
                coins.isEmpty()
                        ? Html.none("It has no free coin.")
                        : new MoneyPages(client, names, amounts).chips(coins, asset, 0));
    }
}
