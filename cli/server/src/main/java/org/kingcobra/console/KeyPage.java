package org.kingcobra.console;

import com.google.common.collect.Streams;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.admin.ClientRequests.ClientOf;
import org.kingcobra.bft.admin.ClientRequests.PermitOf;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.console.ConsolePage.Detail;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.console.ConsoleSnapshot.CourtState;
import org.kingcobra.court.CourtCommands.LookUpMember;
import org.kingcobra.court.MemberRecord;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.AssetBalance;
import org.kingcobra.mac.LedgerQueries.AssetsOf;
import org.kingcobra.mac.LedgerQueries.Balance;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.ListAssets;

/** The page of any key: whether the group serves it, its money, its record with the court, and its cases and channels. */
record KeyPage(Client client, ConsoleSnapshot snapshot, KeyNames names) {
    private static final int ASSETS_SEARCHED = 4 * LedgerQueries.PAGE_PAYMENTS;
    private static final Balance NOTHING = new Balance(0, 0);

    /**
     * A later key leads to its client. The payments are those before a number, or with 0 the newest.
     *
     * @param parameters may name an {@code asset}, a {@code channel} that the key feeds, and the asset {@code after} which the list begins
     */
    Optional<Detail> read(ClientId asked, Map<String, String> parameters, long before) {
        ClientId key = client.call(new ClientOf(ClientKey.of(asked)));
        Optional<Permit> permit = Lookups.find(client, new PermitOf(key)).flatMap(found -> found);
        Optional<List<AssetBalance>> accounts =
                Lookups.find(client, new AssetsOf(key, Optional.ofNullable(parameters.get("after"))));
        List<AssetBalance> listed =
                accounts.orElseGet(() -> names.amounts().hasSeveral() ? inIssuedAssets(key) : List.of());
        String asset = parameters.getOrDefault(
                "asset", held(listed, permit.map(Permit::party).orElse("")));
        Amounts amounts = names.amounts().including(client, asset);
        if (!asset.equals(Asset.FIRST) && !amounts.known().containsKey(asset)) {
            return Optional.empty();
        }
        Optional<Balance> balance =
                Lookups.find(client, new BalancesOf(List.of(key)).in(asset)).map(List::getFirst);
        Optional<MemberRecord> member = snapshot.court().map(_ -> client.call(new LookUpMember(key)));
        AccountSections account = new AccountSections(client, names, amounts, key, asset);
        List<Section> sections = Streams.concat(
                        Stream.of(new AssetPages(client, names)
                                .accountsOf(key, amounts.hasSeveral() ? listed : List.of())),
                        balance.stream().flatMap(own -> account.read(own, before)),
                        others(key, member, Optional.ofNullable(parameters.get("channel"))))
                .flatMap(Optional::stream)
                .toList();
        boolean isHidden = accounts.isEmpty() && snapshot.money().isPresent();
        // A section on open cases may only say that some were not searched.
        boolean isBlank = sections.stream().allMatch(section -> section.id().equals("cases"));
        if (permit.isEmpty() && listed.isEmpty() && isBlank && !names.isRecorded(key)) {
            String title = "The group does not know this key" + (isHidden ? ", or hides it from this console" : "");
            return Optional.of(Detail.message(
                    title, "There is no permit, account or record for " + key.toHex() + ". Check its digits."));
        }
        String role = permit.map(own -> Html.words(own.role()) + (own.party().isEmpty() ? "" : " of " + own.party()))
                .orElse("Key");
        Optional<Html> laterKey = permit.filter(own -> own.replacements() > 0)
                .map(own -> Html.of("now signs with {}", Html.code(own.key())));
        Html head = Html.of(
                "{}{}<div class='figures'>{}{}</div>",
                Html.heading(role, names.unlinked(key), Html.code(key), laterKey),
                notices(permit, listed).map(text -> Html.of("<p class='warning'><b>{}</b></p>", text)),
                balance.filter(own -> !listed.isEmpty() || !own.equals(NOTHING))
                        .map(account::figures)
                        .orElse(isHidden && balance.isEmpty() ? Html.figure("balance", "private") : Html.EMPTY),
                member.filter(record -> record.bond() > 0).map(this::bond));
        return Optional.of(new Detail(names.text(key), head, sections));
    }

