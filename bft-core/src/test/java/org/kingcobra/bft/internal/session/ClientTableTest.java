package org.kingcobra.bft.internal.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.envelope.ExecutionLimits;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.testing.ServiceHarness;

class ClientTableTest {
    private static final ClientInstance REPLICA = client("replica");
    private static final int BYTES_MAX = 10_000;

    private final ClientTable windows = empty();

    @Test
    void resultsOfTheLongestIdleClientAreDroppedFirst() {
        execute(windows, "alice", 1, 4_000);
        execute(windows, "bob", 2, 4_000);
        execute(windows, "alice", 2, 10);
        execute(windows, "carol", 1, 4_000);
        assertTrue(windows.bytes() <= BYTES_MAX);
        ClientWindow bob = windows.open(client("bob"), "");
        assertTrue(bob.find(2).orElseThrow().reply(2).is(CoreStatus.RESULT_FORGOTTEN));
        assertEquals(1, bob.floor(), "a delayed operation can still be executed");
        ClientWindow alice = windows.open(client("alice"), "");
        assertEquals(4_000, alice.find(1).orElseThrow().reply(1).result().size());
    }

    @Test
    void withoutResultsTheLongestIdleWindowIsDroppedAndItsOperationsExpire() {
        execute(windows, "bob", 2, 0);
        for (int number = 1; windows.floor(client("bob")) == 1; number++) {
            assertTrue(number <= BYTES_MAX, "bob is remembered for ever");
            execute(windows, "alice", number, 0);
        }
        assertEquals(3, windows.floor(client("bob")));
        assertEquals(1, windows.floor(client("alice")));
        assertTrue(windows.bytes() <= BYTES_MAX);
    }

    /** Otherwise such clients could have every result dropped as soon as it is stored. */
    @Test
    void idleClientsLeaveMemoryForTheResultsOfOthers() {
        for (int number = 1; windows.bytes() < BYTES_MAX - 1_000; number++) {
            execute(windows, "bob", number, 0);
        }
        execute(windows, "alice", 1, 4_000);
        ClientWindow alice = windows.open(client("alice"), "");
        assertEquals(4_000, alice.find(1).orElseThrow().reply(1).result().size());
        assertEquals(1, alice.floor());
    }

    @Test
    void aRestoredCopyEvictsInTheSameOrder() throws MalformedStateException {
        execute(windows, "bob", 1, 4_000);
        execute(windows, "alice", 1, 4_000);
        execute(windows, "bob", 2, 10);
        ClientTable copy = empty();
        copy.restore(windows.pages());
        assertEquals(windows.root(), copy.root());
        for (int number = 1; copy.floor(client("alice")) == 1; number++) {
            assertTrue(number <= BYTES_MAX, "alice is remembered for ever");
            execute(windows, "carol", number, number == 1 ? 4_000 : 0);
            execute(copy, "carol", number, number == 1 ? 4_000 : 0);
            assertEquals(windows.root(), copy.root());
        }
        assertEquals(2, windows.floor(client("alice")));
        assertEquals(1, windows.floor(client("bob")));
    }

    /** Otherwise each operation of a client that is gone would take memory for ever. */
    @Test
    void operationsBelowTheFloorAreDroppedEvenIfTheClientNeverReturns() throws MalformedStateException {
        windows.beginBatch(1);
        execute(windows, "alice", 1, 10);
        windows.beginBatch(2);
        ClientWindow alice = windows.open(client("alice"), "");
        alice.raiseFloor(2);
        windows.close(alice);
        assertFalse(alice.history().isEmpty());
        ClientTable copy = empty();
        copy.restore(windows.pages());
        windows.beginBatch(3);
        assertTrue(alice.history().isEmpty());
        copy.beginBatch(3);
        assertEquals(windows.pages(), copy.pages());
        assertEquals(windows.root(), copy.root());
    }

    @Test
    void aNewClientEvictsTheLongestIdleOneButNeverAReplica() throws MalformedStateException {
        execute(windows, "alice", 7, 10);
        execute(windows, "bob", 1, 10);
        execute(windows, "carol", 1, 10);
        execute(windows, "alice", 8, 10);
        assertEquals(1, windows.floor(client("somebody else")));

        execute(windows, "dave", 1, 10); // This evicts Bob, who had reached 1.
        assertEquals(2, windows.floor(client("bob")));
        execute(windows, "erin", 2, 10); // This evicts Carol.
        execute(windows, "frank", 2, 10); // This evicts Alice, who had reached 8.

        assertEquals(9, windows.floor(client("somebody else")));
        assertEquals(1, windows.floor(REPLICA));
        ClientTable copy = empty();
        copy.restore(windows.pages());
        assertEquals(windows.root(), copy.root());
        execute(windows, "bob", 9, 10);
        execute(copy, "bob", 9, 10);
        assertEquals(windows.root(), copy.root());
        assertEquals(1, copy.firstFree(REPLICA));
    }

    @Test
    void aPartyThatFillsTheTableLosesOnlyItsOwnWindowsAndResults() throws MalformedStateException {
        execute(windows, "alice", 1, 3_000);
        execute(windows, "delta 1", 1, 4_000);
        ClientTable copy = empty();
        copy.restore(windows.pages());
        for (int key = 2; key < 20; key++) {
            execute(windows, "delta " + key, key, 4_000);
            execute(copy, "delta " + key, key, 4_000);
        }
        assertEquals(
                3_000, windows.recall(client("alice"), 1, 1).get(0).result().size());
        assertEquals(windows.root(), copy.root());
    }

    private static ClientTable empty() {
        return new ClientTable(List.of(REPLICA.client()), new ExecutionLimits(1, 1, 3, BYTES_MAX));
    }

    private static void execute(ClientTable windows, String client, long number, int resultBytes) {
        ClientWindow window = windows.open(client(client), client.startsWith("delta") ? "delta" : "");
        ExecutedRun run = new ExecutedRun(number, 1);
        run.add(number, Reply.done(ByteString.copyFrom(new byte[resultBytes])));
        window.remember(run);
        windows.close(window);
    }

    private static ClientInstance client(String name) {
        return ClientInstance.sole(ServiceHarness.identity(name).id());
    }
}
