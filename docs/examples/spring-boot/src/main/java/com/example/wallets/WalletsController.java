package com.example.wallets;

import com.example.wallets.Wallets.Deposit;
import com.example.wallets.Wallets.Paid;
import com.example.wallets.Wallets.Pay;
import com.example.wallets.Wallets.Wallet;
import com.example.wallets.Wallets.WalletOf;
import jakarta.validation.constraints.Pattern;
import java.util.List;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.idempotency.RequestIds;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

/** A caller may repeat a command with the same Idempotency-Key. It takes effect once, and each repeat gets the first answer. */
@RestController
class WalletsController {
    private static final String REQUEST_ID = "[!-~]{1,128}";

    record Revenue(String shop, long payments, long cents) {}

    private final Client client;
    private final JdbcClient sql;

    WalletsController(Client client, JdbcClient sql) {
        this.client = client;
        this.sql = sql;
    }

    @PostMapping("/deposits")
    Wallet deposit(@RequestHeader("Idempotency-Key") @Pattern(regexp = REQUEST_ID) String id, @RequestBody Deposit deposit) {
        return RequestIds.call(client, id, deposit);
    }

    @PostMapping("/payments")
    Paid pay(@RequestHeader("Idempotency-Key") @Pattern(regexp = REQUEST_ID) String id, @RequestBody Pay pay) {
        return RequestIds.call(client, id, pay);
    }

    /** The group answers this, so it includes every answered command. */
    @GetMapping("/wallets/{owner}")
    Wallet wallet(@PathVariable String owner) {
        return client.call(new WalletOf(owner));
    }

    /** The database answers this, so it can lack the newest payments. */
    @GetMapping("/revenue")
    List<Revenue> revenue() {
        return sql.sql("select shop, count(*) as payments, sum(cents) as cents from payments group by shop order by shop")
                .query(Revenue.class)
                .list();
    }
}
