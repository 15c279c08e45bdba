package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.node.client.Replies;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.runtime.HeapShares.MemoryBudget;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.bft.status.ReplicaFault.Kind;

/** A client's record of replicas that answer wrongly. */
class GroupClientFaultsTest {
    private static final Identity ALICE = Identities.wellKnown("alice");

    private final FakeGroup group = new FakeGroup();
    private final GroupClient client = group.client(ClientOptions.DEFAULT, ALICE, new MemoryBudget(64 << 20));

    private long accusations() {
        return group.envelopes().stream()
                .flatMap(envelope -> envelope.operations().stream())
                .filter(operation -> operation.service() == CoreRequests.TAG)
                .count();
    }

    @Test
    void answersToSomebodyElseAreNotMine() {
        CompletableFuture<Reply> reply = client.submit(1, ByteString.EMPTY);
        for (int replica = 0; replica < 4; replica++) {
            client.receive(
                    replica,
                    Replies.signed(
                            replica,
                            1,
                            Replies.reply(Identities.wellKnown("bob").id(), 1, "his")));
        }
        assertFalse(reply.isDone());
        client.receive(1, Replies.signed(1, 1, Replies.reply(ALICE.id(), 1, "mine")));
        client.receive(2, Replies.signed(2, 1, Replies.reply(ALICE.id(), 1, "mine")));
        assertEquals("mine", reply.join().text());
        assertEquals(4, client.faults().size());
        assertTrue(
                client.faults().stream().noneMatch(ReplicaFault::isProof), "the replica may only have passed them on");
        assertEquals(0, accusations());
    }

    @Test
    void aReplicaThatTalksNonsenseNeitherStopsNorFillsTheClient() {
        CompletableFuture<Reply> reply = client.submit(1, ByteString.EMPTY);
        client.receive(0, Replies.signed(0, 1, ByteString.copyFromUtf8("no leaf at all")));
        client.receive(0, Replies.signed(0, 1, Replies.event("topic", "an event")));
        for (int i = 0; i < 1_000; i++) {
            client.receive(0, Replies.signed(0, 1, Replies.reply(ALICE.id(), 1, "lie " + i)));
            client.receive(0, Replies.signed(0, 1, Replies.reply(ALICE.id(), 1_000 + i, "lie " + i)));
        }
        client.receive(1, Replies.signed(1, 1, Replies.reply(ALICE.id(), 1, "truth")));
        client.receive(2, Replies.signed(2, 1, Replies.reply(ALICE.id(), 1, "truth")));
        assertEquals("truth", reply.join().text());
        assertEquals(
                Set.of(Kind.SIGNED_NONSENSE, Kind.ANSWERED_SOMETHING_ELSE, Kind.DISPUTED),
                client.faults().stream().map(ReplicaFault::kind).collect(Collectors.toSet()));
        assertTrue(client.faults().size() <= FaultLog.FAULTS_OF_A_KIND_MAX + 1);
        assertTrue(client.faults().stream().allMatch(fault -> fault.replica() == 0));
        assertEquals(2, accusations(), "one for the nonsense, and one for the dispute");
    }

    @Test
    void theFaultsOfOneReplicaAreBoundedAndDoNotCrowdOutThoseOfAnother() {
        int falseAnswers = FaultLog.FAULTS_OF_A_KIND_MAX + 1;
        for (int i = 1; i <= falseAnswers; i++) {
            CompletableFuture<Reply> reply = client.submit(1, ByteString.EMPTY);
            int faulty = i == falseAnswers ? 3 : 0;
            long number = group.envelopes()
                    .get(group.submitted.size() - 1)
                    .firstOperation(); // An accusation takes a number too.
            client.receive(faulty, Replies.signed(faulty, i, Replies.reply(ALICE.id(), number, "lie")));
            client.receive(1, Replies.signed(1, i, Replies.reply(ALICE.id(), number, "truth")));
            client.receive(2, Replies.signed(2, i, Replies.reply(ALICE.id(), number, "truth")));
            assertEquals("truth", reply.join().text());
        }
        assertEquals(
                1,
                client.faults().stream().filter(fault -> fault.replica() == 3).count());
        assertEquals(falseAnswers, client.faults().size());
        assertEquals(2, accusations(), "one for each key");
    }
}
