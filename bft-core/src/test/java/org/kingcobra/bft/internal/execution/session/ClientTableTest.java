package org.kingcobra.bft.internal.execution.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.testing.ServiceHarness;

class ClientTableTest {
    private static final ClientInstance REPLICA = client("replica");
    private static final int BYTES_MAX = 10_000;

    private final ClientTable sessions = empty();

    @Test
    void resultsOfTheLongestIdleClientAreDroppedFirst() {
        execute(sessions, "alice", 1, 4_000);
        execute(sessions, "bob", 2, 4_000);
        execute(sessions, "alice", 2, 10);
        execute(sessions, "carol", 1, 4_000);
        assertTrue(sessions.bytes() <= BYTES_MAX);
        ClientSession bob = sessions.open(client("bob"), "");
        assertTrue(bob.find(2).orElseThrow().reply(2).is(CoreStatus.RESULT_FORGOTTEN));
        assertEquals(1, bob.floor(), "a delayed operation can still be executed");
        ClientSession alice = sessions.open(client("alice"), "");
        assertEquals(4_000, alice.find(1).orElseThrow().reply(1).result().size());
    }

    @Test
    void withoutResultsTheLongestIdleSessionIsDroppedAndItsOperationsExpire() {
        execute(sessions, "bob", 2, 0);
        for (int number = 1; sessions.floor(client("bob")) == 1; number++) {
            assertTrue(number <= BYTES_MAX, "bob is remembered for ever");
            execute(sessions, "alice", number, 0);
        }
        assertEquals(3, sessions.floor(client("bob")));
        assertEquals(1, sessions.floor(client("alice")));
        assertTrue(sessions.bytes() <= BYTES_MAX);
    }

    /** Otherwise such clients could have every result dropped as soon as it is stored. */
    @Test
    void idleClientsLeaveMemoryForTheResultsOfOthers() {
        for (int number = 1; sessions.bytes() < BYTES_MAX - 1_000; number++) {
            execute(sessions, "bob", number, 0);
        }
        execute(sessions, "alice", 1, 4_000);
        ClientSession alice = sessions.open(client("alice"), "");
        assertEquals(4_000, alice.find(1).orElseThrow().reply(1).result().size());
        assertEquals(1, alice.floor());
    }

    @Test
    void aRestoredCopyEvictsInTheSameOrder() throws MalformedStateException {
        execute(sessions, "bob", 1, 4_000);
        execute(sessions, "alice", 1, 4_000);
        execute(sessions, "bob", 2, 10);
        ClientTable copy = empty();
        copy.restore(sessions.pages());
        assertEquals(sessions.root(), copy.root());
        for (int number = 1; copy.floor(client("alice")) == 1; number++) {
            assertTrue(number <= BYTES_MAX, "alice is remembered for ever");
            execute(sessions, "carol", number, number == 1 ? 4_000 : 0);
            execute(copy, "carol", number, number == 1 ? 4_000 : 0);
            assertEquals(sessions.root(), copy.root());
        }
        assertEquals(2, sessions.floor(client("alice")));
        assertEquals(1, sessions.floor(client("bob")));
    }

    /** Otherwise each operation of a client that is gone would take memory for ever. */
    @Test
    void operationsBelowTheFloorAreDroppedEvenIfTheClientNeverReturns() throws MalformedStateException {
        sessions.beginBatch(1);
        execute(sessions, "alice", 1, 10);
        sessions.beginBatch(2);
        ClientSession alice = sessions.open(client("alice"), "");
        alice.raiseFloor(2);
        sessions.close(alice);
        assertFalse(alice.history().isEmpty());
        ClientTable copy = empty();
        copy.restore(sessions.pages());
        sessions.beginBatch(3);
        assertTrue(alice.history().isEmpty());
        copy.beginBatch(3);
        assertEquals(sessions.pages(), copy.pages());
        assertEquals(sessions.root(), copy.root());
    }

    @Test
    void aNewClientEvictsTheLongestIdleOneButNeverAReplica() throws MalformedStateException {
        execute(sessions, "alice", 7, 10);
        execute(sessions, "bob", 1, 10);
        execute(sessions, "carol", 1, 10);
        execute(sessions, "alice", 8, 10);
        assertEquals(1, sessions.floor(client("somebody else")));

        execute(sessions, "dave", 1, 10); // This evicts Bob, who had reached 1.
        assertEquals(2, sessions.floor(client("bob")));
        execute(sessions, "erin", 2, 10); // This evicts Carol.
        execute(sessions, "frank", 2, 10); // This evicts Alice, who had reached 8.

        assertEquals(9, sessions.floor(client("somebody else")));
        assertEquals(1, sessions.floor(REPLICA));
        ClientTable copy = empty();
        copy.restore(sessions.pages());
        assertEquals(sessions.root(), copy.root());
        execute(sessions, "bob", 9, 10);
        execute(copy, "bob", 9, 10);
        assertEquals(sessions.root(), copy.root());
        assertEquals(1, copy.firstFree(REPLICA));
    }

    @Test
    void aPartyThatFillsTheTableLosesOnlyItsOwnSessionsAndResults() throws MalformedStateException {
        execute(sessions, "alice", 1, 3_000);
        execute(sessions, "delta 1", 1, 4_000);
        ClientTable copy = empty();
        copy.restore(sessions.pages());
        for (int key = 2; key < 20; key++) {
            execute(sessions, "delta " + key, key, 4_000);
            execute(copy, "delta " + key, key, 4_000);
        }
        assertEquals(
                3_000, sessions.recall(client("alice"), 1, 1).get(0).result().size());
        assertEquals(sessions.root(), copy.root());
    }

    @Test
    void aClientThatFillsTheMemoryLosesItsOwnResultsBeforeAnIdleClientOfItsParty() throws MalformedStateException {
        execute(sessions, "delta idle", 1, 1_000);
        execute(sessions, "delta hostile", 1, 4_000);
        execute(sessions, "delta hostile", 2, 4_000);
        ClientTable copy = empty();
        copy.restore(sessions.pages());
        for (ClientTable table : List.of(sessions, copy)) {
            execute(table, "alice", 1, 2_000);
            for (int number = 3; number < 20; number++) {
                execute(table, "delta hostile", number, 4_000);
            }
        }
        assertEquals(
                1_000,
                sessions.recall(client("delta idle"), 1, 1).get(0).result().size());
        assertEquals(sessions.root(), copy.root());
    }

    @Test
    void theInstancesOfOneClientEvictNoOtherClientOfItsParty() {
        ClientTable table = new ClientTable(List.of(), new ExecutionLimits(1, 1, 16, BYTES_MAX));
        execute(table, "delta idle", 1, 10);
        for (int instance = 1; instance < 100; instance++) {
            table.close(table.open(new ClientInstance(client("delta hostile").client(), instance), "delta"));
        }
        assertEquals(
                10, table.recall(client("delta idle"), 1, 1).get(0).result().size());
    }

    private static ClientTable empty() {
        return new ClientTable(List.of(REPLICA.client()), new ExecutionLimits(1, 1, 3, BYTES_MAX));
    }

    private static void execute(ClientTable sessions, String client, long number, int resultBytes) {
        ClientSession session = sessions.open(client(client), client.startsWith("delta") ? "delta" : "");
        ExecutedRun run = new ExecutedRun(number, 1);
        run.add(number, Reply.done(ByteString.copyFrom(new byte[resultBytes])));
        session.remember(run);
        sessions.close(session);
    }

    private static ClientInstance client(String name) {
        return ClientInstance.sole(ServiceHarness.identity(name).id());
    }
}
