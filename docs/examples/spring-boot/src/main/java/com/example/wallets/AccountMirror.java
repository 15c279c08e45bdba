package com.example.wallets;

import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.admin.ClientRequests.ClientOf;
import org.kingcobra.bft.admin.ClientRequests.PermitOf;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.mac.LedgerEvents.PostedInAnyAsset;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.AssetBalance;
import org.kingcobra.mac.LedgerQueries.AssetsOf;
import org.kingcobra.mac.LedgerQueries.Statement;
import org.kingcobra.mac.LedgerQueries.StatementLine;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.Payment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/**
 * Copies each statement line and balance of our party's accounts into SQL, within the projection's transaction. The
 * lines of an account have consecutive numbers, so the mirror notices a missing one. It then reads the account's
 * statement, or else stops.
 */
@Component
class AccountMirror {
    private static final Logger LOG = LoggerFactory.getLogger(AccountMirror.class);

    /** Any party can issue an asset, and send it to our clients. Lines and balances count for each holder and asset. */
    record Account(ClientId holder, String asset) {
        @Override
        public String toString() {
            return holder.toHex() + " in " + asset;
        }
    }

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

    void post(PostedInAnyAsset event) {
        Account account = new Account(event.account(), event.payment().asset());
        Head head = headOf(account).orElseGet(() -> open(account, 0, 0));
        if (event.line() > head.line() + 1) {
            LOG.warn(
                    "The mirror lacks lines {} to {} of {}, and reads its statement",
                    head.line() + 1,
                    event.line() - 1,
                    account);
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

    private void load(ClientId holder) {
        Optional<String> after = Optional.empty();
        List<AssetBalance> page;
        do {
            page = client.as(viewer.key()).call(new AssetsOf(holder, after));
            for (AssetBalance each : page) {
                load(new Account(holder, each.asset().name()));
                after = Optional.of(each.asset().name());
            }
        } while (page.size() == LedgerQueries.PAGE_PAYMENTS);
    }

    private void load(Account account) {
        catchUp(account, headOf(account).orElseGet(() -> {
            Statement oldest = statement(account, 0);
            long expired = oldest.lines().isEmpty()
                    ? oldest.lineCount()
                    : oldest.lines().getFirst().line() - 1;
            if (expired > 0) {
                LOG.warn(
                        "The mirror of {} begins after line {}, because the ledger no longer retains the earlier ones",
                        account,
                        expired);
            }
            return open(account, expired, oldest.balance());
        }));
    }

    private Head catchUp(Account account, Head from) {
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

    private Statement statement(Account account, long afterPayment) {
        return client.as(viewer.key()).call(new StatementOf(account.holder(), afterPayment).in(account.asset()));
    }

    private Head append(Account account, Head head, StatementLine line) {
        Payment payment = line.payment();
        if (line.line() <= head.line()) { // A statement has brought this line before its event.
            requireUnchanged(account, line);
            return head;
        } else if (line.line() > head.line() + 1) {
            throw missing(account, head, line.line() - 1);
        }
        sql.sql("insert into statement_lines (account, asset, line, payment, paid_at, kind, payer, payee,"
                        + " cents, reference, balance)" + " values (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)")
                .params(
                        account.holder().toHex(),
                        account.asset(),
                        line.line(),
                        payment.number(),
                        payment.time().atOffset(ZoneOffset.UTC))
                .params(
                        payment.kind().name(),
                        payment.from().toHex(),
                        payment.to().toHex())
                .params(payment.effectOn(account.holder()), payment.reference().orElse(""), line.balance())
                .update();
        sql.sql("update accounts set line = ?, payment = ?, balance = ? where account = ? and asset = ?")
                .params(
                        line.line(),
                        payment.number(),
                        line.balance(),
                        account.holder().toHex(),
                        account.asset())
                .update();
        return new Head(line.line(), payment.number());
    }

    private void requireUnchanged(Account account, StatementLine line) {
        long others = sql.sql("select count(*) from statement_lines where account = ? and asset = ? and line = ?"
                        + " and (payment <> ? or balance <> ?)")
                .params(
                        account.holder().toHex(),
                        account.asset(),
                        line.line(),
                        line.payment().number(),
                        line.balance())
                .query(Long.class)
                .single();
        if (others > 0) {
            throw new IllegalStateException("line " + line.line() + " of " + account
                    + " differs from the mirror's: if the group was recovered from a backup, mirror into new tables");
        }
    }

    private static IllegalStateException missing(Account account, Head head, long last) {
        return new IllegalStateException("the mirror lacks lines " + (head.line() + 1) + " to " + last + " of "
                + account + ", and the ledger no longer retains them: restore a newer backup of the database,"
                + " or mirror into new tables");
    }

    private Optional<Head> headOf(Account account) {
        return sql.sql("select line, payment from accounts where account = ? and asset = ?")
                .params(account.holder().toHex(), account.asset())
                .query(Head.class)
                .optional();
    }

    private Head open(Account account, long line, long balance) {
        sql.sql("insert into accounts (account, asset, line, payment, balance) values (?, ?, ?, 0, ?)")
                .params(account.holder().toHex(), account.asset(), line, balance)
                .update();
        return new Head(line, 0);
    }
}
