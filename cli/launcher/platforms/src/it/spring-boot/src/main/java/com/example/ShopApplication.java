package com.example;

import org.kingcobra.bft.Mount;
import org.kingcobra.bft.service.Services;
import org.kingcobra.shop.Inventory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

@SpringBootApplication
public class ShopApplication {
    public static void main(String[] args) {
        SpringApplication.run(ShopApplication.class, args);
    }

    @Bean
    static Mount inventory() {
        return Services.mount(Inventory::new);
    }
}
