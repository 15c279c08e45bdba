package org.kingcobra.bft.internal.execution.determinism;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import com.google.common.io.Resources;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import java.util.spi.ToolProvider;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.internal.determinism.DeterminismCheck;
import org.kingcobra.bft.internal.execution.untyped.CheckedFactory;
import org.kingcobra.bft.model.Address;

/** Compiles one service for each line of idioms.txt, and packs them into one jar with their libraries. */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DeterminismRulesTest {
    private static final String SERVICE = """
            package com.example; import static java.util.stream.Collectors.*; import com.google.common.collect.*;
            import java.time.*; import java.util.*; import java.util.function.*; import java.util.stream.*;
            import org.kingcobra.bft.*; import org.kingcobra.bft.service.*;
            public class PROBE {
                public record Ask(String text, List<DayOfWeek> days) implements Command<String> {}
                static final Set<String> NAMES = Set.of("a", "b");
                static final Map<String, Integer> PRICES = Map.of("a", 1, "b", 1);
                Set<String> held;
                PROBE(Definition service, Set<String> given, List<Set<String>> sets) {
                    held = sets.get(0);
                    service.command(Ask.class, (ask, call) -> "" + (ANSWER));
                }
                MEMBERS static int run(java.util.concurrent.Callable<?> any) { return 0; }
                public static Mount mount() {
                    var given = Set.of("a", "b");
                    var all = List.of(given);
                    return Services.mount("probe", service -> new PROBE(service, given, all));
                }
            }
            """;

    /** The classes under kotlin have the names of its runtime, which the check does not read. */
    private static final String LIBRARIES = """
            kotlin.time | Clock | interface System { static int now() { return 0; } }
            kotlin.uuid | Uuid | interface Companion { static int random() { return 0; } }
            kotlin.io | FilesKt | static String readText(java.io.File file) { return ""; }
            kotlin.io | TextStreamsKt | static byte[] readBytes(java.net.URL url) { return null; }
            kotlin.reflect.full | KClasses | static int createInstance() { return 0; }
            kotlin.collections | CollectionsKt | static List<?> shuffled(Iterable<?> all) { return null; } \
                static List<?> sorted(Iterable<?> all) { return null; } \
                static HashSet<?> toHashSet(Iterable<?> all) { return null; }
            com.library | Seats | class Bits { long all; public void add(int n) { all += 1L << n; } \
                public long count() { return all; } long asked; public long cached() { return asked++ * 0; } }
            com.library | Pools | class Pool { public Pool(Properties settings) {} } \
                static Pool open(String url, Properties settings) { return null; } \
                static String print(Properties settings) { return ""; }
            com.library | Text | static Set<String> words() { return Set.of("a", "b"); } \
                static Object first(Set<?> all) { return all.iterator().next(); } \
                static String upper(String text) { assert text != null; return text.toUpperCase() + words(); } \
                static Object load(Class<?> type) { return ServiceLoader.load(type).findFirst().isPresent(); } \
                static Object read(java.net.URL url) { try { return url.openStream(); } catch (Exception e) { return 0; } } \
                static long stamp() { return System.nanoTime() + System.currentTimeMillis(); }
            """;

    private final List<List<String>> idioms = new ArrayList<>();
    private URLClassLoader loader = new URLClassLoader(new URL[0]);

    @BeforeAll
    void compile(@TempDir Path folder) throws IOException {
        idioms.addAll(rows(Resources.toString(Resources.getResource("determinism/idioms.txt"), UTF_8)));
        List<String> options = new ArrayList<>(
                List.of("-proc:none", "-cp", System.getProperty("java.class.path"), "-d", folder.toString()));
        for (int i = 0; i < idioms.size(); i++) {
            List<String> row = idioms.get(i);
            options.add(writeService(folder, "Idiom" + i, row.get(1), row.size() > 2 ? row.get(2) : ""));
        }
        options.add(writeService(
                folder, "Stamps", "com.library.Text.stamp() + f()", "long f() { return com.library.Text.stamp(); }"));
        options.add(writeService(folder, "Capitals", "com.library.Text.upper(ask.text())", ""));
        options.add(writeDatabase(folder, "Pooled", "Pools.open(null, all) == new Pools.Pool(all)"));
        options.add(writeDatabase(folder, "Printed", "Pools.print(all)"));
        for (List<String> row : rows(LIBRARIES)) {
            String source = "package %s; import java.util.*; public interface %s { %s }"
                    .formatted(row.get(0), row.get(1), row.get(2));
            options.add(Files.writeString(folder.resolve(row.get(1) + ".java"), source)
                    .toString());
        }
        run("javac", options.toArray(String[]::new));
        Path jar = folder.resolve("all.jar");
        run("jar", "cf0", jar.toString(), "-C", folder.toString(), "com", "-C", folder.toString(), "kotlin");
        loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, getClass().getClassLoader());
    }

    @AfterAll
    void close() throws IOException {
        loader.close();
    }

    @TestFactory
    Stream<DynamicTest> eachIdiomGetsItsVerdict() {
        return IntStream.range(0, idioms.size())
                .mapToObj(i -> DynamicTest.dynamicTest(idioms.get(i).toString(), () -> {
                    String verdict = verdict("Idiom" + i);
                    String expected = idioms.get(i).get(0);
                    assertTrue(verdict.contains(expected), idioms.get(i) + ": " + verdict);
                }));
    }

    @Test
    void eachLineOfTheUserHasOneFindingThatBeginsWithIt() throws ReflectiveOperationException {
        assertEquals(List.of("Stamps.java:11", "Stamps.java:13"), linesNamedIn(verdict("Stamps")));
    }

    @Test
    void theLocaleInsideALibraryGivesOneWarning() throws ReflectiveOperationException {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        StreamHandler handler = new StreamHandler(log, new SimpleFormatter());
        Logger logger = Logger.getLogger(DeterminismCheck.class.getName());
        logger.addHandler(handler);
        try {
            assertEquals("passes", verdict("Capitals"));
        } finally {
            logger.removeHandler(handler);
            handler.close();
        }
        assertEquals(List.of("Capitals.java:11"), linesNamedIn(log.toString(UTF_8)));
    }

    @Test
    void replicasCompareOnlyTheDefaultsThatALibraryReads() throws ReflectiveOperationException {
        Mount checked = CheckedMounts.beforeStart(List.of(mount("Capitals")), /* isAlone= */ true)
                .getFirst();
        assertEquals(
                Set.of("the default locale, which a library reads"),
                Sets.filter(
                        CheckedFactory.of(checked).orElseThrow().arguments().keySet(),
                        name -> name.contains("default")));
    }

    @Test
    void aDatabaseMayConfigureItsLibrariesWithProperties() throws ReflectiveOperationException {
        Class<?> pooled = loader.loadClass("com.example.Pooled");
        Class<?> printed = loader.loadClass("com.example.Printed");
        Object factory = new Object();
        String report = String.valueOf(
                assertThrows(IllegalArgumentException.class, () -> DeterminismCheck.ofDatabase("a", printed, factory))
                        .getMessage());

        assertTrue(report.contains("the order"), report);
        assertEquals(
                Set.of(pooled.getName()),
                Sets.filter(
                        DeterminismCheck.ofDatabase("a", pooled, factory)
                                .hashes()
                                .keySet(),
                        name -> name.startsWith("com.example.")));
    }

    @Test
    void anEmbeddedGroupRunsTheCheck() throws ReflectiveOperationException {
        Mount mount = mount("Stamps");
        assertEquals(
                verdict("Stamps"),
                assertThrows(
                                IllegalArgumentException.class,
                                () -> Replicas.embedded(1, mount).close())
                        .getMessage());
    }

    @Test
    void aRestartWithAnotherReleaseRunsTheCheck() throws ReflectiveOperationException {
        Mount mount = mount("Stamps");
        try (ReplicaGroup group = Replicas.embedded(1, mount("Capitals"))) {
            group.crash(0);
            assertEquals(
                    verdict("Stamps"),
                    assertThrows(IllegalArgumentException.class, () -> group.restart(0, mount))
                            .getMessage());
        }
    }

    @Test
    void aJoiningReplicaRunsTheCheck(@TempDir Path folder) throws ReflectiveOperationException {
        Mount mount = mount("Stamps");
        GroupConfig config = GroupConfig.create(folder, List.of(Address.parse("localhost:1")));
        assertEquals(
                verdict("Stamps"),
                assertThrows(
                                IllegalArgumentException.class,
                                () -> Replicas.join(config, 0, mount).close())
                        .getMessage());
    }

    private static List<String> linesNamedIn(String report) {
        return report.lines()
                .filter(line -> line.matches(" {2}\\S.*"))
                .map(line -> line.replaceFirst(": .*", "").strip())
                .toList();
    }

    private String verdict(String name) throws ReflectiveOperationException {
        Mount mount = mount(name);
        try {
            CheckedMounts.run(mount);
            return "passes";
        } catch (IllegalArgumentException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private Mount mount(String name) throws ReflectiveOperationException {
        return (Mount)
                loader.loadClass("com.example." + name).getMethod("mount").invoke(null);
    }

    private static List<List<String>> rows(String table) {
        return table.lines()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(Splitter.on(" | ")::splitToList)
                .toList();
    }

    private static String writeService(Path folder, String name, String answer, String members) throws IOException {
        String source = SERVICE.replace("PROBE", name).replace("ANSWER", answer).replace("MEMBERS", members);
        return Files.writeString(folder.resolve(name + ".java"), source).toString();
    }

    private static String writeDatabase(Path folder, String name, String use) throws IOException {
        String source = "package com.example; import com.library.Pools; public class " + name
                + " { java.util.Properties all = new java.util.Properties(); Object opened = " + use + "; }";
        return Files.writeString(folder.resolve(name + ".java"), source).toString();
    }

    private static void run(String tool, String... arguments) {
        assertEquals(0, ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, arguments));
    }
}
