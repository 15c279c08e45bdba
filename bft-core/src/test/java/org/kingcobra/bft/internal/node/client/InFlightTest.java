package org.kingcobra.bft.internal.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;

class InFlightTest {
    private final InFlight<String> sent = new InFlight<>();

    private void answer(long first, boolean hasExpired) {
        ReplyCollector collector = new ReplyCollector(
                () -> Configuration.first(Replies.GENESIS.replicas()), Replies::verify, replica -> true);
        var envelope = new InFlight.OutgoingEnvelope<String>(ByteString.EMPTY, first, List.of(), collector);
        sent.put(envelope);
        sent.finish(envelope, List.of(Reply.DONE), hasExpired);
    }

    @Test
    void aSilentReplicaIsAwaitedOnlyForTheNewestEnvelopes() {
        long last = 3L * InFlight.LATE_ENVELOPES_MAX;
        LongStream.rangeClosed(1, last).forEach(first -> answer(first, first == 1));
        sent.forgetBeyond(Long.MAX_VALUE);

        assertEquals(
                1 + InFlight.LATE_ENVELOPES_MAX,
                LongStream.rangeClosed(1, last)
                        .filter(first -> sent.answered(first).isPresent())
                        .count());
        assertEquals(Optional.of(Reply.DONE), sent.replyTo(1)); // Its caller may still ask.
    }

    /** While one replica is silent, answered envelopes are kept, with all that a faulty replica has sent for them. */
    @Test
    void largeFalseAnswersCountTowardsTheMemoryOfThePast() {
        SignedReply large = Replies.forged(3, 1, ByteString.copyFrom(new byte[100_000]));
        for (long first = 1; first <= 10; first++) {
            answer(first, false);
            sent.addLate(first, 3, large);
        }
        sent.forgetBeyond(250_000);

        assertEquals(
                2,
                LongStream.rangeClosed(1, 10)
                        .filter(first -> sent.answered(first).isPresent())
                        .count());
    }
}
