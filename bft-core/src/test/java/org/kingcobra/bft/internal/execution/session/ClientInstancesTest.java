package org.kingcobra.bft.internal.execution.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchValidation;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.internal.execution.envelope.CheckedEnvelopes;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeCheck;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.verify.OfflineVerifier;

/** Several instances of one key (docs/internals/clients.md, "Instances"). */
class ClientInstancesTest {
    private static final Identity ALICE = ServiceHarness.identity("alice");
    private static final Identity BOB = ServiceHarness.identity("bob");
    private static final int PLACES = Limits.REMEMBERED_INSTANCES_MAX;
    private static final EnvelopeCheck CHECK = new EnvelopeCheck(ServiceHarness.groupId(), Ed25519.fastest());

    private final List<String> executed = new ArrayList<>();
    private ServiceHarness harness = ServiceHarness.with(Mounts.of(1, "echo", space -> (command, context) -> {
        executed.add(command.payload().toStringUtf8());
        return Reply.done(command.payload());
    }));

    private static ByteString envelope(Identity key, long instance, long number, String text) {
        return new EnvelopeSigner(ServiceHarness.groupId(), key, instance)
                .sign(number, number, List.of(new RequestedOperation(1, ByteString.copyFromUtf8(text))));
    }

    private Reply order(ByteString envelope) {
        return harness.order(envelope).get(0);
    }

    /** Alice's instances from {@code first} on each send one operation under this number. */
    private List<ByteString> spawn(long first, int count, long number) {
        List<ByteString> envelopes = LongStream.range(first, first + count)
                .mapToObj(instance -> envelope(ALICE, instance, number, "of " + instance))
                .toList();
        harness.orderTogether(envelopes).forEach(Reply::orThrow);
        return envelopes;
    }

    @Test
    void eachInstanceHasItsOwnNumbersAndFloor() {
        assertEquals("a", order(envelope(ALICE, 1, 5, "a")).text());
        assertEquals("b", order(envelope(ALICE, 2, 5, "b")).text());
        assertEquals("c", order(envelope(ALICE, 2, 900, "c")).text());

        assertEquals("a", order(envelope(ALICE, 1, 5, "a")).text());
        assertTrue(order(envelope(ALICE, 1, 5, "other")).is(CoreStatus.CONFLICT));
        assertTrue(order(envelope(ALICE, 2, 5, "b")).is(CoreStatus.EXPIRED));
        assertEquals(List.of("a", "b", "c"), executed);
    }

    @Test
    void onlyTwoCommandsOfOneInstanceCanShareAnOperationId() {
        OfflineVerifier verifier = new OfflineVerifier(ServiceHarness.genesis());
        var ids = List.of(envelope(ALICE, 1, 5, "a"), envelope(ALICE, 2, 5, "b"), envelope(ALICE, 1, 5, "b")).stream()
                .map(bytes -> verifier.command(new Ordered.Origin(bytes, 0))
                        .orElseThrow()
                        .operation())
                .toList();
        assertNotEquals(ids.get(0), ids.get(1));
        assertEquals(ids.get(0), ids.get(2));
    }

    @Test
    void oneInstanceTooManyEvictsTheSilentOneWhoseEnvelopeNeverExecutesAgain() {
        List<ByteString> first = spawn(1, PLACES, 7);
        order(envelope(ALICE, 1, 8, "instance 1 is no longer the silent one"));
        spawn(1_000, 1, 9);
        harness = harness.restoredCopy();
        executed.clear();

        assertTrue(order(first.get(1)).is(CoreStatus.EXPIRED));
        assertEquals("of 3", order(first.get(2)).text());
        long fresh = harness.unwrap(BatchExecutor.class).state().firstFreeOperation(ALICE.id());
        assertEquals("again", order(envelope(ALICE, 2, fresh, "again")).text());
        assertTrue(order(first.get(1)).is(CoreStatus.EXPIRED));
        assertEquals(List.of("again"), executed);
    }

    @Test
    void replayedEnvelopesOfEvictedInstancesEvictNobody() {
        List<ByteString> ended = spawn(1, PLACES, 1);
        List<ByteString> running = spawn(1_000, PLACES, 2);
        executed.clear();

        assertTrue(harness.orderTogether(ended).stream().allMatch(reply -> reply.is(CoreStatus.EXPIRED)));
        assertTrue(harness.orderTogether(running).stream().allMatch(Reply::isDone));
        assertEquals(List.of(), executed);
        assertTrue(ended.stream()
                .allMatch(bytes -> harness.unwrap(BatchExecutor.class)
                        .state()
                        .isSpent(CHECK.check(bytes).toOptional().orElseThrow())));
    }

    @Test
    void aKeyThatSpawnsInstancesExpiresOnlyItsOwnNumbers() {
        spawn(1, PLACES + 1, Limits.operationMax(1));

        assertTrue(order(envelope(ALICE, 999, 1, "late")).is(CoreStatus.EXPIRED));
        assertEquals("new", order(envelope(BOB, 1, 1, "new")).text());
    }

    @Test
    void instancesShareTheMemoryOfTheirKey() {
        ClientTable windows = new ClientTable(List.of(), ExecutionLimits.SEQUENTIAL);
        Reply large = Reply.done(ByteString.copyFrom(new byte[Limits.RESULT_BYTES_MAX]));
        ClientSession ofBob = remember(windows, new ClientInstance(BOB.id(), 1), 1, large);
        for (long instance = 1; instance <= PLACES; instance++) {
            boolean hasResults = instance % 2 == 0;
            ClientSession newest = remember(
                    windows,
                    new ClientInstance(ALICE.id(), instance),
                    hasResults ? 1 : Limits.ENVELOPE_OPERATIONS_MAX,
                    hasResults ? large : Reply.DONE);

            assertTrue(windows.bytes() - ofBob.bytes() <= Limits.REMEMBERED_BYTES_PER_KEY, "at " + instance);
            assertTrue(newest.find(1).orElseThrow().reply(1).isDone(), "at " + instance);
        }
        assertEquals(large, ofBob.find(1).orElseThrow().reply(1));
    }

    private static ClientSession remember(ClientTable windows, ClientInstance owner, int operations, Reply reply) {
        ClientSession window = windows.open(owner, "");
        ExecutedRun run = new ExecutedRun(1, operations);
        LongStream.range(0, operations).forEach(fingerprint -> run.add(fingerprint, reply));
        window.remember(run);
        windows.close(window);
        return window;
    }

    @Test
    void aReplicaSignsAsInstanceZeroOnly() {
        BatchValidation validation = new BatchValidation(
                new CheckedEnvelopes(CHECK),
                () -> harness.unwrap(BatchExecutor.class).state());
        List<RequestedOperation> reading =
                List.of(new RequestedOperation(CoreRequests.TAG, CoreCommands.clockReading(5)));
        Identity replica = ServiceHarness.identity("replica 0");
        ByteString plain = new EnvelopeSigner(ServiceHarness.groupId(), replica, 0).sign(1, 1, reading);
        ByteString other = new EnvelopeSigner(ServiceHarness.groupId(), replica, 1).sign(1, 1, reading);

        assertTrue(validation.admits(plain, Digest.of(plain)).account().isPresent());
        assertFalse(validation.admits(other, Digest.of(other)).account().isPresent());
    }
}
