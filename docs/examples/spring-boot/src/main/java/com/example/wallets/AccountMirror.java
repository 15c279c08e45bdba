package com.example.wallets;

import java.time.ZoneOffset;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.admin.ClientRequests.ClientOf;
import org.kingcobra.bft.admin.ClientRequests.PermitOf;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.LedgerEvents.Posted;
import org.kingcobra.mac.LedgerQueries.Statement;
import org.kingcobra.mac.LedgerQueries.StatementLine;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.Payment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/**
 * Copies each statement line and balance of our party's accounts into SQL, within the projection's transaction. The lines of an
 * account have consecutive numbers, so the mirror notices a missing one. It then reads the account's statement, or else stops.
 */
@Component
class AccountMirror {
    private static final Logger LOG = LoggerFactory.getLogger(AccountMirror.class);

    /** The numbers of an account's last mirrored line and payment. */
    record Head(long line, long payment) {}

    private final JdbcClient sql;
    private final Client client;
    private final Viewer viewer;

    AccountMirror(JdbcClient sql, Client client, Viewer viewer) {
        this.sql = sql;
        this.client = client;
        this.viewer = viewer;
    }

    void post(Posted event) {
        if (!event.payment().asset().equals(Asset.FIRST)) {
            return; // Any party can issue an asset and send it to our accounts. Each asset numbers its own lines.
        }
        ClientId account = event.account();
        Head head = headOf(account).orElseGet(() -> open(account, 0, 0));
        if (event.line() > head.line() + 1) {
            LOG.warn("The mirror lacks lines {} to {} of {}, and reads its statement", head.line() + 1, event.line() - 1, account.toHex());
            head = catchUp(account, head);
        }
        append(account, head, new StatementLine(event.line(), event.payment(), event.balance()));
    }

    /** Adds the missing lines of the party's own account and of all its clients. It is safe to repeat. */
    void load() {
        Client reader = client.as(viewer.key());
        new GroupAuthority(reader).permits().forEach(permit -> load(permit.client()));
        String party = reader.call(new PermitOf(reader.id())).orElseThrow().party();
        new GroupAuthority(client).configuration().parties().forEach((key, name) -> {
            if (name.equals(party)) {
                load(reader.call(new ClientOf(ClientKey.of(key))));
            }
        });
    }

    private void load(ClientId account) {
        catchUp(account, headOf(account).orElseGet(() -> {
            Statement oldest = statement(account, 0);
            long expired = oldest.lines().isEmpty() ? oldest.lineCount() : oldest.lines().get(0).line() - 1;
            if (expired > 0) {
                LOG.warn("The mirror of {} begins after line {}, because the ledger no longer retains the earlier ones", account.toHex(), expired);
            }
            return open(account, expired, oldest.balance());
        }));
    }

    private Head catchUp(ClientId account, Head from) {
        Head head = from;
        Statement page;
        do {
            page = statement(account, head.payment());
            if (page.lines().isEmpty() && head.line() < page.lineCount()) {
                throw missing(account, head, page.lineCount());
            }
            for (StatementLine line : page.lines()) {
                head = append(account, head, line);
            }
        } while (head.line() < page.lineCount());
        return head;
    }

    private Statement statement(ClientId account, long afterPayment) {
        return client.as(viewer.key()).call(new StatementOf(account, afterPayment));
    }

    private Head append(ClientId account, Head head, StatementLine line) {
        Payment payment = line.payment();
        if (line.line() <= head.line()) { // A statement has brought this line before its event.
            requireUnchanged(account, line);
            return head;
        } else if (line.line() > head.line() + 1) {
            throw missing(account, head, line.line() - 1);
        }
        sql.sql("insert into statement_lines (account, line, payment, paid_at, kind, payer, payee, cents, reference, balance)"
                        + " values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)")
                .params(account.toHex(), line.line(), payment.number(), payment.time().atOffset(ZoneOffset.UTC))
                .params(payment.kind().name(), payment.from().toHex(), payment.to().toHex())
                .params(payment.effectOn(account), payment.reference().orElse(""), line.balance())
                .update();
        sql.sql("update accounts set line = ?, payment = ?, balance = ? where account = ?")
                .params(line.line(), payment.number(), line.balance(), account.toHex())
                .update();
        return new Head(line.line(), payment.number());
    }

    private void requireUnchanged(ClientId account, StatementLine line) {
        long others = sql.sql("select count(*) from statement_lines where account = ? and line = ? and (payment <> ? or balance <> ?)")
                .params(account.toHex(), line.line(), line.payment().number(), line.balance())
                .query(Long.class)
                .single();
        if (others > 0) {
            throw new IllegalStateException("line " + line.line() + " of " + account.toHex()
                    + " differs from the mirror's: if the group was recovered from a backup, mirror into new tables");
        }
    }

    private static IllegalStateException missing(ClientId account, Head head, long last) {
        return new IllegalStateException("the mirror lacks lines " + (head.line() + 1) + " to " + last + " of " + account.toHex()
                + ", and the ledger no longer retains them: restore a newer backup of the database, or mirror into new tables");
    }

    private Optional<Head> headOf(ClientId account) {
        return sql.sql("select line, payment from accounts where account = ?").param(account.toHex()).query(Head.class).optional();
    }

    private Head open(ClientId account, long line, long balance) {
        sql.sql("insert into accounts (account, line, payment, balance) values (?, ?, 0, ?)").params(account.toHex(), line, balance).update();
        return new Head(line, 0);
    }
}
