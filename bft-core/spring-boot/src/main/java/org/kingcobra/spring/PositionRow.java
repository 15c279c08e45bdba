package org.kingcobra.spring;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import java.util.Optional;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The stored position of one projection. Each read and advance is a transaction of its own. It is for one thread. */
final class PositionRow {
    private static final Logger LOG = LoggerFactory.getLogger(PositionRow.class);

    /** Ends the wait for an instance that holds the row's lock and does not continue. */
    private static final int STATEMENT_TIMEOUT_SECONDS = 30;

    private final String name;
    private final DataSource source;
    private final JdbcTemplate sql;
    private final TransactionTemplate transactions;
    private boolean hasExisted;

    PositionRow(String name, SqlProjection.Database database) {
        this.name = name;
        source = database.source();
        sql = new JdbcTemplate(source);
        sql.setQueryTimeout(STATEMENT_TIMEOUT_SECONDS);
        transactions = new TransactionTemplate(database.transactions());
    }

    /** The first call creates a missing table and row. If another instance is faster at that, it fails and can be repeated. */
    String read(String initial) {
        if (!hasExisted && selectOrCreateTable().isEmpty()) {
            transactions.executeWithoutResult(_ ->
                    sql.update("insert into kingcobra_projection (name, event_position) values (?, ?)", name, initial));
            LOG.info("The projection {} has no stored position, so it begins at {}", name, initial);
        }
        hasExisted = true;
        return inTransaction(this::select)
                .orElseThrow(
                        () -> new IllegalStateException(
                                "its row in kingcobra_projection is gone: restore the row before a restart, which would begin the projection again"));
    }

    private Optional<String> selectOrCreateTable() {
        try {
            return inTransaction(this::select);
        } catch (DataAccessException unreadable) {
            // Databases report a missing table in different ways, and not all have "if not exists".
            try {
                transactions.executeWithoutResult(
                        _ -> sql.execute(
                                "create table kingcobra_projection (name varchar(100) not null primary key, event_position varchar(40) not null)"));
                return Optional.empty();
            } catch (DataAccessException e) {
                unreadable.addSuppressed(e);
                throw unreadable;
            }
        }
    }

    /**
     * Commits the writes together with the new position. The conditional update comes first and locks the row, so only one of
     * all attempts from a position can commit.
     *
     * @return false, without running the writes, if the stored position is no longer {@code from}
     */
    boolean advance(String from, String to, Runnable writes) {
        return inTransaction(() -> {
            if (sql.update(
                            "update kingcobra_projection set event_position = ? where name = ? and event_position = ?",
                            to,
                            name,
                            from)
                    == 0) {
                return false;
            }
            writes.run();
            // If a handler has caught an SQL error, PostgreSQL turns the commit into a silent rollback. This read fails
            // instead.
            checkState(
                    select().equals(Optional.of(to)),
                    "the handler has ended the transaction: let its exceptions propagate");
            return true;
        });
    }

    /** Reads the position, and begins no transaction. */
    Optional<String> select() {
        return sql
                .queryForList("select event_position from kingcobra_projection where name = ?", String.class, name)
                .stream()
                .findFirst();
    }

    private <T> T inTransaction(Supplier<T> work) {
        return requireNonNull(transactions.execute(_ -> {
            checkState(
                    TransactionSynchronizationManager.hasResource(source),
                    "the transaction manager does not manage the DataSource: pass a matching pair to SqlProjection.withDatabase");
            return work.get();
        }));
    }
}
