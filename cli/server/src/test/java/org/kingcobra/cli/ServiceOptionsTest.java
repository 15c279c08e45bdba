package org.kingcobra.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.nio.file.Files;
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

    private static Mount mountOf(Class<?> type) throws UsageException {
        ServiceOptions options = new ServiceOptions();
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        new CommandLine(CommandLine.Model.CommandSpec.create())
                .addMixin("services", options)
                .parseArgs("--service", type.getName());
        try {
            return options.named().getFirst();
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
    void aMissingConstructorIsNamed() {
        String message = assertThrows(UsageException.class, () -> mountOf(Configured.class))
                .toString();

        assertTrue(message.contains("public constructor") && message.contains("Context"), message);
    }
}
