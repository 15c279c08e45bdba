package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.util.OptionalLong;
import org.apiguardian.api.API;
import org.kingcobra.bft.internal.text.CoreReason;

/**
 * The result of a command.
 *
 * @param effective whether its changes remain; a refused command has none, and neither has a late approval of a proposal
 * @param status a {@link Status#code()}; 0 is done
 * @param result the bytes for the client to decode
 */
@API(status = API.Status.STABLE)
public record Reply(boolean effective, int status, ByteString result) {
    /** A success with an empty result. */
    public static final Reply DONE = done(ByteString.EMPTY);

    private static final int SHOWN_CHARACTERS_MAX = 500;

    public Reply {
        requireNonNull(result, "expected a result, perhaps an empty one");
    }

    /** A success with this result. */
    public static Reply done(ByteString result) {
        return new Reply(true, CoreStatus.DONE.code(), result);
    }

    /** A success whose result is this text in UTF-8. */
    public static Reply done(String result) {
        return done(ByteString.copyFromUtf8(result));
    }

    /**
     * The command took effect, but with a status that its caller must see, such as recorded evidence.
     *
     * @throws IllegalArgumentException if a service's status has a code below {@link Status#FIRST_SERVICE_CODE}
     */
    public static Reply ended(Status status, ByteString result) {
        return new Reply(true, codeOf(status), result);
    }

    /**
     * A refusal: the command has no effect in any service.
     *
     * @throws IllegalArgumentException if a service's status has a code below {@link Status#FIRST_SERVICE_CODE}
     */
    public static Reply refused(Status status) {
        return new Reply(false, codeOf(status), ByteString.EMPTY);
    }

    /** As {@link #refused(Status)}, with an explanation. */
    public static Reply refused(Status status, String expected) {
        return new Reply(false, codeOf(status), ByteString.copyFromUtf8(expected));
    }

    /** A client would mistake a lower code for a {@link CoreStatus}, and 0 for success. */
    private static int codeOf(Status status) {
        checkArgument(
                status.code() >= Status.FIRST_SERVICE_CODE || status instanceof CoreStatus,
                "expected a code of at least %s for the status %s, got %s",
                Status.FIRST_SERVICE_CODE,
                status.name(),
                status.code());
        return status.code();
    }

    /** Refuses a payload that does not decode. The text describes the expected form. */
    public static Reply malformed(String expected) {
        return refused(CoreStatus.MALFORMED_COMMAND, expected);
    }

    /** Whether the reply has this status, or this reason of a typed service. */
    public boolean is(Enum<?> expected) {
        return expected instanceof Status coded
                ? status == coded.code()
                : Statuses.matches(Statuses.of(this), expected);
    }

    /** Whether the status is {@link CoreStatus#DONE}. */
    public boolean isDone() {
        return is(CoreStatus.DONE);
    }

    /**
     * Why the command was not done, for people; may be empty. The library's own sentences may be reworded in any release. So a
     * service must not store or return this text or {@link #toString}. It uses {@link #text} instead.
     */
    public String explanation() {
        return isDone() ? "" : Statuses.explanationOf(this);
    }

    /** The number of the {@link Proposal}, if the command waits for more approvals. */
    public OptionalLong proposal() {
        if (!effective || !is(CoreStatus.APPROVAL_RECORDED)) {
            return OptionalLong.empty();
        }
        return CoreReason.APPROVALS_SO_FAR
                .argumentsIn(text())
                .flatMap(arguments -> arguments.stream().findFirst())
                .map(Longs::tryParse)
                .map(OptionalLong::of)
                .orElse(OptionalLong.empty());
    }

    /** The result as UTF-8 text, exactly as the replicas signed it. To show a refusal, use {@link #explanation}. */
    public String text() {
        return result.toStringUtf8();
    }

    /** The name of the status, such as {@code QUEUE_FULL}; {@link Statuses} says which names are known. */
    public String statusName() {
        return Statuses.of(this).name();
    }

    /**
     * This reply, if the command was done.
     *
     * @throws RefusedException if it was refused, and has no effect
     * @throws Governance.MoreApprovalsNeededException if it waits for more approvals
     * @throws IllegalStateException if it took effect with any other status
     */
    public Reply orThrow() {
        if (!isDone()) {
            throw effective ? Answer.notDone(this).failure() : RefusedException.forCaller(Statuses.of(this), this);
        }
        return this;
    }

    /** For people: the status by name, whether the command took effect, and the result where that is a text. */
    @Override
    public String toString() {
        String effect = effective ? "with effect" : "without effect";
        boolean isText = result.isValidUtf8() && text().chars().noneMatch(Character::isISOControl);
        String text = isDone() ? text() : explanation();
        String shown = isText ? text.substring(0, Math.min(text.length(), SHOWN_CHARACTERS_MAX)) : result.toString();
        return statusName() + ", " + effect + (shown.isEmpty() ? "" : ": " + shown);
    }
}
