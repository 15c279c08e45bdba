package org.kingcobra.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.cli.UsageException;

/** The gateway that the fuzzer talks to. Its group starts with the first line. */
public final class FuzzedGateway {
    private static Optional<TextGroup> group = Optional.empty();

    private FuzzedGateway() {}

    /** Each line gets one line as its answer, with a known outcome. The line's length selects who sends it. */
    public static synchronized boolean accepts(ByteString line) {
        try {
            group = group.isPresent() ? group : Optional.of(new TextGroup());
        } catch (UsageException e) {
            throw new AssertionError(e);
        }
        TextClient.ReplyLine reply =
                group.get().as(line.size() % 2 == 0 ? "alice" : "authority").answer(line, 0);
        assertEquals(1, reply.text().lines().count(), reply.text());
        assertNotEquals(TextReply.Kind.UNKNOWN, reply.kind(), reply.text());
        return reply.kind() == TextReply.Kind.OK;
    }

    /** Stops the group, if it runs. */
    public static synchronized void close() {
        group.ifPresent(TextGroup::close);
        group = Optional.empty();
    }
}
