package org.kingcobra.bft.internal.client;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.model.GroupSize;

/**
 * One unordered read at its client (Berger, Reiser and Bessani, SRDS 2021; rule 15). f+1 equal results may be stale, so
 * each replica also reports how far it has voted. Q replicas have voted for every earlier decision. Hence the Q-th
 * smallest report is not below any of them, and the result must be at least that new.
 */
public final class FastRead {

    /** The client's next step. */
    public enum Next {
        /** More answers are needed and may come. */
        WAIT,
        /** Some replicas lag. They must answer again once they have executed {@link #minimum()}. */
        ASK_AGAIN,
        /** The answers come from different states and disagree, so the read must be ordered. */
        FALL_BACK,
        /** There is a {@link #result()}. */
        DONE
    }

    private final GroupSize size;
    private final List<Integer> voters;
    private long membership;
    private long minimum;
    /** The latest answer of each replica, under any membership. */
    private final TreeMap<Integer, ReadResponse> newest = new TreeMap<>();
    /** The mark in each replica's first answer. With later marks, new commands could raise the minimum for ever. */
    private final TreeMap<Integer, Long> accepted = new TreeMap<>();

    /**
     * Only answers of these voters may be added, and only those under their configuration.
     *
     * @param membership the newest one that the client knows of
     */
    public FastRead(List<Integer> voters, long membership) {
        this.voters = voters;
        this.size = new GroupSize(voters.size());
        this.membership = membership;
    }

    /** Adds an answer that came signed, or over an authenticated link. Only the latest answer of a replica counts. */
    public void add(int replica, ReadResponse answer) {
        checkArgument(voters.contains(replica), "expected one of the voters %s, got %s", voters, replica);
        if (answer.isSound() && !addsNothing(replica, answer)) {
            newest.put(replica, withSharedBytes(answer));
            if (answer.mark().membership() > membership) {
                followMemberships();
            }
            count(replica, answer);
        }
    }

    /** A replica answers a repeated request without the bytes. That must not replace the answer that had them. */
    private boolean addsNothing(int replica, ReadResponse answer) {
        ReadResponse earlier = newest.get(replica);
        return earlier != null
                && earlier.hasRun()
                && answer.result().isEmpty()
                && answer.mark().membership() == earlier.mark().membership()
                && (!answer.hasRun()
                        || answer.mark().executed() == earlier.mark().executed());
    }

    /** Equal results take their memory once, and their digests then compare by identity. */
    private ReadResponse withSharedBytes(ReadResponse answer) {
        for (ReadResponse other : newest.values()) {
            if (other.result().isPresent() && other.digest().equals(answer.digest())) {
                return new ReadResponse(answer.mark(), other.digest(), other.result());
            }
        }
        return answer;
    }

    /** Moves to the newest membership that f+1 replicas have reached. One of them is correct. */
    private void followMemberships() {
        long reached = newest.values().stream()
                .map(answer -> answer.mark().membership())
                .sorted(Comparator.reverseOrder())
                .skip(size.f())
                .findFirst()
                .orElse(membership);
        if (reached > membership) {
            membership = reached;
            accepted.clear();
            minimum = 0;
            newest.forEach(this::count);
        }
    }

    private void count(int replica, ReadResponse answer) {
        if (answer.mark().membership() == membership) {
            accepted.putIfAbsent(replica, answer.mark().accepted());
            if (hasQuorum()) {
                long[] marks = Longs.toArray(accepted.values());
                Arrays.sort(marks);
                minimum = marks[size.quorum() - 1];
            }
        }
    }

    /** The membership whose answers count. */
    public long membership() {
        return membership;
    }

    private boolean isRecent(ReadResponse answer) {
        return answer.hasRun()
                && answer.mark().membership() == membership
                && answer.mark().executed() >= minimum;
    }

    /** The replicas that have not answered from a state at {@link #minimum()} or later. The client asks them again. */
    public List<Integer> behind() {
        List<Integer> behind = new ArrayList<>();
        for (int replica : voters) {
            ReadResponse answer = newest.get(replica);
            if (answer == null || !isRecent(answer)) {
                behind.add(replica);
            }
        }
        return behind;
    }

    /** Whether the replica has answered, and will do so again from a state at {@link #minimum()} or later, unasked. */
    boolean willAnswerAgain(int replica) {
        return accepted.getOrDefault(replica, -1L) >= minimum();
    }

    boolean hasQuorum() {
        return accepted.size() >= size.quorum();
    }

    /** The sequence whose effects the result must show; 0 before a quorum has answered. */
    public long minimum() {
        return minimum;
    }

    public Next next() {
        if (result().isPresent()) {
            return Next.DONE;
        }
        if (accepted.size() < size.quorum()) {
            return Next.WAIT;
        }
        List<ReadResponse> counted = newest.values().stream()
                .filter(answer -> answer.mark().membership() == membership)
                .toList();
        if (!counted.stream().allMatch(this::isRecent)) {
            return Next.ASK_AGAIN;
        }
        return counted.size() < size.n() ? Next.WAIT : Next.FALL_BACK;
    }

    /** The replicas whose result differs from that of f+1 others that have executed the same batches. */
    List<Integer> outvoted() {
        List<Integer> outvoted = new ArrayList<>();
        newest.forEach((replica, own) -> {
            for (ReadResponse other : newest.values()) {
                if (own.hasRun()
                        && other.hasRun()
                        && other.mark().executed() == own.mark().executed()
                        && !other.digest().equals(own.digest())
                        && supporters(other) >= size.oneCorrect()) {
                    outvoted.add(replica);
                    return;
                }
            }
        });
        return outvoted;
    }

    private long supporters(ReadResponse answer) {
        return newest.values().stream()
                .filter(other -> other.mark().executed() == answer.mark().executed()
                        && other.digest().equals(answer.digest()))
                .count();
    }

    /** The result on which f+1 sufficiently recent answers agree. */
    public Optional<ByteString> result() {
        if (accepted.size() < size.quorum()) {
            return Optional.empty();
        }
        for (ReadResponse answer : newest.values()) {
            int votes = 0;
            for (ReadResponse other : newest.values()) {
                votes += isRecent(other) && other.digest().equals(answer.digest()) ? 1 : 0;
            }
            if (votes >= size.oneCorrect()
                    && answer.mark().membership() == membership
                    && answer.result().isPresent()) {
                return answer.result();
            }
        }
        return Optional.empty();
    }
}
