package org.kingcobra.bench.compare;

import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;

/** Returns each command unchanged, and has no state. */
public final class EchoService implements Service {
    private static final int TAG = 1;

    public static Mount mount() {
        return Mounts.of(TAG, "echo", space -> new EchoService());
    }

    @Override
    public Reply apply(Ordered command, Context context) {
        return Reply.done(command.payload());
    }

    /** One client's operation, which waits for the echo. */
    public static Runnable calling(Client client, int payloadBytes) {
        ByteString payload = ByteString.copyFrom(new byte[payloadBytes]);
        return () -> expectEcho(untyped(client).execute(TAG, payload), payload);
    }

    /** The operations of clients that do not wait. */
    public static Pipeline.Target sending(List<Client> clients, int payloadBytes) {
        ByteString payload = ByteString.copyFrom(new byte[payloadBytes]);
        return client ->
                untyped(clients.get(client)).submit(TAG, payload).thenAccept(reply -> expectEcho(reply, payload));
    }

    private static void expectEcho(Reply reply, ByteString payload) {
        if (!reply.isDone() || !reply.result().equals(payload)) {
            throw new LoadFailedException("the group sent no echo but status " + reply.status());
        }
    }
}
