package org.kingcobra.console;

import com.google.common.collect.Lists;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ConsolePage.Detail;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.console.ConsoleSnapshot.AssetState;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.AssetBalance;
import org.kingcobra.mac.LedgerQueries.ListAssets;
import org.kingcobra.mac.LedgerQueries.LookUpAsset;
import org.kingcobra.mac.LedgerQueries.PaymentPage;
import org.kingcobra.mac.LedgerQueries.RecentPayments;
import org.kingcobra.mac.LedgerQueries.TotalSupply;

/**
 * The lists of assets, and the page of one. A party can define any number of assets under its name, and send each to any account. So a
 * list reads one page, and has a link that skips the rest of a party's names.
 */
record AssetPages(Client client, KeyNames names) {
    private static final int PAGES_MAX = 4;
    private static final int SAMPLE_MAX = 12;
    private static final int SAMPLE_OF_A_PARTY_MAX = 3;
    private static final int SHOWN = 8;

    /** The assets of the overview: the group's own first, and then a few of each party. There are none without a ledger. */
    static List<AssetState> sample(QuerySource source) {
        Map<String, List<Asset>> byParty = new TreeMap<>();
        Optional<String> after = Optional.empty();
        for (int pages = 0; pages < PAGES_MAX && (pages == 0 || after.isPresent()); pages++) {
            List<Asset> page = Lookups.findIn(source, new ListAssets(after)).orElse(List.of());
            page.forEach(asset -> byParty.computeIfAbsent(partyOf(asset.name()), party -> new ArrayList<>())
                    .add(asset));
            after = lastIfFull(page).map(last -> afterPartyOf(last).orElse(last));
        }
        return byParty.entrySet().stream()
                .flatMap(party ->
                        party.getValue().stream().limit(party.getKey().isEmpty() ? SAMPLE_MAX : SAMPLE_OF_A_PARTY_MAX))
                .limit(SAMPLE_MAX)
                .map(asset -> new AssetState(asset, source.call(new TotalSupply().in(asset.name()))))
                .toList();
    }

    static String partyOf(String asset) {
        return asset.substring(0, Math.max(0, asset.indexOf(':')));
    }

    /** A cursor after all names of an asset's party. The semicolon is the character after the colon. */
    private static Optional<String> afterPartyOf(String asset) {
        return Optional.of(partyOf(asset)).filter(party -> !party.isEmpty()).map(party -> party + ";");
    }

    private static Optional<String> lastIfFull(List<Asset> page) {
        return page.stream().skip(LedgerQueries.PAGE_PAYMENTS - 1).findFirst().map(Asset::name);
    }

    static String path(String asset) {
        return "/asset?name=" + encoded(asset);
    }

    /** The page of an account in an asset. */
    static String path(ClientId key, String asset) {
        return KeyNames.path(key) + "?asset=" + encoded(asset);
    }

    Optional<Detail> all(Optional<String> after) {
        return Lookups.find(client, new ListAssets(after)).map(page -> {
            Html table = Html.table(List.of("Asset", "Issuer", "Cap"), Lists.transform(page, this::cells));
            String lead = "In the order of their names. Each links to its supply and payments.";
            Section list = new Section("assets", "Assets", lead, Html.of("{}{}", table, pager("/assets", page)));
            return new Detail("Assets", Html.heading("Ledger", "Assets"), List.of(list));
        });
    }

    private List<Object> cells(Asset asset) {
        return List.of(names.link(path(asset.name()), asset.name()), names.of(asset.issuer()), cap(asset));
    }

    private static String cap(Asset asset) {
        return asset.cap() == Long.MAX_VALUE ? "none" : Amounts.text(asset.cap(), asset);
    }

    private static Optional<Html> pager(String path, List<Asset> page) {
        return lastIfFull(page)
                .map(last -> Html.of(
                        "<p class='pager'><a rel='next' href='{}?after={}'>Next</a>{}</p>",
                        path,
                        encoded(last),
                        afterPartyOf(last)
                                .map(cursor -> Html.of(
                                        "<a href='{}?after={}'>Skip the assets of {}</a>",
                                        path,
                                        encoded(cursor),
                                        partyOf(last)))));
    }

    private static String encoded(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8);
    }

    /** The payments are those before a number, or with 0 the newest. */
    Optional<Detail> one(String name, long before) {
        return Lookups.find(client, new LookUpAsset(name)).map(asset -> {
            MoneySection money = new MoneySection(names, new Amounts(Map.of(name, asset), true));
            PaymentPage page = client.call(new RecentPayments(Optional.empty(), before).in(name));
            Html head = Html.of(
                    "{}{}",
                    Html.heading("Asset", name, Html.of("issuer: {}", names.of(asset.issuer())), "cap: " + cap(asset)),
                    money.figures(client.call(new TotalSupply().in(name)), name));
            Html payments = money.payments(page, Optional.empty(), Map.of(), path(name), before);
            String lead = "Those that this key may see, newest first.";
            return new Detail(name, head, List.of(new Section("payments", "Payments", lead, payments)));
        });
    }

    /** One page of a holder's accounts. */
    Optional<Section> accountsOf(ClientId key, List<AssetBalance> page) {
        List<String> columns = List.of("Asset", "Issuer", "Balance", "In escrow");
        return Section.of(
                page,
                "assets",
                "Assets",
                "Its account in each asset. Anybody can send it any asset, so check the issuer.",
                Html.of(
                        "{}{}",
                        Html.table("assets-more", columns, page, SHOWN, each -> row(key, each)),
                        pager(KeyNames.path(key), Lists.transform(page, AssetBalance::asset))));
    }

    private List<Object> row(ClientId key, AssetBalance account) {
        Asset asset = account.asset();
        return List.of(
                Html.of(
                        "{}{}",
                        names.link(path(key, asset.name()), asset.name()),
                        Html.when(account.balance().isFrozen(), " <span class='badge'>frozen</span>")),
                names.of(asset.issuer()),
                Amounts.text(account.balance().value(), asset),
                Amounts.text(account.balance().escrowed(), asset));
    }
}
