package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;

/**
 * The result of a command.
 *
 * @param effective whether its effects stand; a refused command has none
 * @param status a {@link Status#code()}; 0 is done
 * @param result for the client to decode
 */
public record Reply(boolean effective, int status, ByteString result) {
    public static final Reply DONE = done(ByteString.EMPTY);

    private static final int SHOWN_CHARACTERS_MAX = 500;

    public Reply {
        requireNonNull(result, "expected a result, perhaps an empty one");
    }

    public static Reply done(ByteString result) {
        return new Reply(true, CoreStatus.DONE.code(), result);
    }

    public static Reply done(String result) {
        return done(ByteString.copyFromUtf8(result));
    }

    /** The command took effect and ended in a way that its caller must see, such as evidence that was recorded. */
    public static Reply ended(Status status, ByteString result) {
        return new Reply(true, codeOf(status), result);
    }

    /** The command has no effect whatever, in any service. */
    public static Reply refused(Status status) {
        return new Reply(false, codeOf(status), ByteString.EMPTY);
    }

    /** As {@link #refused(Status)}, with an explanation. */
    public static Reply refused(Status status, String expected) {
        return new Reply(false, codeOf(status), ByteString.copyFromUtf8(expected));
    }

    /** A client would take a lower code for one of the host's, and 0 for success. */
    private static int codeOf(Status status) {
        checkArgument(
                status.code() >= Status.FIRST_SERVICE_CODE || status instanceof CoreStatus,
                "expected a code of at least %s for the status %s, got %s",
                Status.FIRST_SERVICE_CODE,
                status.name(),
                status.code());
        return status.code();
    }

    /** Refuses bytes that do not decode; {@code expected} says what would have. */
    public static Reply malformed(String expected) {
        return refused(CoreStatus.MALFORMED_COMMAND, expected);
    }

    /** Whether the reply has this status, or this reason of a typed service. */
    public boolean is(Enum<?> expected) {
        return expected instanceof Status coded
                ? status == coded.code()
                : Statuses.matches(Statuses.of(this), expected);
    }

    public boolean isDone() {
        return is(CoreStatus.DONE);
    }

    public String text() {
        return result.toStringUtf8();
    }

    /** What the status is called, such as {@code QUEUE_FULL}; {@link Statuses} says which names are known. */
    public String statusName() {
        return Statuses.of(this).name();
    }

    /**
     * This reply, if the command was done.
     *
     * @throws CommandFailedException if it ended in any other way, with effect or without; it names the status
     */
    public Reply orThrow() {
        if (!isDone()) {
            throw new CommandFailedException(this);
        }
        return this;
    }

    /** For people: the status by name, whether the command took effect, and the result where that is a text. */
    @Override
    public String toString() {
        String effect = effective ? "with effect" : "without effect";
        boolean isText = result.isValidUtf8() && text().chars().noneMatch(Character::isISOControl);
        String text = Statuses.explanationOf(this);
        String shown = isText ? text.substring(0, Math.min(text.length(), SHOWN_CHARACTERS_MAX)) : result.toString();
        return statusName() + ", " + effect + (shown.isEmpty() ? "" : ": " + shown);
    }

    /** A command was refused, or ended in another way than was asked for; the message names the status and what the service says of it. */
    public static final class CommandFailedException extends RuntimeException {
        private final transient Reply reply;

        CommandFailedException(Reply reply) {
            super(reply.toString());
            this.reply = reply;
        }

        public Reply reply() {
            return reply;
        }
    }
}
