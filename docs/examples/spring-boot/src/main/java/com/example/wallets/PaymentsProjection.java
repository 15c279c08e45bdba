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
            sql.update("insert into payments (id, payer, payee, cents, fee) values (?, ?, ?, ?, ?)",
                    paid.id(), paid.payer(), paid.payee(), paid.cents(), paid.fee());
        });
    }
}
