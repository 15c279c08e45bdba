package org.kingcobra.doors;

import java.util.concurrent.TimeoutException;
import org.kingcobra.bench.features.Chores;
import org.kingcobra.bench.features.HttpDoor;
import org.kingcobra.bench.features.Site;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.peer.LoopbackPorts;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.events.EventPosition;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.spring.Projections;
import org.kingcobra.spring.SqlProjection;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

/** An application in the mode {@code client}, with a REST controller on Tomcat and a projection into H2 in memory. */
public final class SpringDoor extends HttpDoor {
    private static final String TICKS = "ticks";

    private final ConfigurableApplicationContext application;

    public SpringDoor(Site site) {
        this(site, start(site));
    }

    private SpringDoor(Site site, ConfigurableApplicationContext application) {
        super(site, application.getEnvironment().getRequiredProperty("local.server.port", int.class), "none");
        this.application = application;
    }

    private static ConfigurableApplicationContext start(Site site) {
        System.setProperty(
                LoggingSystem.SYSTEM_PROPERTY, LoggingSystem.NONE); // The replicas log as in the other doors.
        ConfigurableApplicationContext application = new SpringApplicationBuilder(Shop.class)
                .run(
                        "--spring.main.banner-mode=off",
                        "--server.address=" + LoopbackPorts.HOST,
                        "--server.port=0",
                        "--kingcobra.mode=client",
                        "--kingcobra.config=" + site.configFile(),
                        "--kingcobra.client.key=" + Site.CALLER);
        site.own(application);
        return application;
    }

    /** The projection has a position of its own, so this waits for it, and takes its rows. */
    @Override
    public void follow(EventPosition after, int count) throws InterruptedException {
        try {
            application.getBean(Projections.class).await(TICKS, Site.WAIT_MAX);
        } catch (TimeoutException e) {
            throw new LoadFailedException("the projection has not caught up", e);
        }
        Site.expect(count, application.getBean(JdbcTemplate.class).update("delete from ticks"), "the number of rows");
    }

    @EnableAutoConfiguration
    @RestController
    static class Shop {
        private final Client client;

        Shop(Client client) {
            this.client = client;
        }

        /** The starter finds the ledger's records through this bean, and does not run it. */
        @Bean
        static Mount ledger() {
            return Ledger.mount(LedgerConfiguration.defaults(ClientId.AUTHORITY, 1));
        }

        @Bean
        static SqlProjection<Chores.Tick> ticks(JdbcTemplate sql) {
            sql.execute("create table ticks (position bigint primary key, text varchar(200))");
            return SqlProjection.of(
                    TICKS,
                    Chores.NAME,
                    Chores.Tick.class,
                    event -> sql.update(
                            "insert into ticks values (?, ?)",
                            event.position().number(),
                            event.value().text()));
        }

        @PostMapping("/mac/Pay")
        Payment pay(@RequestHeader("Idempotency-Key") String id, @RequestBody Money.Pay pay) {
            return RequestIds.call(client, id, pay);
        }
    }
}
