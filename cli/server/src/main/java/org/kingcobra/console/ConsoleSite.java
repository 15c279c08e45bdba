package org.kingcobra.console;

import com.google.common.base.Ascii;
import com.google.common.primitives.Longs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.kingcobra.bft.Client;
import org.kingcobra.console.ConsolePage.Detail;
import org.kingcobra.mac.CoinId;

/**
 * The live pages of one snapshot, by their addresses. The overview shows the snapshot. Any other page takes names from it, and
 * sends a bounded number of queries of its own, each with a bounded answer.
 *
 * @param problem why the snapshot is stale, if it is
 */
public record ConsoleSite(Client client, ConsoleSnapshot snapshot, GroupActivity activity, Optional<Finding> problem) {
    private static final Pattern NUMBERED = Pattern.compile("/(coin|payment|case)/([1-9]\\d{0,17})");
    private static final Pattern KEY = Pattern.compile("/key/(\\p{XDigit}{64})");

    /** Whether a page shows what was asked for. */
    public enum Outcome {
        FOUND,
        NOT_FOUND,
        UNAVAILABLE
    }

    /** An HTML document. */
    public record Page(Outcome outcome, String html) {}

    /**
     * The page at an address. While the snapshot is stale, it asks the group nothing.
     *
     * @throws org.kingcobra.bft.ClientException if the group does not answer
     * @throws org.kingcobra.bft.RefusedException if it refuses a query
     */
    public Page page(String path, Map<String, String> parameters) {
        KeyNames names = new KeyNames(snapshot, true);
        ConsolePage frame = new ConsolePage(snapshot, names, ConsolePage.LIVE_POLICY, problem);
        if (path.equals("/")) {
            return new Page(Outcome.FOUND, frame.overview(List.of(), activity.html()));
        }
        String query = Ascii.truncate(parameters.getOrDefault("q", "").strip(), SearchPage.QUERY_MAX, "");
        if (problem.isPresent()) {
            Detail waiting =
                    Detail.message(problem.get().kind().headline, problem.get().reason());
            return new Page(Outcome.UNAVAILABLE, frame.detail(waiting, query));
        }
        // A whole key leads straight to its page.
        String address = path.equals("/search") && KEY.matcher("/key/" + query).matches() ? "/key/" + query : path;
        Optional<Detail> found = address.equals("/search")
                ? Optional.of(new SearchPage(client, snapshot, names).read(query))
                : detail(names, address, parameters);
        Detail absent = Detail.message(
                "Not found",
                "The group has no such record, no longer keeps it, or hides it from this key. Check the address, or search.");
        return new Page(
                found.isPresent() ? Outcome.FOUND : Outcome.NOT_FOUND, frame.detail(found.orElse(absent), query));
    }

    private Optional<Detail> detail(KeyNames names, String path, Map<String, String> parameters) {
        Long before = Longs.tryParse(parameters.getOrDefault("before", "0"));
        Optional<String> after = Optional.ofNullable(parameters.get("after"));
        Matcher key = KEY.matcher(path);
        Matcher numbered = NUMBERED.matcher(path);
        if (before == null || before < 0) {
            return Optional.empty();
        } else if (key.matches()) {
            return new KeyPage(client, snapshot, names).read(KeyNames.parse(key.group(1)), parameters, before);
        } else if (path.equals("/assets")) {
            return new AssetPages(client, names).all(after);
        } else if (path.equals("/asset")) {
            return new AssetPages(client, names).one(parameters.getOrDefault("name", ""), before);
        } else if (path.equals("/channel")) {
            return new ChannelPage(client, snapshot.health(), names).read(parameters.getOrDefault("name", ""), before);
        } else if (!numbered.matches()) {
            return Optional.empty();
        }
        long number = Long.parseLong(numbered.group(2));
        MoneyPages money = new MoneyPages(client, names, names.amounts());
        return switch (numbered.group(1)) {
            case "coin" ->
                money.coin(
                        new CoinId(number), before, after.map(Longs::tryParse).orElse(0L));
            case "payment" -> money.payment(number, snapshot.health().now());
            default -> new CasePage(client, snapshot, names).read(number);
        };
    }
}
