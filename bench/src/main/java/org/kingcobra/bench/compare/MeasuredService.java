package org.kingcobra.bench.compare;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.measure.LoadFailedException;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.cli.ServiceOptions;
import org.kingcobra.cli.UsageException;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The services of a measured KingCobra group, and the operation that its clients repeat.
 *
 * @param operation makes the operation of one client; it returns when the group has answered
 */
public record MeasuredService(List<Mount> mounts, Function<Client, Runnable> operation) {
    private static final String OPERATION =
            "a public class that implements Consumer<Client> and makes one call to the service";

    private static final int PAYLOAD_BYTES_MAX = 16_384;

    /** The options that name a user's service and its operation, or the echo service. */
    public static final class Options {
        @Mixin
        private ServiceOptions services = new ServiceOptions();

        @Option(names = "--operation", paramLabel = "CLASS", description = "with --service: " + OPERATION)
        private @Nullable String operation;

        @Option(
                names = "--payload",
                paramLabel = "BYTES",
                description = "measure an echo service whose requests and replies have this size, such as 0 or 1024")
        private @Nullable Integer payloadBytes;

        public Optional<Integer> payloadBytes() {
            return Optional.ofNullable(payloadBytes);
        }

        /** Whether the user has named neither a service nor an operation. */
        public boolean isEmpty() {
            return services.isEmpty() && operation == null;
        }

        /** The user's service, the echo service, or the table that all compared systems run. */
        public MeasuredService load() throws UsageException {
            if (isEmpty()) {
                return payloadBytes == null ? table() : echo(payloadBytes);
            } else if (payloadBytes != null) {
                throw new UsageException("--payload measures the echo service: leave out --service and --operation");
            } else if (services.isEmpty()) {
                throw new UsageException("--operation needs a service: add --service CLASS");
            } else if (operation == null) {
                throw new UsageException("--service needs --operation CLASS: " + OPERATION
                        + ". Try: --service org.kingcobra.shop.Inventory --operation org.kingcobra.shop.Restocking");
            }
            List<Mount> mounts = services.named();
            Constructor<?> constructor = constructor(operation);
            return new MeasuredService(mounts, client -> operation(constructor, client));
        }
    }

    static MeasuredService parse(String... arguments) {
        try {
            return arguments.length == 0
                    ? table()
                    : CommandLine.populateCommand(new Options(), arguments).load();
        } catch (UsageException e) {
            throw new LoadFailedException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Loading the services has made their class loader that of the thread. */
    private static Constructor<?> constructor(String name) throws UsageException {
        try {
            return Class.forName(name, true, Thread.currentThread().getContextClassLoader())
                    .asSubclass(Consumer.class)
                    .getConstructor();
        } catch (ClassNotFoundException | LinkageError e) {
            throw new UsageException(
                    SafeText.line("cannot load " + name + ": name its jars or folders with --class-path (" + e + ")"));
        } catch (ClassCastException | NoSuchMethodException e) {
            throw new UsageException(SafeText.line("invalid --operation: expected " + OPERATION
                    + ", with a public constructor without parameters, got " + name));
        }
    }

    @SuppressWarnings("unchecked") // another type than Client fails in the first call
    private static Runnable operation(Constructor<?> constructor, Client client) {
        try {
            Consumer<Client> operation = (Consumer<Client>) constructor.newInstance();
            return () -> operation.accept(client);
        } catch (ReflectiveOperationException e) {
            throw new LoadFailedException(
                    "cannot create " + constructor.getName() + ": " + Throwables.getRootCause(e), e);
        }
    }

    private static MeasuredService echo(int payloadBytes) throws UsageException {
        if (payloadBytes < 0 || payloadBytes > PAYLOAD_BYTES_MAX) {
            throw new UsageException(
                    "invalid --payload: expected 0 to " + PAYLOAD_BYTES_MAX + " bytes, got " + payloadBytes);
        }
        return new MeasuredService(List.of(EchoService.mount()), client -> EchoService.calling(client, payloadBytes));
    }

    private static MeasuredService table() {
        return new MeasuredService(
                List.of(Mount.of(TableMachine::new)),
                client ->
                        ValueTable.putting(value -> client.execute(Mount.STATE_MACHINE_TAG, ByteString.copyFrom(value))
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
