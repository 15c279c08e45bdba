package org.kingcobra.protection;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.DatabaseStateMachine;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.Services;
import org.kingcobra.testing.LoopbackGroup;

/** Runs each protection against each kind of service. Each service stores the last order, as its {@link Rule} rewrites it. */
@ParameterizedClass
@EnumSource(ProtectionsIT.Kind.class)
class ProtectionsIT {
    private static final String SECRET = "Rumpelstiltskin";

    enum Kind {
        TYPED,
        STATE_MACHINE,
        DATABASE;

        Mount mount(Rule rule) {
            return switch (this) {
                case TYPED -> Services.mount("shop", service -> new TypedShop(service, rule));
                case STATE_MACHINE -> Mount.of(() -> new PlainShop(rule));
                case DATABASE -> Mount.of(DatabaseShop.class, context -> new DatabaseShop(context, rule));
            };
        }

        /** Returns the answer, or else the name of the status. */
        String order(Client client, String text) {
            Reply reply;
            try {
                reply = this == TYPED ? Reply.done(client.call(new Order(text))) : client.execute(text);
            } catch (RefusedException refusal) {
                reply = refusal.reply();
            }
            return Stream.of(CoreStatus.SERVICE_FAILED, CoreStatus.CIRCUIT_BREAKER_OPEN)
                    .filter(reply::is)
                    .map(CoreStatus::name)
                    .findFirst()
                    .orElse(reply.text());
        }
    }

    enum Fault {
        NONE,
        MISSING_CLASS,
        FULL_DISK
    }

    interface Rule {
        String apply(String order);
    }

    record Fee(long fee, Fault fault) implements Rule {
        @Override
        public String apply(String order) {
            if (fault == Fault.MISSING_CLASS) {
                throw new NoClassDefFoundError("com/example/Tariff");
            } else if (fault == Fault.FULL_DISK) {
                throw new UncheckedIOException(new IOException("No space left on device"));
            } else if (order.equals("deep")) {
                throw new StackOverflowError();
            } else if (order.equals("invalid")) {
                throw new IllegalArgumentException(order);
            }
            return order + " costs " + fee;
        }
    }

    record Free() implements Rule {
        @Override
        public String apply(String order) {
            return order;
        }
    }

    record FromFile(String name) implements Rule {
        @Override
        public String apply(String order) {
            return order + Files.exists(Path.of(name));
        }
    }

    record Order(String text) implements Command<String> {}

    static final class TypedShop {
        private final Rule rule;

        TypedShop(Definition service, Rule rule) {
            this.rule = rule;
            ServiceCell<String> last = service.cell("last", String.class, "");
            service.command(Order.class, (order, _) -> last.update(_ -> this.rule.apply(order.text())));
        }
    }

    static final class PlainShop implements StateMachine {
        private final Rule rule;
        private ByteString last = ByteString.EMPTY;

        PlainShop(Rule rule) {
            this.rule = rule;
        }

        @Override
        public Reply apply(Ordered command) {
            last = ByteString.copyFromUtf8(rule.apply(command.payload().toStringUtf8()));
            return Reply.done(last);
        }

        @Override
        public ByteString snapshot() {
            return last;
        }

        @Override
        public void restore(ByteString snapshot) {
            last = snapshot;
        }
    }

    /** Like H2 and RocksDB, it appends to its file. */
    static final class DatabaseShop implements DatabaseStateMachine {
        private final String file;
        private final Rule rule;
        private ByteString last = ByteString.EMPTY;

        DatabaseShop(Context context, Rule rule) {
            this.file = context.folder().resolve("orders").toString();
            this.rule = rule;
        }

