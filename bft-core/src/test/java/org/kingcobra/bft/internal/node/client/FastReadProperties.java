package org.kingcobra.bft.internal.node.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;
import net.jqwik.api.constraints.Size;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.internal.node.client.FastRead.Next;
import org.kingcobra.bft.model.GroupSize;

/** A register whose value after a sequence is that sequence. A result below an earlier decision is stale. */
class FastReadProperties {
    private static final GroupSize FOUR = new GroupSize(4);
    private static final List<Integer> ALL = List.of(0, 1, 2, 3);

    private static ReadResponse answer(long accepted, long executed) {
        return ReadResponse.of(new ReadMark(0, accepted, executed), value(executed));
    }

    private static ByteString value(long sequence) {
        return ByteString.copyFromUtf8("after " + sequence);
    }

    /** A client that only counts equal answers would read the stale value here. */
    private static Optional<ByteString> byMatchingAlone(GroupSize size, List<ReadResponse> answers) {
        List<ByteString> results =
                answers.stream().flatMap(answer -> answer.result().stream()).toList();
        return results.stream()
                .filter(result -> Collections.frequency(results, result) >= size.oneCorrect())
                .findFirst();
    }

    @Example
    void equalAnswersOfAFaultyAndALaggingReplicaAreNotAccepted() {
        // Replicas 0, 1 and 2 have decided sequence 7. Replica 0 has executed it, 3 lags, and the faulty 2 claims to
        // lag too.
        List<ReadResponse> answers = List.of(answer(6, 6), answer(6, 6), answer(7, 7));
        assertEquals(Optional.of(value(6)), byMatchingAlone(FOUR, answers)); // stale
        FastRead read = readOf(FOUR);
        read.add(3, answers.get(0));
        read.add(2, answers.get(1));
        read.add(0, answers.get(2));
        assertEquals(Next.ASK_AGAIN, read.next(ALL));
        assertEquals(7, read.minimum());
        read.add(3, answer(9, 7));
        assertEquals(Next.DONE, read.next(ALL));
        assertEquals(Optional.of(value(7)), read.result());
    }

    @Example
    void aMarkWithoutAResultExposesStaleRunners() {
        List<Integer> runners = List.of(2, 3);
        FastRead read = readOf(FOUR);
        runners.forEach(runner -> read.add(runner, answer(6, 6)));
        assertEquals(Next.WAIT, read.next(runners));
        read.add(0, ReadResponse.markOnly(new ReadMark(0, 7, 6)));
        assertEquals(Next.ASK_AGAIN, read.next(runners));
        read.add(3, answer(7, 7));
        read.add(2, ReadResponse.of(new ReadMark(0, 7, 7), value(6)));
        assertEquals(Next.ASK_ALL, read.next(runners));
    }

    @Property(tries = 2000)
    void aReadIsNeverOlderThanAnEarlierDecision(
            @ForAll @IntRange(min = 4, max = 10) int n,
            @ForAll @LongRange(min = 1, max = 5) long decided,
            @ForAll @Size(10) List<@LongRange(max = 6) Long> behind,
            @ForAll @Size(10) List<@LongRange(max = 9) Long> falsehoods,
            @ForAll @Size(max = 20) List<@IntRange(max = 9) Integer> order) {
        GroupSize size = new GroupSize(n);
        FastRead read = readOf(size);
        // The first f replicas are faulty. Together with them, a bare quorum has voted for the decision.
        for (int asked : order) {
            int replica = asked % n;
            boolean falsehood = replica < size.f();
            boolean voted = replica < size.quorum();
            long executed = Math.max(0, decided - behind.get(replica));
            long accepted = voted ? decided : executed;
            long told = falsehoods.get(replica);
            read.add(
                    replica,
                    falsehood
                            ? ReadResponse.of(new ReadMark(0, told % 3, told), value(told / 2))
                            : answer(accepted, executed));
        }
        read.result().ifPresent(found -> assertEquals(value(decided), found));
    }

    @Property(tries = 500)
    void allCorrectReplicasThatCaughtUpAreEnough(
            @ForAll @IntRange(min = 1, max = 10) int n, @ForAll @LongRange(min = 0, max = 100) long falsehood) {
        GroupSize size = new GroupSize(n);
        FastRead read = readOf(size);
        for (int replica = n - 1; replica >= 0; replica--) {
            read.add(replica, replica < size.f() ? answer(falsehood, falsehood) : answer(10, 10));
        }
        assertEquals(Optional.of(value(10)), read.result());
    }

    @Example
    void answersThatNeverAgreeAreOrdered() {
        FastRead read = readOf(FOUR);
        List<Next> steps = new ArrayList<>();
        for (int replica = 0; replica < 4; replica++) {
            read.add(replica, answer(1, 1L + replica));
            steps.add(read.next(ALL));
        }
        assertEquals(List.of(Next.WAIT, Next.WAIT, Next.WAIT, Next.FALL_BACK), steps);
    }

    @Example
    void oneReplicaCountsOnceAndOtherMembershipsNotAtAll() {
        FastRead read = readOf(FOUR);
        for (int i = 0; i < 5; i++) {
            read.add(1, answer(1, 1));
        }
        read.add(2, ReadResponse.of(new ReadMark(1, 1, 1), value(1)));
        read.add(3, answer(1, 1));
        assertEquals(Next.WAIT, read.next(ALL));
        read.add(2, ReadResponse.markOnly(new ReadMark(0, 1, 1)));
        assertTrue(read.result().isPresent());
    }

    private static FastRead readOf(GroupSize size) {
        return new FastRead(IntStream.range(0, size.n()).boxed().toList(), 0);
    }
}
