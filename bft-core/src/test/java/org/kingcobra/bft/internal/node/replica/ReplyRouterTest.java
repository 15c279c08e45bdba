package org.kingcobra.bft.internal.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.BatchReplies;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.LeaderHint;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Routing;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.node.client.Replies;
import org.kingcobra.bft.internal.pool.EnvelopeWork;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/** The answers and hints of replica 0, which leads at first. */
class ReplyRouterTest {
    private static final Identity ALICE = Identities.wellKnown("alice");
    private static final ClientInstance CLIENT = ClientInstance.sole(ALICE.id());
    private static final LeaderHint NEXT = new LeaderHint(0, 1, 1);

    private final List<SignedReply> answers = new ArrayList<>();
    private final List<LeaderHint> hints = new ArrayList<>();
    private final ReplyRouter router = new ReplyRouter(0, Replies.REPLICAS.get(0), new ReplyRouter.Out() {
        @Override
        public void answer(BatchOutcome.Answer answer, Supplier<SignedReply> reply) {
            answers.add(reply.get());
        }

        @Override
        public void hint(ClientInstance client, LeaderHint hint) {
            hints.add(hint);
        }

        @Override
        public void hintAtEvents(String topic, long batch) {}
    });
    private long operations;
    private long floor = 1;
    private long sequence;

    ReplyRouterTest() {
        router.follow(new LeaderHint(0, 0, 0));
    }

    private ByteString envelope(int leader, int... repliers) {
        BitSet named = new BitSet();
        IntStream.of(repliers).forEach(named::set);
        operations++;
        return new EnvelopeSigner(Replies.GENESIS.groupId(), ALICE)
                .sign(
                        operations,
                        floor,
                        List.of(new RequestedOperation(1, ByteString.EMPTY)),
                        Optional.of(Routing.toLeader(CLIENT, leader, named)));
    }

    private void execute(ByteString envelope) {
        execute(envelope, 1, List.of());
    }

    private void execute(ByteString envelope, int leafBytes, List<EnvelopeWork> work) {
        sequence++;
        Digest digest = Digest.of(envelope);
        List<BatchOutcome.Answer> leaves = List.of(new BatchOutcome.Answer(
                Optional.of(CLIENT), Optional.empty(), ByteString.copyFrom(new byte[leafBytes]), digest.bytes(), 0));
        BatchOutcome execution = new BatchOutcome(
                sequence,
                digest,
                leaves,
                BatchOutcome.tree(Replies.GENESIS.groupId(), sequence, leaves),
                work,
                0,
                Map.of(),
                List.of(),
                List.of());
        router.onExecuted(
                new DecidedBatch(sequence, List.of(envelope), List.of(digest)),
                execution,
                BatchReplies.attestation(Replies.GENESIS, 0, execution));
    }

    @Test
    void aReplicaAnswersOnlyIfItIsNamedOrTheEnvelopeWentToAll() {
        ByteString ofOthers = envelope(0, 1, 2);
        router.onRequest(ofOthers);
        execute(ofOthers);
        execute(envelope(0, 0, 1));
        execute(envelope(0));

        assertEquals(List.of(2L, 3L), answers.stream().map(Replies::sequence).toList());
        assertEquals(List.of(), hints);
    }

    @Test
    void aSecondCopyAsksForTheAnswer() {
        ByteString envelope = envelope(0, 1, 2);
        router.onRequest(envelope);
        router.onRequest(envelope);

        execute(envelope);

        assertEquals(1, answers.size());
    }

    @Test
    void aLateRequestGetsTheSignedBatchOnce() {
        ByteString envelope = envelope(0, 1, 2);
        execute(envelope);

        assertTrue(router.onRequest(envelope));
        assertFalse(router.onRequest(envelope));

        assertEquals(1, answers.size());
        assertEquals(
                1, Replies.verify(answers.get(0)).toOptional().orElseThrow().sequence());
    }

    @Test
    void theOldestAnswersAreForgottenBeyondTheLimit() {
        ByteString oldest = envelope(0, 1, 2);
        ByteString newest = envelope(0, 1, 2);
        execute(oldest);
        execute(newest, (int) ReplyCache.BYTES_MAX, List.of());

        assertFalse(router.onRequest(oldest));
        assertTrue(router.onRequest(newest));
    }

    @Test
    void anAnswerBelowTheFloorIsForgottenUnlessItIsAmongTheNewest() {
        List<ByteString> sent = Stream.generate(() -> envelope(0, 1, 2))
                .limit(3 * ReplyCache.NEWEST_PER_INSTANCE)
                .toList();
        sent.forEach(this::execute);

        floor = ReplyCache.NEWEST_PER_INSTANCE + 3;
        execute(envelope(0, 1, 2));
        assertFalse(router.onRequest(sent.get(1)));
        assertTrue(router.onRequest(sent.get(2)));

        floor = operations + 1;
        execute(envelope(0, 1, 2));
        assertFalse(router.onRequest(sent.get(2 * ReplyCache.NEWEST_PER_INSTANCE)));
        assertTrue(router.onRequest(sent.get(2 * ReplyCache.NEWEST_PER_INSTANCE + 1)));
    }

    /** Otherwise a follower would answer from memory, and never watch the leader for that envelope. */
    @Test
    void anEnvelopeThatStaysPendingIsAnsweredByAllAndAdmittedAgain() {
        ByteString envelope = envelope(0, 1, 2);

        execute(
                envelope,
                1,
                List.of(new EnvelopeWork(Digest.of(envelope), ALICE.id(), envelope.size(), 0, false, false)));

        assertEquals(1, answers.size());
        assertFalse(router.onRequest(envelope));
    }

    @Test
    void anOutgoingLeaderSendsOneHintToAClientWhoseEnvelopesWaitThere() {
        router.onRequest(envelope(0, 1, 2));
        router.onRequest(envelope(0, 2, 3));

        router.follow(NEXT);
        router.follow(NEXT);

        assertEquals(List.of(NEXT), hints);
    }

    @Test
    void anIdleClientGetsNoHintUntilItSendsToTheEarlierLeader() {
        ByteString done = envelope(0, 1, 2);
        router.onRequest(done);
        execute(done);
        router.follow(NEXT);
        assertEquals(List.of(), hints);

        router.onRequest(envelope(0, 1, 2));

        assertEquals(List.of(NEXT), hints);
    }

    @Test
    void aBatchIsProposedByDigestsOnlyIfAllItsEnvelopesWentToAll() {
        assertInstanceOf(Message.ProposeDigests.class, proposal(envelope(0), envelope(0)));
        assertInstanceOf(Message.Propose.class, proposal(envelope(0), envelope(0, 1, 2)));
    }

    private static Message proposal(ByteString... envelopes) {
        Batch batch = Batch.of(List.of(envelopes));
        Vote vote = new Vote(SignedKind.PROPOSE, new Slot(0, 0, 1), batch.digest(), 0, ByteString.EMPTY);
        return new Message.Propose(vote, batch).inlineUpTo(0);
    }
}
