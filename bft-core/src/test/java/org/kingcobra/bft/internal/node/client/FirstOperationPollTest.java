package org.kingcobra.bft.internal.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.membership.Configuration;

/** The identity's operation 499 was decided at sequence 10, by replicas 0, 1 and the faulty 3. Replica 2 lags. */
class FirstOperationPollTest {
    private final FirstOperationPoll poll = new FirstOperationPoll(Configuration.first(IntStream.range(0, 4)
            .mapToObj(replicaId -> Identities.wellKnown("replica " + replicaId).id())
            .toList()));

    @ParameterizedTest
    @CsvSource({
        "0, 0, 1",
        "9, 9, 1",
        "10, 10, 1",
        "0, 99, 1",
        "99, 99, 9000000000000000000",
        "10, 10, 9000000000000000000"
    })
    void aFaultyAndALaggingReplicaNeitherLowerNorRaiseTheNumber(long accepted, long executed, long claimed) {
        poll.add(3, new ReadMark(0, accepted, executed), claimed);
        poll.add(2, new ReadMark(0, 9, 9), 1);
        poll.add(0, new ReadMark(0, 10, 9), 1);
        assertEquals(Optional.empty(), poll.result());
        poll.add(0, new ReadMark(0, 12, 10), 500);
        assertEquals(Optional.empty(), poll.result());
        poll.add(1, new ReadMark(0, 10, 10), 500);
        assertEquals(500, poll.result().orElse(500L));
        poll.add(2, new ReadMark(0, 12, 10), 500);
        assertEquals(Optional.of(500L), poll.result());
    }

    @Test
    void nonMembersAndOtherMembershipsMakeNoQuorum() {
        poll.add(2, new ReadMark(0, 9, 9), 1);
        poll.add(3, new ReadMark(0, 9, 9), 1);
        poll.add(4, new ReadMark(0, 9, 9), 1);
        poll.add(0, new ReadMark(1, 9, 9), 1);
        assertEquals(Optional.empty(), poll.result());
    }
}
