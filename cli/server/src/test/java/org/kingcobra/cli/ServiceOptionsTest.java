package org.kingcobra.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.DatabaseStateMachine;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import picocli.CommandLine;

class ServiceOptionsTest {
    /** Answers whether it has got a folder. */
    public static class Database implements DatabaseStateMachine {
        private final Context context;

        public Database(Context context) {
            this.context = context;
        }

        @Override
        public Reply apply(Ordered command) {
            return Reply.done("" + Files.isDirectory(context.folder()));
        }

        @Override
        public Snapshot snapshot() {
            return (part, out) -> {};
        }

        @Override
        public void restore(int part, InputStream in) {}

        @Override
        public void close() {}
    }

    /** The command line cannot supply its second argument. */
    public static final class Configured extends Database {
        public Configured(Context context, Runnable listener) {
            super(context);
            listener.run();
        }
    }

    private static Mount mountOf(Class<?> type) {
        return withOptions(options -> options.named().getFirst(), "--service", type.getName());
    }

    private static <T> T withOptions(Function<ServiceOptions, T> use, String... arguments) {
        ServiceOptions options = new ServiceOptions();
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        new CommandLine(CommandLine.Model.CommandSpec.create())
                .addMixin("services", options)
                .parseArgs(arguments);
        try {
            return use.apply(options);
        } finally {
            Thread.currentThread().setContextClassLoader(loader);
        }
    }

    @Test
    void aDatabaseMachineGetsItsContext() throws UsageException {
        try (ReplicaGroup group = Replicas.embedded(1, mountOf(Database.class))) {
            assertEquals("true", group.client(Identities.generate()).execute("").text());
        }
    }

    @Test
    void standardServicesBesideAStateMachineAreRefused() {
        String message = assertThrows(
                        UsageException.class,
                        () -> withOptions(
                                options -> options.checkedMounts(Map.of(), Optional.empty()),
                                "--service",
                                Database.class.getName(),
                                "--add-standard-services",
                                "ledger"))
                .toString();

        assertTrue(message.contains("replaces the standard services"), message);
    }

    @Test
    void aMissingConstructorIsNamed() {
        String message = assertThrows(UsageException.class, () -> mountOf(Configured.class))
                .toString();

        assertTrue(message.contains("public constructor") && message.contains("Context"), message);
    }
}
