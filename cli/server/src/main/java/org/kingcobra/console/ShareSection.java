package org.kingcobra.console;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.kingcobra.bft.model.Usage;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.bft.status.ShareForecast;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.console.Finding.Kind;
import org.kingcobra.market.MarketService;

/** Says when each share of the storage will be full, and what to do. The console and {@code status} use the same words. */
public record ShareSection(List<ShareForecast> shares, boolean hasLedger, boolean isMarketLargest) {
    private static final long SECONDS_PER_DAY = 86_400;
    private static final long DAYS_MAX = 9_999;

    public static ShareSection of(ConsoleSnapshot snapshot) {
        Map<String, Usage> stores = snapshot.status()
                .map(status -> StorageUse.of(status, List.of()).stores())
                .orElse(Map.of());
        ToLongFunction<String> bytes =
                name -> Optional.ofNullable(stores.get(name)).map(Usage::bytes).orElse(0L);
        return new ShareSection(
                snapshot.shares(),
                !snapshot.health().assets().isEmpty(),
                2 * bytes.applyAsLong(MarketService.NAME) > bytes.applyAsLong(ReplicaMetrics.ALL_SERVICES));
    }

    /** The lines of {@code status}. */
    public List<String> lines() {
        return shares.stream()
                .map(each -> "share " + each.share() + ": " + each.percent() + " % of "
                        + Html.bytes(each.capacityBytes()) + ", " + outlook(each) + growth(each))
                .toList();
    }

    List<Finding> findings() {
        return shares.stream()
                .filter(ShareForecast::needsRoom)
                .map(each -> Finding.about(Kind.FILLING_SHARE, each.share(), headline(each) + ". " + advice(each)))
                .toList();
    }

    Optional<Section> section() {
        List<List<Html>> rows = shares.stream()
                .map(each -> List.of(
                        Html.of("<b><bdi>{}</bdi></b>", each.share()),
                        Html.used(each.storedBytes(), each.capacityBytes(), Html::bytes),
                        Html.of("{}{}", outlook(each), growth(each))))
                .toList();
        String lead = "A full share refuses new data. The forecast assumes that it keeps its present growth.";
        return Section.of(rows, "storage", "Storage", lead, Html.table(List.of("Share", "Stored", "Forecast"), rows));
    }

    private static String headline(ShareForecast share) {
        String subject = switch (share.share()) {
            case ShareForecast.OWNER, ShareForecast.OPEN_GROUP -> "The store";
            case ShareForecast.AUTHORITY -> "The authority's share";
            default -> "The share of " + share.share();
        };
        double days = share.daysUntilFull().orElse(Double.POSITIVE_INFINITY);
        if (days == 0) {
            return subject + " is full";
        }
        return subject + (share.growsFast() ? " will be " + outlook(share) : " is nearly full");
    }

    private String advice(ShareForecast share) {
        boolean isOfParty = !List.of(ShareForecast.OWNER, ShareForecast.OPEN_GROUP, ShareForecast.AUTHORITY)
                .contains(share.share());
        return "A full share refuses new " + (hasLedger ? "payments and other data" : "data")
                + ". With 'kingcobra govern set', raise storedMebibytesMax"
                + (isOfParty ? " or the party's weight in storageWeights" : "")
                + (hasLedger && !isMarketLargest ? ", or shorten paymentRetention" : "")
                + (isMarketLargest
                        ? ". The market stores most, so also drain its queues, or use market.SetRetention on its topics"
                        : "")
                + ". See docs/how-to/size-a-group.md.";
    }

    private static String outlook(ShareForecast share) {
        if (share.daysUntilFull().isEmpty()) {
            return "not growing";
        }
        double days = share.daysUntilFull().getAsDouble();
        if (days > DAYS_MAX) {
            return "full in more than " + Html.count(DAYS_MAX, "day");
        }
        return days == 0 ? "full" : "full in " + Html.span(Duration.ofSeconds(Math.round(days * SECONDS_PER_DAY)));
    }

    private static String growth(ShareForecast share) {
        return share.grownBytes() > 0
                ? " (grew by " + Html.bytes(share.grownBytes()) + " in " + Html.span(share.window()) + ")"
                : "";
    }
}
