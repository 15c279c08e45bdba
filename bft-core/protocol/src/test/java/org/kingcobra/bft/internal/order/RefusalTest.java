package org.kingcobra.bft.internal.order;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.bft.internal.message.SignedKind.ACCEPT;
import static org.kingcobra.bft.internal.message.SignedKind.PROPOSE;
import static org.kingcobra.bft.internal.message.SignedKind.WRITE;
import static org.kingcobra.bft.internal.order.TestReplica.ONE;
import static org.kingcobra.bft.internal.order.TestReplica.TWO;
import static org.kingcobra.bft.internal.order.TestReplica.propose;
import static org.kingcobra.bft.internal.order.TestReplica.vote;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Refusal;
import org.kingcobra.bft.internal.message.Vote;

class RefusalTest {
    static Stream<Arguments> refused() {
        Vote write = vote(2, WRITE, 0, 1, ONE);
        return Stream.of(
                Arguments.of(Refusal.OUTSIDE_THE_LOG, propose(0, 1_000, ONE)),
                Arguments.of(Refusal.OTHER_REGENCY, propose(4, 1, ONE)),
                Arguments.of(Refusal.NOT_NEEDED, new Message.FoundBatch(1, ONE)),
                Arguments.of(Refusal.BATCH_UNKNOWN, new Message.FetchBatch(1, ONE.digest())),
                Arguments.of(Refusal.ENVELOPE_REFUSED, new Message.Forward(ByteString.copyFromUtf8("refused"))),
                Arguments.of(
                        Refusal.MALFORMED,
                        new Message.Propose(propose(0, 1, ONE).vote(), TWO)),
                Arguments.of(Refusal.NOT_THE_LEADER, new Message.Propose(vote(2, PROPOSE, 0, 1, ONE), ONE)),
                Arguments.of(
                        Refusal.INVALID_SIGNATURE, // A relayed vote is verified at once, unlike one from its signer's
                        // link.
                        new Message.VoteMessage(new Vote(WRITE, write.slot(), TWO.digest(), 3, write.signature()))),
                Arguments.of(
                        Refusal.INVALID_PROOF,
                        new Message.Decided(TestReplica.certificate(ACCEPT, write.slot(), ONE.digest(), 0, 2), ONE)));
    }

    @ParameterizedTest
    @MethodSource("refused")
    void aRefusedMessageLeavesItsReasonAndAUsedOneLeavesNone(Refusal reason, Message message) {
        TestReplica follower = TestReplica.of(1);
        assertEquals(List.of(), follower.receive(2, message));
        assertEquals(Optional.of(reason), follower.replica.refusal());
        follower.receive(0, propose(0, 1, ONE));
        assertEquals(Optional.empty(), follower.replica.refusal());
    }
}
