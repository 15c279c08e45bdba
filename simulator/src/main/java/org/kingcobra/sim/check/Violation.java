package org.kingcobra.sim.check;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A breach of an invariant.
 *
 * @param invariant I1 to I34, or I0 for a bug in the library that stopped a replica
 * @param atMicros the virtual time of the breach
 * @param node the replica or client at which it was seen; {@link #NOWHERE} if at no single one
 * @param sequence the batch that it concerns; 0 if it concerns none
 * @param what one sentence that describes it
 * @param details lines that show its cause, such as a stack trace; a report then leaves out the violations that follow
 */
public record Violation(String invariant, long atMicros, int node, long sequence, String what, List<String> details) {
    public static final int NOWHERE = -1;

    /** The number of the last invariant. */
    public static final int LAST_INVARIANT = 34;

    private record Rule(String name, String statement) {}

    /** The invariants by number, from I0 on. */
    private static final List<Rule> RULES = ImmutableList.of(
            new Rule("no-library-bug", "no bug in the library stops a replica"),
            new Rule("agreement", "correct replicas agree, batch by batch"),
            new Rule("validity", "nothing is executed that its client has not signed"),
            new Rule("exactly-once", "no operation is executed twice"),
            new Rule("no-double-spend", "no coin is in two places"),
            new Rule("money-is-conserved", "every minted coin is held or was destroyed"),
            new Rule("correct-replies", "every answer is the one that the service gives alone and in order"),
            new Rule("linearizability", "an operation that ended before another began is ordered before it"),
            new Rule("durability", "an acknowledged operation is never lost"),
            new Rule("liveness", "once faults have ended, every client is answered and all correct replicas converge"),
            new Rule("no-false-accusation", "no honest replica is accused"),
            new Rule(
                    "faults-are-reported",
                    "a replica is reported if it equivocates, proposes a forged envelope, or sends a reply that f+1 contradict"),
            new Rule(
                    "fusion-is-sound",
                    "a fused value is within the readings of the honest sensors, and holds the truth if all of them were received"),
            new Rule("bounded-resources", "other nodes cannot make a replica use unbounded memory or disk"),
            new Rule("determinism", "equal seeds give equal runs"),
            new Rule(
                    "votes-are-kept",
                    "an honest replica's votes never contradict its earlier ones, and it can prove each decision that it sends"),
            new Rule(
                    "agreed-time",
                    "agreed time is the one that the ordered readings give, and is fresh for each command"),
            new Rule(
                    "service-never-throws",
                    "a service refuses what it cannot do: it does not throw, and a refusal changes nothing"),
            new Rule("voters-are-consistent", "correct replicas judge a batch alike, and begin a membership together"),
            new Rule("no-needless-leader-change", "a correct leader is replaced only when it was late"),
            new Rule(
                    "deadlines-are-met", "everything with a deadline ends at it, and money goes where it was promised"),
            new Rule("test-invariant", "the test's own invariants hold after every operation"),
            new Rule(
                    "version-switch",
                    "a service switches only to a version that all voters have announced, or a quorum after the authority's order"),
            new Rule("release-is-compatible", "a new release can continue the history of the earlier one"),
            new Rule("no-false-conviction", "the group's record convicts no honest replica"),
            new Rule(
                    "full-terms",
                    "with timely links and no faulty replica, no leader is replaced before its term ends"),
            new Rule("fair-shares", "with timely links and no faulty replica, each correct client gets its share"),
            new Rule(
                    "safe-start", "a replica joins only a founded history, and never votes in it from two first boots"),
            new Rule(
                    "core-rules",
                    "each core command has the answer and the effect that its sender's role and the group's state allow"),
            new Rule(
                    "bounded-traffic",
                    "with timely links and no faulty node, replicas send at most n - 1 bytes for each byte that they order"),
            new Rule(
                    "true-records",
                    "a history or a backup gives what the group has executed, and an altered one gives nothing false"),
            new Rule("party-shares", "no party within its share is refused, kept waiting, or loses data"),
            new Rule("one-vote", "no party has more than one vote in any configuration"),
            new Rule("erasure", "an erasure removes the bytes of removed data, and nothing else"),
            new Rule("slow-disk", "a replica whose disk alone is slow does not lead, and no leader is blamed for it"));

    /**
     * Checks the values.
     *
     * @throws IllegalArgumentException unless the invariant is one of I0 to I34
     */
    public Violation {
        checkArgument(
                invariant.matches("I[1-9]?[0-9]") && Integer.parseInt(invariant.substring(1)) <= LAST_INVARIANT,
                "expected an invariant from I0 to I%s, got %s",
                LAST_INVARIANT,
                invariant);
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

    /** The number and the short name of the invariant, such as {@code I17 service-never-throws}. */
    public String label() {
        return invariant + " " + rule().name();
    }

    /** The statement of the invariant, as one clause. */
    public String statement() {
        return rule().statement();
    }

    private Rule rule() {
        return RULES.get(Integer.parseInt(invariant.substring(1)));
    }

    @Override
    public String toString() {
        return label() + " at " + atMicros + " us"
                + (node == NOWHERE ? "" : ", node " + node)
                + (sequence == 0 ? "" : ", sequence " + sequence)
                + ": " + what;
    }
}
