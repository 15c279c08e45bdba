package org.kingcobra.sim.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import java.util.stream.IntStream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.execution.determinism.CheckedMounts;
import org.kingcobra.bft.internal.execution.untyped.CheckedFactory;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.sim.Simulation;
import org.kingcobra.sim.service.Draw;
import org.kingcobra.sim.service.ServiceSim;
import org.kingcobra.sim.workload.Workload;

/** Each case compiles a service from the expression that its handler answers with, and from further members. */
@Tag("full")
class DeterminismCheckTest {
    private static final String SOURCE = """
            import java.time.*; import java.util.*; import java.util.function.*; import java.util.stream.*;
            import org.kingcobra.bft.*; import org.kingcobra.bft.service.*;
            public class Probe {
                public record Note(String text, byte n) implements Command<String> {}
                Probe(Definition service) { service.command(Note.class, (note, call) -> "" + (ANSWER)); }
                MEMBERS
                public static Function<Definition, Probe> factory() { FACTORY }
            }
            """;

    @TempDir
    private Path folder;

    /** The rows about bitmaps, digests, sketches, iCal4j and Vavr have stand-ins with the same flaw. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            the clock | LocalDate.now() |
            ZipOutputStream | f(null) | int f(java.util.zip.ZipOutputStream out) { try { out.putNextEntry(new java.util.zip.ZipEntry("a")); } catch (Exception e) {} return 0; }
            initialization vector | f(null) | int f(java.security.Key key) { try { javax.crypto.Cipher.getInstance("AES/GCM/NoPadding").init(1, key); } catch (Exception e) {} return 0; }
            initialization vector | f(null) | int f(java.security.PrivateKey key) { try { java.security.Signature.getInstance("ML-DSA").initSign(key); } catch (Exception e) {} return 0; }
            a plain field | ++count | int count;
            the order of | new HashSet<>(List.of(Month.values())) |
            Math.tanh | Math.tanh(note.n()) |
            Character.isLetter | Character.isLetter(note.n()) |
            the defaults | String.format("%.2f", 19.9) |
            getAvailableCurrencies | Currency.getInstance(note.text()) |
            RoaringBitmap | new PriorityQueue<>(List.of(3, 1, (int) note.n())) |
            of a record or list | List.of(Month.MAY).hashCode() |
            ObjectOutputStream | f(null) | int f(java.io.ObjectOutput out) { try { out.writeObject(1); } catch (Exception e) {} return 0; }
            reword these sentences | Reply.malformed(note.text()).explanation() |
            reword these sentences | org.kingcobra.bft.Answer.done(note.text()).toString() |
            reword these sentences | "failed: " + Reply.malformed(note.text()) |
            any other exception | f(note) | Object f(Note n) { try { return Long.valueOf(n.text()); } catch (Exception e) { return e.getMessage(); } }
            SummaryStatistics | LongStream.of(note.n()).summaryStatistics() |
            iCal4j | f() | @DeterminismExemption("a library") Object f() { return java.time.temporal.WeekFields.of(Locale.getDefault()); }
            Vavr | new PriorityQueue<>(List.of(3, 1, (int) note.n())).toArray()[1] |
            a t-digest | merged | boolean merged; public int quantile() { merged = true; return 0; }
            quantile sketches | Sketch.COIN.nextInt() | static class Sketch { static Random COIN = new Random(); }
            a cache | com.google.common.cache.CacheBuilder.newBuilder().softValues().build().size() |
            an unchecked length | new byte[Math.abs(note.n())].length |
            argument that is not declared | limit | int limit; Probe(Definition d, int n) { this(d); limit = n; }
            ServiceLoader | f(note) | Object f(Note n) { try { return n.text().contains("com.") ? Class.forName(n.text()) : 0; } catch (Exception e) { throw new RuntimeException(e); } }
            Throwable | f(note) | int f(Note n) { try { return n.n(); } catch (Throwable e) { return 0; } }
            recursion | f(note.n()) | int f(int n) { return n <= 0 ? 0 : 1 + f(n - 1); }
            """)
    @Tag("nightly")
    void thePageSaysWhatFindsEachMistake(String row, String answer, @Nullable String members) throws Exception {
        String finder;
        String factory = row.startsWith("argument")
                ? "int n = Runtime.getRuntime().availableProcessors(); return d -> new Probe(d, n);"
                : "return Probe::new;";
        try (URLClassLoader loader = compile(answer, members, factory)) {
            Workload workload = ServiceSim.of(factory(loader), Draw::anyRequest).workload();
            finder = IntStream.rangeClosed(1, 3)
                            .allMatch(seed -> Simulation.run(Simulation.generate(seed, 4, workload), workload)
                                    .isClean())
                    ? "nothing"
                    : "the simulator";
            Mount checked = CheckedMounts.beforeStart(List.of(Services.mount(factory(loader))), /* isAlone= */ true)
                    .getFirst();
            if (row.startsWith("argument")
                    && !CheckedFactory.of(checked).orElseThrow().arguments().isEmpty()) {
                finder = "the replicas";
            }
        } catch (IllegalArgumentException e) {
            assertContains("is not deterministic", e.toString());
            finder = "the check";
        }
        List<String> rows = Files.readAllLines(Path.of("../docs/reference/determinism.md")).stream()
                .filter(line -> line.matches(".* \\| (the check|the simulator|the replicas|nothing) \\|"))
                .toList();
        assertEquals(25, rows.size(), "expected a case for each row");
        assertContains(
                "| " + finder + " |",
                rows.stream().filter(line -> line.contains(row)).findFirst().orElseThrow());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            UUID.randomUUID | Stream.generate(UUID::randomUUID).findFirst() |
            Math.random | f() | long f() { return (long) Math.random(); }
            System.nanoTime | Other.START | static class Other { static long START = System.nanoTime(); }
            System.getenv | ALL | static List<String> ALL = new ArrayList<>(); static { ALL.add(System.getenv("A")); }
            System.getenv | B.f() | static class A { static { System.getenv("A"); } } static class B extends A { static int f() { return 0; } }
            toLowerCase | A.class | record A(List<B> all) {} record B(String s) { B { s = s.toLowerCase(); } }
            getBytes | A.class | sealed interface A {} record B(String s) implements A { B { s.getBytes(); } }
            new Date | a.f() | interface A { Object f(); } A a = new A() { public Object f() { return new Date(); } };
            Year.now | E.A.f() | enum E { A { Object f() { return Year.now(); } }; abstract Object f(); }
            systemDefault | new A() | class A { public String toString() { return "" + ZoneId.systemDefault(); } }
            Thread.start | f() | class A extends Thread {} int f() { new A().start(); return 0; }
            parallelStream | List.of(1).parallelStream().findAny() |
            Files.exists | java.nio.file.Files.exists(java.nio.file.Path.of("a")) |
            Locale.GERMANY selects locale data | String.format(L, "%,d", 1500) | static final Locale L = Locale.GERMANY;
            selects locale data | String.format(Locale.forLanguageTag("de"), "%,d", 1500) |
            selects locale data | String.format(new Locale.Builder().setLanguage("de").build(), "%,d", 1500) |
            assert runs | f(1) | int f(int n) { assert n > 0; return n; }
            Enum.hashCode | E.A.hashCode() | enum E { A }
            use StrictMath | (long) Math.tanh(1) |
            ZoneId.of | ZoneId.of("Europe/Paris") |
            the order | f(ALL) | static Set<Integer> ALL = Set.of(1, 2); int f(Set<Integer> s) { return s.iterator().next(); }
            the order | List.copyOf(f().keySet()) | Map<?, ?> f() { return Stream.of(1).collect(Collectors.groupingBy(n -> n)); }
            the order | Set.of("a", "b").stream().map(String::trim).collect(Collectors.joining()) |
            nanoTime | f() | long f() { long t = System.nanoTime(); System.out.println(t); return t; }
            nanoTime | f() | @DeterminismExemption(" ") long f() { return System.nanoTime(); }
            """)
    void whatAServiceReachesIsRefused(String named, String answer, @Nullable String members) throws Exception {
        assertContains(named, refusal(answer, members, "return Probe::new;"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            call.now().atZone(ZoneId.of("UTC")).format(java.time.format.DateTimeFormatter.ofPattern("yyyy-MM-dd")) |
            String.format(Locale.ROOT, "%d", 1) + "A".toLowerCase(Locale.US).toUpperCase(Locale.ENGLISH) + "%s".formatted(note) + new Random(note.n()).nextInt() |
            LocalDate.now(Clock.fixed(call.now(), ZoneOffset.UTC)) |
            A | static Object A = 1, B = Instant.now(); public static void main(String[] a) { Set.of(B, new Date()); }
            A.f() | static class A { static long START = System.nanoTime(); static int f() { return 0; } }
            A.class | record A(UUID id) { A() { this(UUID.randomUUID()); } }
            Set.of(1, 2).contains(1) + "" + new TreeSet<>(Set.of(1, 2)) + Set.of(1, 2).stream().sorted().toList() |
            f() | Object f() { var all = new ArrayList<>(Set.of(1, 2)); all.sort(null); return all; }
            f() | int f() { long t = System.nanoTime(); System.out.printf("%f %s", (System.nanoTime() - t) / 1e6, new Date()); return 0; }
            f() | int f() { org.slf4j.LoggerFactory.getLogger("a").info("at " + Instant.now(), Thread.currentThread().getName()); return 0; }
            f() | int f() { java.util.logging.Logger.getGlobal().info(() -> "at " + Instant.now()); return 0; }
            f() | int f() { throw new IllegalStateException("%d".formatted(1)); }
            f() | long f() { try (var all = Stream.of(1)) { return all.count(); } }
            f() | @DeterminismExemption("a reason") long f() { return g(); } long g() { return System.nanoTime(); }
            """)
    void harmlessCodePasses(String answer, @Nullable String members) throws Exception {
        assertEquals("", refusal(answer, members, "return Probe::new;"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            return d -> new Probe(d, Instant::now);
            Supplier<?> s = Instant::now; return d -> new Probe(d, s);
            var s = new Supplier<Object>() { public Object get() { return Instant.now(); } }; return d -> new Probe(d, s);
            return d -> { d.on(Note.class, (note, call) -> Instant.now()); return new Probe(d); };
            """)
    @Tag("nightly")
    void whatTheFactoryAddsIsChecked(String factory) throws Exception {
        assertContains(
                "Instant.now",
                refusal(
                        "given.get()",
                        "Supplier<?> given; Probe(Definition d, Supplier<?> s) { this(d); given = s; }",
                        factory));
    }

    @Test
    void aRefusalNamesTheReplacementAndEachLineAlsoForAFutureJava() throws Exception {
        try (URLClassLoader loader = compile("f()", "Object f() { return Instant.now(); }", "return Probe::new;")) {
            Function<Definition, ?> factory = factory(loader);
            byte[] bytes = Files.readAllBytes(folder.resolve("Probe.class"));
            bytes[7] = 99; // the major version
            Files.write(folder.resolve("Probe.class"), bytes);
            assertContains("use call.now() or Ordered.agreedTime()\n      at Probe.f(Probe.java:6)", refusal(factory));
            assertContains("at Probe.<init>(Probe.java:5)", refusal(factory));
        }
    }

    @Test
    void aWarningNamesTheClassesThatCannotBeRead() throws Exception {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        StreamHandler handler = new StreamHandler(log, new SimpleFormatter());
        Logger.getLogger("").addHandler(handler);
        try (URLClassLoader loader =
                compile("new A().toString() + new B()", "class A {} class B {}", "return Probe::new;")) {
            Files.delete(folder.resolve("Probe$A.class"));
            Files.writeString(folder.resolve("Probe$B.class"), "no class file at all");
            assertEquals("", refusal(factory(loader)));
        } finally {
            Logger.getLogger("").removeHandler(handler);
            handler.close();
        }
        assertContains("Probe$A has no class file", log.toString(UTF_8));
        assertContains("Probe$B cannot be read", log.toString(UTF_8));
    }

    private static void assertContains(String expected, String text) {
        assertTrue(text.contains(expected), () -> "expected " + expected + " in " + text);
    }

    private String refusal(String answer, @Nullable String members, String factory) throws Exception {
        try (URLClassLoader loader = compile(answer, members, factory)) {
            return refusal(factory(loader));
        }
    }

    private static String refusal(Function<Definition, ?> factory) {
        try {
            Services.checkDeterminism(List.of(Services.mount(factory)));
            return "";
        } catch (IllegalArgumentException e) {
            return e.toString();
        }
    }

    @SuppressWarnings("unchecked") // The source says so.
    private static Function<Definition, ?> factory(ClassLoader loader) throws ReflectiveOperationException {
        return (Function<Definition, ?>)
                loader.loadClass("Probe").getMethod("factory").invoke(null);
    }

    private URLClassLoader compile(String answer, @Nullable String members, String factory) throws IOException {
        Path file = Files.writeString(
                folder.resolve("Probe.java"),
                SOURCE.replace("ANSWER", answer)
                        .replace("MEMBERS", members == null ? "" : members)
                        .replace("FACTORY", factory));
        String[] options = {"-proc:none", "-cp", System.getProperty("java.class.path"), file.toString()};
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, options));
        return new URLClassLoader(new URL[] {folder.toUri().toURL()}, getClass().getClassLoader());
    }
}
