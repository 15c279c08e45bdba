package org.kingcobra.sim.check;

import static org.kingcobra.sim.check.InvariantId.RELEASE_IS_COMPATIBLE;

import com.google.common.collect.ImmutableList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The report that an invariant does not hold.
 *
 * @param invariant the invariant that was violated
 * @param atMicros the virtual time of the violation
 * @param node the replica or client at which it was seen; {@link #NOWHERE} if at no single one
 * @param sequence the batch that it concerns; 0 if it concerns none
 * @param what one sentence that describes it
 * @param details lines that show its cause, such as a stack trace; a report then leaves out the violations that follow
 */
public record Violation(
        InvariantId invariant, long atMicros, int node, long sequence, String what, List<String> details) {
    public static final int NOWHERE = -1;

    /** Copies the details. */
    public Violation {
        details = ImmutableList.copyOf(details);
    }

    /** A violation without details. */
    public Violation(InvariantId invariant, long atMicros, int node, long sequence, String what) {
        this(invariant, atMicros, node, sequence, what, List.of());
    }

    /** Reports an incompatible release, with the message that explains why it refuses to run. */
    public static Violation ofIncompatibleRelease(long atMicros, int node, long sequence, @Nullable String refusal) {
        String advice = "Put each change of a service under a new version: see docs/how-to/release-a-change.md.";
        return new Violation(
                RELEASE_IS_COMPATIBLE,
                atMicros,
                node,
                sequence,
                "a release refuses to run: " + refusal,
                List.of(advice));
    }

    @Override
    public String toString() {
        return invariant + " at " + atMicros + " us"
                + (node == NOWHERE ? "" : ", node " + node)
                + (sequence == 0 ? "" : ", sequence " + sequence)
                + ": " + what;
    }
}