        private void put(ByteString order) {
            try {
                Files.write(Path.of(file), order.toByteArray(), CREATE, APPEND);
                last = order;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public Reply apply(Ordered command) {
            put(ByteString.copyFromUtf8(rule.apply(command.payload().toStringUtf8())));
            return Reply.done(last);
        }

        @Override
        public Snapshot snapshot() {
            return (_, out) -> last.writeTo(out);
        }

        @Override
        public void restore(int part, InputStream in) throws IOException {
            put(ByteString.readFrom(in));
        }

        @Override
        public void close() {}
    }

    private final Kind kind;
    private final Mount shop;

    ProtectionsIT(Kind kind) {
        this.kind = kind;
        shop = kind.mount(new Fee(3, Fault.NONE));
    }

    /** Large envelopes give a short checkpoint interval. */
    private static GroupOptions in(Path folder) {
        return GroupOptions.in(folder)
                .withClient(LoopbackGroup.PATIENT)
                .withSettings(GroupOptions.EngineSettings.DEFAULT.withEnvelopeBytesMax(16 << 20));
    }

    private void assertStopsAlone(Fault fault, String reason, Path folder) {
        try (ReplicaGroup group = Replicas.embedded(4, in(folder), shop)) {
            group.crash(3);
            group.restart(3, kind.mount(new Fee(3, fault)));
            CompletableFuture<String> stop = new CompletableFuture<>();
            group.onStop(stopped -> stop.complete(stopped.reason()));
            Client client = group.client(Identities.generate());

            assertEquals("tea costs 3", kind.order(client, "tea"));

            await().atMost(LoopbackGroup.WAIT).until(stop::isDone);
            assertTrue(stop.join().contains(reason), stop.join());
            group.restart(3, shop);
            group.crash(0); // Now each answer needs replica 3.
            assertEquals("milk costs 3", kind.order(client, "milk"));
            assertEquals(List.of(), client.faults());
            assertEquals(List.of(), client.faultRecord().convictions());
        }
    }

    @Test
    void anErrorOfOneHostStopsThatReplicaWithoutAnAnswer(@TempDir Path folder) {
        assertStopsAlone(Fault.MISSING_CLASS, "com/example/Tariff", folder);
    }

    /** The exceptions of the other kinds are answers. So these may use no disk of their own. */
    @Test
    void aFaultOfTheServicesOwnDiskCannotBeSigned(@TempDir Path folder) {
        if (kind == Kind.DATABASE) {
            assertStopsAlone(Fault.FULL_DISK, "No space left on device", folder);
        } else {
            Mount reader = kind.mount(new FromFile("prices"));
            String refusal = assertThrows(IllegalArgumentException.class, () -> Replicas.embedded(1, reader))
                    .toString();
            assertTrue(refusal.contains("Files.exists"), refusal);
        }
    }

    @Test
    void aRequestThatThrowsOrOverflowsEverywhereFailsAlone() {
        try (ReplicaGroup group = Replicas.embedded(4, GroupOptions.DEFAULT.withClient(LoopbackGroup.PATIENT), shop)) {
            Client client = group.client(Identities.generate());
            assertEquals("tea costs 3", kind.order(client, "tea"));

            assertEquals(
                    kind == Kind.DATABASE ? "CIRCUIT_BREAKER_OPEN" : "SERVICE_FAILED", kind.order(client, "invalid"));
            assertEquals("CIRCUIT_BREAKER_OPEN", kind.order(group.client(Identities.generate()), "deep"));

            assertEquals("milk costs 3", kind.order(client, "milk"));
            assertEquals(List.of(), client.faults());
        }
    }

    @Test
    void aReplicaWithAnotherArgumentStopsBeforeItsFirstCommand(@TempDir Path folder) throws InterruptedException {
        try (LoopbackGroup group = LoopbackGroup.in(folder)) {
            ReplicaServer odd = group.join(3, ReplicaOptions.DEFAULT, kind.mount(new Fee(2, Fault.NONE)));
            CompletableFuture<String> stop = new CompletableFuture<>();
            Thread.ofVirtual().start(() -> stop.complete(reasonOfStop(odd)));
            List.of(0, 1, 2).forEach(id -> group.join(id, ReplicaOptions.DEFAULT, shop));
            Client client = group.client(Identities.generate());
            assertTrue(group.server(0).awaitReady(LoopbackGroup.WAIT));

            assertEquals("tea costs 3", kind.order(client, "tea"));

            await().atMost(LoopbackGroup.WAIT).until(stop::isDone);
            assertTrue(stop.join().matches(".*other arguments. It differs in [^(]*fee.*"), stop.join());
            assertEquals(List.of(), client.faults());
        }
    }

    private static String reasonOfStop(ReplicaServer server) {
        try {
            return server.awaitStop().orElse("");
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void changedCodeWithoutANewVersionIsRefused(@TempDir Path folder) {
        try (ReplicaGroup group = Replicas.embedded(4, in(folder), shop)) {
            group.crash(3);

            String refusal = assertThrows(GroupStartException.class, () -> group.restart(3, kind.mount(new Free())))
                    .toString();

            assertTrue(refusal.contains("has changed in") && refusal.contains("newest version is still 1"), refusal);
            group.restart(3, shop);
        }
    }

    @Test
    void anErasureReachesEveryFile(@TempDir Path folder, @TempDir Path other) throws IOException, InterruptedException {
        Identity admin = Identities.generate();
        AtomicReference<Duration> skipped = new AtomicReference<>(Duration.ZERO);
        GroupOptions options = in(folder)
                .withAuthority(admin.id())
                .withClock(() -> Instant.now().plus(skipped.get()));
        try (ReplicaGroup group = Replicas.embedded(1, options, shop)) {
            Client client = group.client(admin);
            kind.order(client, SECRET);
            Backups.take(group, other.resolve("backup")); // Its checkpoint stores the text in a page.
            kind.order(client, "anonymous");
            assertFalse(filesWith(folder, SECRET).isEmpty());

            GroupAuthority authority = new GroupAuthority(client);
            authority.erase();
            skipped.set(Duration.ofSeconds(31));
            group.syncClocks();
            for (int i = 0; i < 5_000 && authority.isErasing(); i++) {
                kind.order(client, "anonymous");
            }

            assertFalse(authority.isErasing());
            await().atMost(LoopbackGroup.WAIT).untilAsserted(() -> assertEquals(List.of(), filesWith(folder, SECRET)));
            assertEquals("tea costs 3", kind.order(client, "tea"));
        }
    }

    private static List<Path> filesWith(Path folder, String text) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path file : MoreFiles.fileTraverser().breadthFirst(folder)) {
            try {
                if (Files.isRegularFile(file)
                        && Files.readString(file, ISO_8859_1).contains(text)) {
                    found.add(file);
                }
            } catch (NoSuchFileException e) {
                found.add(file); // It may have been renamed, so the search proves nothing yet.
            }
        }
        return found;
    }
}
