package org.kingcobra.console;

import com.google.common.base.Ascii;
import com.google.common.collect.Streams;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ConsolePage.Detail;
import org.kingcobra.court.CourtCommands.LookUpCase;
import org.kingcobra.court.CourtCommands.LookUpVerdict;
import org.kingcobra.fusion.service.ChannelSummary;
import org.kingcobra.fusion.service.FusionRequests.ChannelSensors;
import org.kingcobra.fusion.service.FusionRequests.GetSensors;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.LookUpAsset;
import org.kingcobra.mac.LedgerQueries.PaymentOf;

/** Finds names in the snapshot, and numbers in the group. It scans no record of the group. */
record SearchPage(Client client, ConsoleSnapshot snapshot, KeyNames names) {
    static final int QUERY_MAX = 128;
    private static final int HITS_MAX = 50;
    private static final String HINT =
            "Search for a name, a channel, a queue, an asset, a key or its first four digits, or the number of a payment, coin, case or conviction. A key that the overview does not know needs all 64 digits.";
    private static final Pattern NUMBER = Pattern.compile("(payment|coin|case|verdict|) *#?([1-9]\\d{0,17})");

    Detail read(String query) {
        String text = query.toLowerCase(Locale.ROOT);
        List<Html> hits = Streams.concat(
                        numbered(text),
                        keys(text, true),
                        asset(query),
                        channels(query),
                        sensors(query),
                        onOverview(text),
                        keys(text, false))
                .limit(HITS_MAX + 1L)
                .toList();
        String count = hits.size() > HITS_MAX
                ? "The first " + HITS_MAX + " results. Type more to narrow them."
                : Html.count(hits.size(), "result");
        Html list =
                Html.of("<div class='list' id='hits'>{}</div>", hits.stream().limit(HITS_MAX));
        return new Detail(
                "Search",
                Html.of(
                        "{}{}<p class='hint'>{}</p>",
                        Html.heading("Search", Html.quoted(query), count),
                        hits.isEmpty() ? Html.none("Nothing matches.") : list,
                        HINT),
                List.of());
    }

    private Stream<Html> numbered(String text) {
        Matcher matcher = NUMBER.matcher(text.replace(",", ""));
        if (!matcher.matches()) {
            return Stream.empty();
        }
        long number = Long.parseLong(matcher.group(2));
        String wanted = matcher.group(1).replace("verdict", "case");
        return Stream.of("payment", "coin", "case")
                .filter(kind -> kind.startsWith(wanted))
                .flatMap(kind -> describe(kind, number).stream()
                        .map(gist -> hit(kind, "/" + kind + "/" + number, Html.of("<b>#{}</b> · {}", number, gist))));
    }

    private Optional<Html> describe(String kind, long number) {
        MoneyPages money = new MoneyPages(client, names, names.amounts());
        return switch (kind) {
            case "payment" ->
                Lookups.find(client, new PaymentOf(number).in(Asset.ANY))
                        .map(paid -> money.including(paid.asset()).describe(paid, names::unlinked));
            case "coin" ->
                Lookups.find(client, new HoldersOf(List.of(new CoinId(number))).in(Asset.ANY))
                        .map(states -> states.getFirst())
                        .map(coin -> coin.asset()
                                .map(asset -> money.including(asset).amounts().text(coin.denomination(), asset))
                                .map(worth -> Html.of("worth {}, {}", worth, money.condition(coin)))
                                .orElse(Html.of("split, merged or retired")));
            default ->
                Lookups.find(client, new LookUpCase(number))
                        .map(open -> charge(
                                "open", open.matter().offense(), open.matter().accused()))
                        .or(() -> Lookups.find(client, new LookUpVerdict(number))
                                .map(verdict -> charge("closed", verdict.offense(), verdict.accused())));
        };
    }

    /** Only a full name finds an asset, so that similar names cannot hide it. The overview's assets need no party's prefix. */
    private Stream<Html> asset(String name) {
        Stream<String> listed = names.amounts().known().keySet().stream()
                .filter(each -> Ascii.equalsIgnoreCase(each, name)
                        || Ascii.equalsIgnoreCase(each, AssetPages.partyOf(each) + ":" + name));
        return Stream.concat(Stream.of(name, Ascii.toUpperCase(name)), listed.sorted())
                .filter(_ -> names.amounts().hasSeveral())
                .distinct()
                .flatMap(each -> Lookups.find(client, new LookUpAsset(each)).stream())
                .map(asset -> hit(
                        "asset",
                        AssetPages.path(asset.name()),
                        Html.of("<b>{}</b> of {}", asset.name(), names.unlinked(asset.issuer()))));
    }

    private Html charge(String state, String offense, ClientId accused) {
        return Html.of("<bdi>{}</bdi>, against {}, {}", offense, names.unlinked(accused), state);
    }

    private Stream<Html> keys(String text, boolean isTrusted) {
        return names.matching(text)
                .filter(key -> names.isTrusted(key) == isTrusted)
                .map(key -> hit("key", KeyNames.path(key), names.unlinked(key)));
    }

    /** The overview lists only some of many channels, so the query is also tried as a full name. */
    private Stream<Html> channels(String query) {
        String text = query.toLowerCase(Locale.ROOT);
        List<ChannelSummary> listed = snapshot.health().listedChannels();
        Optional<ChannelSummary> exact = listed.size() < snapshot.health().channelCount()
                ? Lookups.find(client, new GetSensors(query)).map(ChannelSensors::summary)
                : listed.stream()
                        .filter(channel -> channel.channel().equals(query))
                        .findFirst();
        return Stream.concat(
                        exact.stream(),
                        listed.stream()
                                .filter(channel -> !channel.channel().equals(query)
                                        && channel.channel()
                                                .toLowerCase(Locale.ROOT)
                                                .contains(text)))
                .map(channel -> hit(
                        "channel",
                        ChannelPage.path(channel.channel()),
                        Html.of(
                                "{} of {}",
                                Html.quoted(channel.channel()),
                                channel.service()
                                        .map(name -> Html.of("the service {}", name))
                                        .orElseGet(() -> names.unlinked(channel.owner())))));
    }

    /** The findings name a sensor as CHANNEL/SENSOR. */
    private Stream<Html> sensors(String query) {
        int slash = query.lastIndexOf('/');
        if (slash <= 0) {
            return Stream.empty();
        }
        String channel = query.substring(0, slash);
        return Lookups.find(client, new GetSensors(channel)).stream()
                .flatMap(found -> found.config().rules().sensors().stream())
                .filter(sensor -> sensor.name().equals(query.substring(slash + 1)))
                .map(sensor -> hit("sensor", KeyNames.path(sensor.id()) + "?channel=" + channel, Html.quoted(query)));
    }

    /** Queues and the convictions of replicas have no page of their own. */
    private Stream<Html> onOverview(String text) {
        Stream<Html> queues = snapshot.health().waiting().queues().stream()
                .map(queue -> queue.backlog().queue())
                .filter(name -> name.toLowerCase(Locale.ROOT).contains(text))
                .map(name -> hit("queue", "/#queues", Html.quoted(name)));
        Stream<Html> convictions = snapshot.replicas().stream()
                .flatMap(record -> record.convictions().stream())
                .filter(each -> text.matches("conviction[ #-]*" + each.number()))
                .map(each -> hit("conviction", "/#conviction-" + each.number(), names.unlinked(each.key())));
        return Stream.concat(queues, convictions);
    }

    private static Html hit(String kind, String path, Html label) {
        return Html.of("<a class='hit' href='{}'><span class='dim'>{}</span><span>{}</span></a>", path, kind, label);
    }
}
