package org.kingcobra.sim.check;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Something that must never be.
 *
 * @param invariant I1 to I26, or I0 for a bug of our own that stopped somebody
 * @param node where it was seen: a seat, or a client after the seats; {@link #NOWHERE} if at no single one
 * @param sequence the batch that it is about; 0 if about none
 * @param what one sentence
 * @param details lines that show its cause, such as a stack trace; a report then leaves out the violations that follow
 */
public record Violation(String invariant, long atMicros, int node, long sequence, String what, List<String> details) {
    public static final int NOWHERE = -1;

    /** What must hold, from I0 on. */
    public static final List<String> INVARIANTS = ImmutableList.of(
            "no bug stops a replica",
            "correct replicas agree, batch by batch",
            "nothing is executed that its client has not signed",
            "no operation is executed twice",
            "no coin is in two places",
            "what was minted is held or gone",
            "every answer is the one that the service gives alone and in order",
            "what ended before something else was asked for comes before it",
            "what a client was told is never lost",
            "once faults have ended, everybody is answered and all correct replicas converge",
            "nobody honest is accused",
            "who votes for or proposes two values, or what nobody signed, or tells a client what f+1 contradict, is reported",
            "what is fused is within what honest sensors have read, and holds the truth if all were heard",
            "what others can make a replica keep is bounded",
            "equal seeds give equal runs",
            "what an honest replica signs keeps what it has promised, and it can prove each decision that it sends",
            "agreed time is the one that the ordered readings give",
            "a service refuses what it cannot do: it does not throw, and a refusal changes nothing",
            "correct replicas judge a batch alike, and begin a membership together",
            "a correct leader is left only when it was late",
            "what has a deadline ends at it, and money goes where it was promised",
            "what the test itself says holds after every operation",
            "a service switches only to a version that all voters have announced, or a quorum after the authority's order",
            "a new release can continue the history of the earlier one",
            "the group's record convicts no honest replica",
            "with timely links and no faulty replica, no leader is replaced before its term ends",
            "with timely links and no faulty replica, each correct client gets its share");

    public Violation {
        checkArgument(
                invariant.matches("I([0-9]|1[0-9]|2[0-6])"), "expected an invariant from I0 to I26, got %s", invariant);
        details = ImmutableList.copyOf(details);
    }

    /** A violation without details. */
    public Violation(String invariant, long atMicros, int node, long sequence, String what) {
        this(invariant, atMicros, node, sequence, what, List.of());
    }

    /** I23, with the message by which a release refuses to run. */
    public static Violation ofUnfitRelease(long atMicros, int node, long sequence, @Nullable String refusal) {
        String advice = "Put each change of a service under a new version: see docs/how-to/upgrade.md.";
        return new Violation("I23", atMicros, node, sequence, "a release refuses to run: " + refusal, List.of(advice));
    }

    /** What should have held. */
    public String broken() {
        return INVARIANTS.get(Integer.parseInt(invariant.substring(1)));
    }

    @Override
    public String toString() {
        return invariant + " at " + atMicros + " us"
                + (node == NOWHERE ? "" : ", node " + node)
                + (sequence == 0 ? "" : ", sequence " + sequence)
                + ": " + what;
    }
}
