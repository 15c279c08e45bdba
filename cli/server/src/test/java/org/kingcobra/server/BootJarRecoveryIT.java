package org.kingcobra.server;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.cli.CommandRun;
import org.kingcobra.cli.ServiceOptions;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;

/** The replica has the mounts that the Spring starter gives it: the application's service, and request ids. */
@Timeout(600)
class BootJarRecoveryIT {
    private final Path folder;

    BootJarRecoveryIT(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void theCommandRecoversAGroupFromTheJarOfItsApplication() throws Exception {
        String jar = bootJar().toString();
        Path old = folder.resolve("old/group.yaml");
        Path backup = folder.resolve("backup");
        GroupConfig config = LoopbackGroup.createOpen(folder.resolve("old"), FreeAddresses.of(1))
                .withServices(StandardServices.settings(StandardServices.ARBITERS.stream()
                        .map(name -> Identities.wellKnown(name).id())
                        .toList()));
        config.save(old);
        try (LoopbackGroup group = start(config, jar)) {
            group.awaitReady();
            assertEquals(7, add(config, "first"));
            var _ = Backups.take(config, config.identity("authority"), backup);
        }

        ClassLoader own = Thread.currentThread().getContextClassLoader();
        CommandRun recovery = CommandRun.of(
                "recover",
                "--from=" + backup,
                "--config=" + old,
                "--dir=" + folder.resolve("new"),
                "--service=app.Counter",
                "--class-path=" + jar);
        Thread.currentThread().setContextClassLoader(own);

        assertEquals(0, recovery.status(), recovery.err());
        assertFalse(recovery.out().contains("answered differently"), recovery.out());
        Path file = folder.resolve("new/group.yaml");
        GroupConfig successor = GroupConfig.load(file);
        try (LoopbackGroup group = start(successor, jar)) {
            group.awaitReady();
            assertEquals(14, add(successor, "second"));
            assertEquals(7, add(successor, "first"));
            String trust = CommandRun.of("trust", "--config=" + file).out();
            assertTrue(trust.contains("\"history\":\"" + successor.genesis().groupId()), trust);
            assertTrue(trust.contains("INSUFFICIENT_FUNDS"), "expected the names of the ledger's refusals");
            String api = CommandRun.of("trust", "--openapi", "--config=" + file).out();
            assertTrue(api.contains("/Add\"") && !api.contains("ExecuteOnce"), api);
        }
    }

    private static long add(GroupConfig config, String id) throws MalformedStateException {

        try (Client client = Clients.connect(config, Identities.wellKnown("shop"), LoopbackGroup.PATIENT)) {
            ByteString add = new NamedRequest("Add", ByteString.EMPTY).encode();
            return RecordCodec.of(Long.class)
                    .decode(RequestIds.execute(client, id, NamedRequest.TAG, add)
                            .orThrow()
                            .result());
        }
    }

    private static LoopbackGroup start(GroupConfig config, String jar) throws Exception {
        Class<?> counter = ServiceOptions.loader(List.of(jar)).loadClass("app.Counter");
        Mount mount = (Mount) requireNonNull(counter.getMethod("mount").invoke(null));
        return new LoopbackGroup(config).start(IdempotencyService.mount(config.services()), mount);
    }

    /** The service needs a class of a nested library. */
    private Path bootJar() throws IOException {
        Path source = Files.writeString(folder.resolve("Counter.java"), """
                package app;
                import org.kingcobra.bft.*;
                import org.kingcobra.bft.service.*;
                class Step { static long size() { return 7; } }
                public class Counter {
                    public record Add() implements Command<Long> {}
                    public Counter(Definition service) {
                        ServiceCell<Long> count = service.cell("count", Long.class, 0L);
                        service.command(Add.class, (add, call) -> count.update(old -> old + Step.size()));
                    }
                    public static Mount mount() { return Services.mount(Counter::new); }
                }
                """);
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString()));
        return Files.write(
                folder.resolve("app.jar"),
                zip(Map.of(
                        "BOOT-INF/classes/", new byte[0],
                        "BOOT-INF/classes/app/Counter.class", compiled("Counter"),
                        "BOOT-INF/classes/app/Counter$Add.class", compiled("Counter$Add"),
                        "BOOT-INF/lib/step.jar", zip(Map.of("app/Step.class", compiled("Step"))))));
    }

    private byte[] compiled(String name) throws IOException {
        return Files.readAllBytes(folder.resolve(name + ".class"));
    }

    private static byte[] zip(Map<String, byte[]> files) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                zip.putNextEntry(new ZipEntry(file.getKey()));
                zip.write(file.getValue());
            }
        }
        return bytes.toByteArray();
    }
}
