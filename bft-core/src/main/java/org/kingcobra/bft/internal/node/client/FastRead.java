package org.kingcobra.bft.internal.node.client;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.message.ReadMark;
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
        /** The results disagree, so the other replicas must run the query too. */
        ASK_ALL,
        /** The answers come from different states and disagree, so the read must be ordered. */
        FALL_BACK,
        /** There is a {@link #result()}. */
        DONE
    }

    /** Equal results share one instance. So they take their memory once, and their bytes are compared once. */
    private static final class Result {
        final ByteString bytes;

        Result(ByteString bytes) {
            this.bytes = bytes;
        }
    }

    /** The latest answer of a replica, under any membership. */
    private static final class Report {
        final int replica;
        ReadMark mark;

        @Nullable
        Result result;

        boolean isCounted;

        /** The mark in its first counted answer. With later marks, new commands could raise the minimum for ever. */
        long firstAccepted;

        Report(int replica, ReadMark mark) {
            this.replica = replica;
            this.mark = mark;
        }
    }

    private final GroupSize size;
    private final List<Integer> voters;
    private final List<Report> reports;

    /** The first marks of the counted replicas, in ascending order. */
    private final long[] marks;

    private int counted;
    private long membership;
    private long minimum;
    private @Nullable Result agreed;

    /**
     * Only answers of these voters may be added, and only those under their configuration.
     *
     * @param membership the newest one that the client knows of
     */
    public FastRead(List<Integer> voters, long membership) {
        this.voters = voters;
        this.size = new GroupSize(voters.size());
        this.membership = membership;
        this.reports = new ArrayList<>(voters.size());
        this.marks = new long[voters.size()];
    }

    /** Adds an answer that came signed, or over an authenticated link. Only the latest answer of a replica counts. */
    public void add(int replica, ReadResponse answer) {
        checkArgument(voters.contains(replica), "expected one of the voters %s, got %s", voters, replica);
        Report report = reportOf(replica);
        if (report == null) {
            report = new Report(replica, answer.mark());
            reports.add(report);
        } else if (answer.result().isEmpty() && answer.mark().membership() == report.mark.membership()) {
            return; // A replica declines a repeated request. That must not replace its result.
        }
        report.mark = answer.mark();
        report.result = answer.result().isPresent() ? intern(answer.result().get()) : null;
        if (report.mark.membership() > membership) {
            followMemberships();
        }
        count(report);
        agreed = hasQuorum() ? findAgreed() : null;
    }

    private @Nullable Report reportOf(int replica) {
        for (Report report : reports) {
            if (report.replica == replica) {
                return report;
            }
        }
        return null;
    }

    /** Buffers compare many bytes at a time, which byte strings do not. */
    private Result intern(ByteString bytes) {
        for (Report other : reports) {
            if (other.result != null
                    && other.result.bytes.asReadOnlyByteBuffer().equals(bytes.asReadOnlyByteBuffer())) {
                return other.result;
            }
        }
        return new Result(bytes);
    }

    /** Moves to the newest membership that f+1 replicas have reached. One of them is correct. */
    private void followMemberships() {
        long reached = reports.stream()
                .map(report -> report.mark.membership())
                .sorted(Comparator.reverseOrder())
                .skip(size.f())
                .findFirst()
                .orElse(membership);
        if (reached > membership) {
            membership = reached;
            counted = 0;
            minimum = 0;
            for (Report report : reports) {
                report.isCounted = false;
                count(report);
            }
        }
    }

    private void count(Report report) {
        if (report.isCounted || report.mark.membership() != membership) {
            return;
        }
        report.isCounted = true;
        report.firstAccepted = report.mark.accepted();
        int at = counted++;
        for (; at > 0 && marks[at - 1] > report.firstAccepted; at--) {
            marks[at] = marks[at - 1];
        }
        marks[at] = report.firstAccepted;
        if (hasQuorum()) {
            minimum = marks[size.quorum() - 1];
        }
    }

    private @Nullable Result findAgreed() {
        for (Report report : reports) {
            int votes = 0;
            for (Report other : reports) {
                votes += other.result == report.result && isRecent(other) ? 1 : 0;
            }
            if (votes >= size.oneCorrect()) {
                return report.result;
            }
        }
        return null;
    }

    /** The membership whose answers count. */
    public long membership() {
        return membership;
    }

    private boolean isRecent(Report report) {
        return report.result != null && report.mark.membership() == membership && report.mark.executed() >= minimum;
    }

    /** Whether the replica has sent a result from a state at {@link #minimum()} or later. */
    boolean hasRecentResult(int replica) {
        Report report = reportOf(replica);
        return report != null && isRecent(report);
    }

    /** Whether the replica is among those that agree on the {@link #result()}. */
    boolean supportsResult(int replica) {
        Report report = reportOf(replica);
        return report != null && isRecent(report) && report.result == agreed;
    }

    /** Whether the replica has answered, and will do so again from a state at {@link #minimum()} or later if it has the query. */
    boolean willAnswerAgain(int replica) {
        Report report = reportOf(replica);
        return report != null && report.isCounted && report.firstAccepted >= minimum;
    }

    boolean hasQuorum() {
        return counted >= size.quorum();
    }

    /** The sequence whose effects the result must show; 0 before a quorum has answered. */
    public long minimum() {
        return minimum;
    }

    /** The next step, if these voters have got the query. The others owe only their marks. */
    public Next next(List<Integer> asked) {
        if (agreed != null) {
            return Next.DONE;
        }
        if (!hasQuorum()) {
            return Next.WAIT;
        }
        int recent = 0;
        for (Report report : reports) {
            if (report.mark.membership() == membership && asked.contains(report.replica)) {
                if (!isRecent(report)) {
                    return Next.ASK_AGAIN;
                }
                recent++;
            }
        }
        if (recent < asked.size()) {
            return Next.WAIT;
        }
        return recent < size.n() ? Next.ASK_ALL : Next.FALL_BACK;
    }

    /** The replicas whose result differs from that of f+1 others that have executed the same batches. */
    List<Integer> outvoted() {
        List<Integer> outvoted = new ArrayList<>();
        for (Report own : reports) {
            for (Report other : reports) {
                if (own.result != null
                        && other.result != null
                        && other.result != own.result
                        && other.mark.executed() == own.mark.executed()
                        && supporters(other) >= size.oneCorrect()) {
                    outvoted.add(own.replica);
                    break;
                }
            }
        }
        return outvoted;
    }

    private long supporters(Report report) {
        return reports.stream()
                .filter(other -> other.mark.executed() == report.mark.executed() && other.result == report.result)
                .count();
    }

    /** The result on which f+1 sufficiently recent answers agree. */
    public Optional<ByteString> result() {
        return agreed == null ? Optional.empty() : Optional.of(agreed.bytes);
    }
}