    private Stream<Html> bond(MemberRecord member) {
        return Stream.of(
                Html.figure("bond", names.bond(member.bond())),
                Html.figure("bond in warranties", names.bond(member.staked())));
    }

    /** Any party can send its own assets to anybody, so those of the group and of the holder's party come first. */
    private static String held(List<AssetBalance> accounts, String party) {
        return accounts.stream()
                .min(Comparator.comparing((AssetBalance each) ->
                                each.balance().value() == 0 && each.balance().escrowed() == 0)
                        .thenComparing(each -> !List.of("", party)
                                .contains(AssetPages.partyOf(each.asset().name()))))
                .map(each -> each.asset().name())
                .orElse(Asset.FIRST);
    }

    static boolean isBarred(Permit permit) {
        return permit.state() != Permit.State.PERMITTED && permit.state() != Permit.State.UNLISTED;
    }

    /** An issuer may not list a holder's accounts, but may read those in its own assets. */
    private List<AssetBalance> inIssuedAssets(ClientId key) {
        List<Asset> listed = Lookups.pages(
                client::call,
                LedgerQueries.PAGE_PAYMENTS,
                ASSETS_SEARCHED,
                last -> new ListAssets(last.map(Asset::name)));
        // A party's viewer reads as its issuer does, so the overview's assets are tried whoever issues them.
        return Stream.concat(
                        names.amounts().known().values().stream(),
                        listed.stream().filter(asset -> asset.issuer().equals(client.id())))
                .distinct()
                .limit(LedgerQueries.PAGE_PAYMENTS - 1) // A full page would get a link to the next one.
                .sorted(Comparator.comparing(Asset::name))
                .flatMap(asset -> Lookups.find(client, new BalancesOf(List.of(key)).in(asset.name())).stream()
                        .map(own -> new AssetBalance(asset, own.getFirst())))
                .filter(each -> !each.balance().equals(NOTHING))
                .toList();
    }

    /** All that keeps the client from spending. */
    private Stream<String> notices(Optional<Permit> permit, List<AssetBalance> accounts) {
        return Streams.concat(
                permit
                        .filter(KeyPage::isBarred)
                        .map(Permit::state)
                        .map(state -> "This client is " + (state == Permit.State.BANNED ? "banned" : "revoked")
                                + ", so it cannot spend.")
                        .stream(),
                snapshot.parties().stream()
                        .flatMap(parties -> parties.usage().stream())
                        .filter(party ->
                                party.isSuspended() && permit.map(Permit::party).equals(Optional.of(party.party())))
                        .map(party -> "Its party " + party.party() + " is suspended, so it cannot spend."),
                accounts.stream()
                        .filter(each -> each.balance().isFrozen())
                        .map(each -> "Its account in " + each.asset().name() + " is frozen."));
    }

    private Stream<Optional<Section>> others(ClientId key, Optional<MemberRecord> member, Optional<String> channel) {
        Optional<CourtState> court = snapshot.court();
        SensorSection sensors = new SensorSection(snapshot.health(), names);
        return Stream.of(
                new SensorErrors(client, names)
                        .sectionOf(key, channel.map(List::of).orElseGet(() -> sensors.fedBy(key))),
                court.flatMap(state -> member.flatMap(
                        new MemberSection(state, names, snapshot.health().now())::sectionOf)),
                court.flatMap(state -> new CaseSection(state, names).sectionOf(key)),
                new VerdictSection(snapshot, names, VerdictSection.BYTES_SHOWN).sectionOf(key),
                sensors.sectionOf(key));
    }
}
