package com.example.wallets;

import org.kingcobra.bft.Mount;
import org.kingcobra.bft.service.Services;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class WalletsApplication {
    public static void main(String[] args) {
        SpringApplication.run(WalletsApplication.class, args);
    }

    @Bean
    static Mount wallets() {
        return Services.mount(Wallets::new);
    }
}
