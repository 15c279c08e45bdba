package com.example.wallets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.admin.ClientRequests.AssignRole;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.admin.Permit.Role;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerEvents.AssetReceived;
import org.kingcobra.mac.LedgerEvents.Posted;
import org.kingcobra.mac.LedgerEvents.PostedInAnyAsset;
import org.kingcobra.mac.LedgerEvents.Received;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/** Each line credits 100 cents to the party's own account. */
class AccountMirrorTest {
    private final ServiceHarness harness = ServiceHarness.ofParties(List.of("acme"), 1, Mounts.ledger());
    private final Client party = harness.client("acme");
    private final ClientId account = party.id();
    private final List<PostedInAnyAsset> events = new ArrayList<>();
    private final JdbcClient sql;
    private final AccountMirror mirror;

    AccountMirrorTest(@TempDir Path folder) throws Exception {
        var database = new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        new ResourceDatabasePopulator(
                        new ClassPathResource("schema.sql", getClass().getClassLoader()))
                .execute(database);
        sql = JdbcClient.create(database);
        Viewer viewer = new Viewer(folder.resolve("viewer.p12").toString(), "secret");
        new GroupAuthority(party).permit(viewer.key());
        party.call(new AssignRole(viewer.key().id(), Role.VIEWER));
        mirror = new AccountMirror(sql, party, viewer);
        harness.advanceTo(Instant.parse("2030-01-01T00:00:00Z"));
        party.on(Received.class, Posted.subject(account), events::add);
    }

    private void credit(int lines) {
        for (int i = 0; i < lines; i++) {
            harness.govern(new MintAmount(100, account)).orThrow();
        }
    }

    private List<Long> balances() {
        return sql.sql("select balance from statement_lines order by line")
                .query(Long.class)
                .list();
    }

    @Test
    void aMissingLineComesFromTheStatement() {
        credit(4);
        List.of(0, 2, 3).forEach(index -> mirror.post(events.get(index)));
        assertEquals(List.of(100L, 200L, 300L, 400L), balances());

        credit(1);
        mirror.load();
        assertEquals(List.of(100L, 200L, 300L, 400L, 500L), balances());
        assertThrows(
                IllegalStateException.class,
                () -> mirror.post(new Received(events.getFirst().payment(), 2, 200)));
    }

    @Test
    void eachAssetHasItsOwnLinesAndBalance() {
        party.call(new DefineAsset("acme:rice", account));
        party.on(AssetReceived.class, Posted.subject(account, "acme:rice"), events::add);
        credit(1);
        party.call(new MintAmount(7, account).in("acme:rice"));
        credit(1);
        events.forEach(mirror::post);
        party.call(new MintAmount(2, account).in("acme:rice"));
        mirror.load();
        assertEquals(
                List.of("acme:rice 2 9", "coin 2 200"),
                sql.sql("select concat(asset, ' ', line, ' ', balance) from accounts order by asset")
                        .query(String.class)
                        .list());
    }

    @Test
    void aLineThatTheLedgerHasLostStopsTheMirror() {
        credit(2);
        mirror.post(events.get(0));
        harness.advance(Duration.ofDays(500));
        credit(1);
        String message = assertThrows(IllegalStateException.class, () -> mirror.post(events.get(2)))
                .getMessage();
        assertTrue(message.contains("lacks lines 2 to 2"), message);

        sql.sql("delete from accounts; delete from statement_lines").update();
        mirror.load();
        assertEquals(List.of(300L), balances());
    }
}
