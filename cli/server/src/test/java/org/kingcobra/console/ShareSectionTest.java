package org.kingcobra.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.status.ShareForecast;
import org.kingcobra.bft.testing.ServiceHarness;

class ShareSectionTest {
    private static final long MIB = 1 << 20;

    record Store(int characters) implements Command<Done> {}

    @Test
    void statusHasALineForEachShareAndNamesTheWaysOutThatApply() {
        List<ShareForecast> shares = List.of(
                new ShareForecast("acme", 80 * MIB, 100 * MIB, 7 * MIB, ShareForecast.WEEK),
                new ShareForecast("bolt", 80 * MIB, 100 * MIB, -MIB, ShareForecast.WEEK),
                new ShareForecast(ShareForecast.AUTHORITY, 11 * MIB, 10 * MIB, 0, Duration.ofSeconds(10)));
        ShareSection section = new ShareSection(shares, /* hasLedger= */ true, /* isMarketLargest= */ false);
        String ofMarket = new ShareSection(shares, /* hasLedger= */ true, /* isMarketLargest= */ true)
                .findings()
                .getFirst()
                .reason();
        assertTrue(ofMarket.contains("market.SetRetention") && !ofMarket.contains("paymentRetention"), ofMarket);
        assertEquals(
                List.of(
                        "share acme: 80 % of 100.0 MiB, full in 20 days (grew by 7.0 MiB in 7 days)",
                        "share bolt: 80 % of 100.0 MiB, not growing",
                        "share (authority): 110 % of 10.0 MiB, full",
                        "The share of acme will be full in 20 days. A full share refuses new payments and other data. With"
                                + " 'kingcobra govern set', raise storedMebibytesMax or the party's weight in storageWeights,"
                                + " or shorten paymentRetention. See docs/how-to/size-a-group.md.",
                        "The authority's share is full. A full share refuses new payments and other data. With 'kingcobra"
                                + " govern set', raise storedMebibytesMax, or shorten paymentRetention. See"
                                + " docs/how-to/size-a-group.md."),
                Stream.concat(
                                section.lines().stream(),
                                section.findings().stream().map(Finding::reason))
                        .toList());
    }

    @Test
    void theConsoleOfASingleOwnerWarnsOfAStoreThatFills() {
        ServiceHarness group = ServiceHarness.withOnly(Services.mount("files", service -> {
            ServiceMap<Long, String> files = service.map("files", Long.class, String.class);
            service.action(Store.class, (store, call) -> files.put(call.nextId(), "x".repeat(store.characters())));
            return files;
        }));
        group.unwrap(BatchExecutor.class).state().storage().limitTo(MIB);
        Client client = group.client("anybody");
        group.advance(Duration.ofSeconds(1));
        assertFalse(page(client).contains("class='warning "));
        for (int day = 0; day < 5; day++) {
            client.call(new Store(50_000));
            group.advance(Duration.ofDays(1));
        }
        String page = page(client);
        assertTrue(page.contains("<li>The store will be full in 15 days.") && page.contains("id='storage'"), page);
        assertTrue(page.contains("raise storedMebibytesMax") && !page.contains("paymentRetention"));
    }

    private static String page(Client client) {
        return ConsolePage.html(ConsoleSnapshot.read(client, Map.of(), Instant.EPOCH), List.of());
    }
}
