package com.example.wallets;

import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerEvents.PostedInAnyAsset;
import org.kingcobra.spring.SqlProjection;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class StatementsProjection {
    @Bean
    SqlProjection<PostedInAnyAsset> statements(AccountMirror mirror, Viewer viewer) {
        return SqlProjection.of("statements", Ledger.NAME, PostedInAnyAsset.class, event -> mirror.post(event.value()))
                .withKey(viewer.key())
                .withInitialLoad(mirror::load);
    }
}
