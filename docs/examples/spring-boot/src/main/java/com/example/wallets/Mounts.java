package com.example.wallets;

import java.util.List;
import java.util.function.Supplier;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Services;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The group's services, as beans for the starter and as a list for {@code kingcobra recover}. */
@Configuration
public class Mounts implements Supplier<List<Mount>> {
    @Bean
    static Mount ledger() {
        return Ledger.mount(LedgerConfiguration.defaults(ClientId.AUTHORITY, 1_000_000_000));
    }

    @Bean
    static Mount wallets() {
        return Services.mount(Wallets::new);
    }

    @Override
    public List<Mount> get() {
        return List.of(ledger(), wallets());
    }
}
