package org.kingcobra.bench.compare;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.Function;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;

/**
 * The services of a measured KingCobra group, and the operation that its clients repeat.
 *
 * @param operation makes the operation of one client; it returns when the group has answered
 */
public record MeasuredService(List<Mount> mounts, Function<Client, Runnable> operation) {
    public static final int PAYLOAD_BYTES_MAX = 16_384;

    /** The echo service if the argument is a payload size. Without an argument, it is the table that all compared systems run. */
    static MeasuredService parse(String... arguments) {
        return arguments.length == 0 ? table() : echo(Integer.parseInt(arguments[0]));
    }

    private static MeasuredService echo(int payloadBytes) {
        return new MeasuredService(List.of(EchoService.mount()), client -> EchoService.calling(client, payloadBytes));
    }

    private static MeasuredService table() {
        return new MeasuredService(
                List.of(Mount.of(TableMachine::new)),
                client -> ValueTable.putting(value -> client.execute(ByteString.copyFrom(value))
                        .orThrow()
                        .result()
                        .toByteArray()));
    }

    private static final class TableMachine implements StateMachine {
        private final ValueTable table = new ValueTable();

        @Override
        public Reply apply(Ordered command) {
            return Reply.done(ByteString.copyFrom(table.apply(command.payload().toByteArray())));
        }

        @Override
        public ByteString snapshot() {
            return ByteString.copyFrom(table.bytes());
        }

        @Override
        public void restore(ByteString snapshot) {
            snapshot.copyTo(table.bytes(), 0);
        }
    }
}
