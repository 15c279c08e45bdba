package org.kingcobra.bft.internal.execution;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;

/** Keeps the last text of every client: a service with every kind of state and every kind of ending. */
final class Register implements Service {
    static final int TAG = 5;
    static final Mount MOUNT = Mounts.of(TAG, "register", Register::new);

    private final ReplicatedMap<org.kingcobra.bft.model.ClientId, String> texts;
    private final ReplicatedCell<Long> sequenceSum;

    private Register(StateSpace space) {
        texts = space.map("texts", Codec.CLIENT, Codec.STRING);
        sequenceSum = space.cell("sequences", Codec.LONG, 0L);
        space.whole("size", () -> ByteString.copyFromUtf8("" + texts.size()), bytes -> check(bytes.toStringUtf8()));
    }

    private static void check(String number) {
        if (Integer.parseInt(number) < 0) { // A restore must not let this exception escape.
            throw new IllegalArgumentException("expected a size");
        }
    }

    @Override
    public Reply apply(Ordered command, Context context) {
        String text = command.payload().toStringUtf8();
        texts.put(command.client(), text);
        sequenceSum.set(sequenceSum.get() + command.sequence());
        context.publish("register", command.payload());
        if (text.startsWith("x")) {
            throw new IllegalStateException("a service with a bug");
        }
        return text.startsWith("r") ? Reply.malformed("expected no r") : Reply.done("" + texts.size());
    }
}
