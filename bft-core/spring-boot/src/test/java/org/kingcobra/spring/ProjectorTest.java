package org.kingcobra.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.testing.ServiceHarness;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.DefaultTransactionStatus;

/** The steps of a projection, in virtual time. Its table has no key, so a repeated event would show as a second row. */
class ProjectorTest {
    private final DataSource source = newDatabase();
    private final JdbcTemplate sql = new JdbcTemplate(source);
    private final PlatformTransactionManager transactions = new DataSourceTransactionManager(source);
    private final Client client = newGroup("shop");
    private int failingAmount;

    private static DataSource newDatabase() {
        return new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    }

    private static Client newGroup(String caller) {
        return ServiceHarness.with(Services.mount(Tally::new)).client(caller);
    }

    @BeforeEach
    void publishTwoEvents() {
        sql.execute("create table added (amount int)");
        add(client, 1, 2);
    }

    private static void add(Client group, int first, int last) {
        IntStream.rangeClosed(first, last).forEach(amount -> group.call(new Tally.Add(amount)));
    }

    private Projector<?> projector(Client group, PlatformTransactionManager manager) {
        SqlProjection<Tally.Added> projection = SqlProjection.of("added", "tally", Tally.Added.class, event -> {
            sql.update("insert into added values (?)", event.value().amount());
            if (event.value().amount() == failingAmount) {
                throw new AssertionError("a bug");
            }
        });
        return new Projector<>(projection, group, new SqlProjection.Database(source, manager));
    }

    private List<Integer> rows() {
        return sql.queryForList("select amount from added order by amount", Integer.class);
    }

    private void assertProjects(Projector<?> projector, Integer... expected) throws InterruptedException {
        assertTrue(projector.step(), () -> projector.health().toString());
        assertEquals("UP", projector.health().status());
        assertEquals(List.of(expected), rows());
    }

    private static void assertFails(Projector<?> projector, String problem) throws InterruptedException {
        assertFalse(projector.step());
        assertEquals("DOWN", projector.health().status());
        assertTrue(
                projector.health().toString().contains(problem),
                projector.health().toString());
    }

    @Test
    void aFailedPageIsRolledBackAndRetried() throws InterruptedException {
        Projector<?> projector = projector(client, transactions);
        failingAmount = 2;
        assertFails(projector, "event 2 (Added): java.lang.AssertionError: a bug");
        assertEquals(List.of(), rows());

        failingAmount = 0;
        assertProjects(projector, 1, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCommitWithAnUnknownOutcomeNeitherRepeatsNorLosesAnEvent(boolean hasCommitted) throws InterruptedException {
        Projector<?> projector = projector(client, new DataSourceTransactionManager(source) {
            private boolean hasFailed;

            @Override
            protected void doCommit(DefaultTransactionStatus status) {
                boolean fails = !hasFailed && !rows().isEmpty();
                if (fails && !hasCommitted) {
                    doRollback(status);
                }
                super.doCommit(status);
                if (fails) {
                    hasFailed = true;
                    throw new TransactionSystemException("connection reset");
                }
            }
        });

        assertFails(projector, "connection reset");
        assertProjects(projector, 1, 2);
    }

    @Test
    void twoInstancesShareThePosition() throws InterruptedException {
        Projector<?> first = projector(client, transactions);
        PositionRow slow = new PositionRow("added", new SqlProjection.Database(source, transactions));
        String stale = slow.read();
        assertProjects(first, 1, 2);

        assertFalse(slow.advance(stale, slow.read(), () -> sql.update("insert into added values (1)")));
        add(client, 3, 3);
        assertProjects(projector(client, transactions), 1, 2, 3);
        assertProjects(first, 1, 2, 3);
    }

    @Test
    void theDatabaseOfAnotherGroupIsNotWritten() throws InterruptedException {
        assertProjects(projector(client, transactions), 1, 2);
        Client other = newGroup("another shop");
        add(other, 1, 3);

        assertFails(projector(other, transactions), "belongs to another group");
        assertEquals(List.of(1, 2), rows());
    }

    @Test
    void aGapStopsTheProjectionUntilAnOperatorAcceptsIt() throws InterruptedException {
        add(client, 3, 11);
        Projector<?> projector = projector(client, transactions);
        String remedy = "update kingcobra_projection set event_position = 'oldest' where name = 'added'";
        assertFails(projector, remedy);
        assertFails(projector, "no longer retains");

        sql.update(remedy);
        assertProjects(projector, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11);
    }

    @Test
    void aDeletedPositionIsReported() throws InterruptedException {
        Projector<?> projector = projector(client, transactions);
        assertProjects(projector, 1, 2);
        sql.update("delete from kingcobra_projection");

        assertFails(projector, "is gone");
    }

    @Test
    void theTransactionManagerOfAnotherDatabaseIsRejected() throws InterruptedException {
        assertFails(projector(client, new DataSourceTransactionManager(newDatabase())), "does not manage");
    }

    @Test
    void twoProjectionsCannotShareAName() {
        SqlProjection<?> projection = SqlProjection.of("added", "tally", Tally.Added.class, event -> {});

        assertThrows(
                SetupException.class,
                () -> new Projections(List.of(projection, projection), new StaticListableBeanFactory()));
    }
}
