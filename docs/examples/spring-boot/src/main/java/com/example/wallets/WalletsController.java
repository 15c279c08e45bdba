package com.example.wallets;

import com.example.wallets.Wallets.MyWallet;
import com.example.wallets.Wallets.Paid;
import com.example.wallets.Wallets.Pay;
import com.example.wallets.Wallets.Summary;
import jakarta.validation.constraints.Pattern;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.spring.Projections;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** Each call is signed with its user's key, and all users share the connections of one client. */
@RestController
class WalletsController {
    record Overview(String name, long balance, long fees, int payments) {}

    record Line(long line, long cents, String reference, long balance) {}

    private final Client client;
    private final Projections projections;
    private final JdbcClient sql;

    WalletsController(Client client, Projections projections, JdbcClient sql) {
        this.client = client;
        this.projections = projections;
        this.sql = sql;
    }

    /**
     * A user may repeat a payment with the same Idempotency-Key. It takes effect once, and each repeat gets the first
     * answer.
     */
    @PostMapping("/payments")
    Paid pay(
            @RequestHeader("Authorization") String token,
            @RequestHeader("Idempotency-Key") @Pattern(regexp = "[!-~]{1,128}") String id,
            @RequestBody Pay pay) {
        return RequestIds.call(client.as(Secrets.keyOf(token)), id, pay);
    }

    @GetMapping("/wallet")
    Overview wallet(@RequestHeader("Authorization") String token) {
        Client user = client.as(Secrets.keyOf(token));
        Summary own = user.call(new MyWallet());
        long balance =
                user.call(new BalancesOf(List.of(own.owner()))).getFirst().value();
        return new Overview(own.name(), balance, own.fees(), own.payments());
    }

    /** The database holds the statements of all users, so the group first identifies the caller. */
    @GetMapping("/statement")
    List<Line> statement(@RequestHeader("Authorization") String token) throws InterruptedException {
        ClientId owner = client.as(Secrets.keyOf(token)).call(new MyWallet()).owner();
        try {
            projections.await("statements", Duration.ofSeconds(15));
        } catch (TimeoutException e) {
            throw new ResponseStatusException(HttpStatus.SERVICE_UNAVAILABLE, e.getMessage(), e);
        }
        return sql.sql("select line, cents, reference, balance from statement_lines"
                        + " where account = ? and asset = ? order by line")
                .params(owner.toHex(), Asset.FIRST)
                .query(Line.class)
                .list();
    }
}
