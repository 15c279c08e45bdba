package org.kingcobra.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.Money;

/** The party acme has sent junk to bolt, whose own asset has a later name than all of it. */
class AssetPagesTest {
    private static final int JUNK = 3 * LedgerQueries.PAGE_PAYMENTS;

    private final ServiceHarness harness = ServiceHarness.ofParties(
            List.of("acme", "bolt"), 2, Ledger.mount(LedgerConfiguration.defaults(ClientId.AUTHORITY, 100)));
    private final Client acme = harness.client("acme");
    private final Client bolt = harness.client("bolt");
    private final AtomicInteger queries = new AtomicInteger();
    private final Client reader = ConsoleTown.counting(bolt, queries);

    private String open(ConsoleSite site, String path, Map<String, String> parameters) {
        queries.set(0);
        ConsoleSite.Page page = site.page(path, parameters);
        assertEquals(ConsoleSite.Outcome.FOUND, page.outcome(), path);
        assertTrue(queries.get() <= 11, path);
        return page.html();
    }

    private static void assertHas(String page, String... parts) {
        assertEquals(
                List.of(), Stream.of(parts).filter(part -> !page.contains(part)).toList());
    }

    @Test
    void eachAmountHasItsAssetAndJunkHidesNothing() {
        bolt.call(new DefineAsset(new Asset("bolt:EUR", bolt.id(), 2, 1_000_000)));
        long coin = bolt.call(new MintAmount(123_450, bolt.id()).in("bolt:EUR"))
                .first()
                .serial();
        bolt.call(new Money.Freeze(bolt.id(), true).in("bolt:EUR"));
        for (int i = 0; i < JUNK; i++) {
            acme.call(new DefineAsset(new Asset("acme:" + i, acme.id(), 1, 100)));
            acme.call(new MintAmount(75, bolt.id()).in("acme:" + i));
        }
        ConsoleSnapshot snapshot = ConsoleSnapshot.read(reader, Map.of(bolt.id(), "bolt"), Instant.EPOCH);
        assertEquals(
                List.of("coin", "acme:0", "acme:1", "acme:10", "bolt:EUR"),
                snapshot.health().assets().stream()
                        .map(each -> each.asset().name())
                        .toList());
        ConsoleSite site = new ConsoleSite(reader, snapshot, GroupActivity.NONE, Optional.empty());
        String account = KeyNames.path(bolt.id());

        assertHas(open(site, "/", Map.of()), "1,234.50 bolt:EUR");
        assertHas(open(site, "/assets", Map.of()), "/assets?after=acme%3B");
        assertHas(open(site, "/assets", Map.of("after", "acme;")), "10,000.00 bolt:EUR");
        assertHas(open(site, "/asset", Map.of("name", "bolt:EUR")), "1,234.50 bolt:EUR", "/payment/1");
        assertHas(open(site, account, Map.of()), "Payments in acme:0", "Skip the assets of acme");
        assertHas(open(site, account, Map.of("after", "acme;")), "1,234.50 bolt:EUR", ">frozen<");
        assertHas(open(site, account, Map.of("asset", "bolt:EUR")), "balance, frozen", "+1,234.50 bolt:EUR");
        assertHas(open(site, account, Map.of("asset", "acme:99")), "+7.5 acme:99");
        assertHas(open(site, "/payment/101", Map.of()), "minted 7.5 acme:99", "The payee got 1 coin");
        assertHas(open(site, "/coin/" + coin, Map.of()), "Worth 1,234.50 bolt:EUR", "minted 1,234.50 bolt:EUR");
        assertHas(open(site, "/search", Map.of("q", "acme:99")), "/asset?name=acme%3A99");
        assertHas(open(site, "/search", Map.of("q", "payment 101")), "minted 7.5 acme:99");
        assertEquals(
                ConsoleSite.Outcome.NOT_FOUND,
                site.page(account, Map.of("asset", "<img>")).outcome());
    }
}
