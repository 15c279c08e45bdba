package com.example.wallets;

import com.example.wallets.Wallets.Paid;
import org.kingcobra.spring.SqlProjection;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;

@Configuration
class PaymentsProjection {
    @Bean
    SqlProjection<Paid> payments(JdbcTemplate sql) {
        return SqlProjection.of("payments", "wallets", Paid.class, event -> {
            Paid paid = event.value();
            sql.update("insert into payments (id, owner, shop, cents, fee) values (?, ?, ?, ?, ?)",
                    paid.id(), paid.owner(), paid.shop(), paid.cents(), paid.fee());
        });
    }
}
