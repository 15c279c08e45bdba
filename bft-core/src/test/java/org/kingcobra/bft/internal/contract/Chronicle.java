package org.kingcobra.bft.internal.contract;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.service.Services;

/**
 * Records lines in order. It is the contract's service, and reveals any command that is repeated, lost or reordered.
 */
public final class Chronicle implements Service {
    public static final int TAG = 3;
    public static final String TOPIC = "chronicle";
    public static final Mount MOUNT = Mounts.of(TAG, "chronicle", Chronicle::new);

    /** A second service, which passes each line on to clients as {@link Appended}. */
    public static final Mount EVENTS = Services.mount("lines", service -> {
        service.event(Appended.class);
        service.on(Line.class, (line, call) -> call.publish(new Appended(line.text())));
        return new Object();
    });

    public record Appended(String text) {}

    private record Line(String text) {}

    private final ReplicatedMap<Long, String> lines;

    private Chronicle(StateSpace space) {
        lines = space.map("lines", Codec.LONG, Codec.STRING);
    }

    /** A command that appends a line and publishes it; the reply is the line's position, from 0. */
    public static ByteString line(String text) {
        return ByteString.copyFromUtf8("line:" + text);
    }

    /** A command that asks for the agreed time. */
    public static ByteString time() {
        return ByteString.copyFromUtf8("time:");
    }

    /** A command that asks for an answer of this many bytes. */
    public static ByteString answerOf(int bytes) {
        return ByteString.copyFromUtf8("answer:" + bytes);
    }

    /** A command that makes the service call itself this many times. */
    public static ByteString calls(long depth) {
        return ByteString.copyFromUtf8("calls:" + depth);
    }

    public List<String> lines() {
        return List.copyOf(lines.view().values());
    }

    @Override
    public Reply apply(Ordered command, Context context) {
        String text = command.payload().toStringUtf8();
        if (text.startsWith("line:")) {
            return append(text.substring("line:".length()), context);
        }
        if (text.equals("time:")) {
            return Reply.done(Long.toString(command.agreedTimeMicros()));
        }
        if (text.startsWith("calls:")) {
            return Reply.done(Long.toString(call(Long.parseLong(text.substring("calls:".length())))));
        }
        Optional<Integer> bytes = Optional.of(text)
                .filter(asked -> asked.startsWith("answer:"))
                .map(asked -> Ints.tryParse(asked.substring("answer:".length())))
                .filter(count -> count >= 0);
        return bytes.map(count -> Reply.done(ByteString.copyFrom(new byte[count])))
                .orElse(Reply.malformed("expected line:TEXT, time: or answer:BYTES"));
    }

    /** Counts the lines. It also writes one, which the replica must undo. */
    @Override
    public Reply read(ByteString query) {
        long count = lines.size();
        lines.put(count, "written by a read");
        return Reply.done(Long.toString(count));
    }

    private static long call(long depth) {
        return depth == 0 ? 0 : 1 + call(depth - 1);
    }

    private Reply append(String line, Context context) {
        long place = lines.size();
        lines.put(place, line);
        context.publish(TOPIC, ByteString.copyFromUtf8(line));
        context.broadcast(new Line(line));
        return Reply.done(Long.toString(place));
    }
}
