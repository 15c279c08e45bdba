package org.kingcobra.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.execution.determinism.CheckedMounts;
import org.kingcobra.bft.internal.execution.determinism.ReleaseHistory;
import org.kingcobra.codec.SourceCompiler;

/** Which edits of an application count as changed service code. */
@Tag("full")
class ChangedCodeTest {
    private static final String ID = "980e2e7aa4552c07";

    private static final Map<String, String> SOURCES = Map.of(
            "bank.App",
            """
            package bank;
            import org.kingcobra.bft.*;
            import org.kingcobra.bft.service.*;
            public class App implements java.util.function.Supplier<Mount> {
                /* controller */
                public Mount get() {
                    Policy policy = new Flat();
                    return Services.mount(service -> new Fees(service, policy, 11));
                }
            }
            interface Policy { long fee(); }
            class Flat implements Policy { long fee = 12; public long fee() { return fee + 13; } }
            record Pay(@jakarta.validation.constraints.Max(value = 14, message = "high") long amount) implements Command<Long> {
                Pay { if (amount < 15) throw new IllegalArgumentException(); }
            }
            class Fees {
                /* unused */
                static final java.util.List<Integer> STEPS = java.util.List.of(16);
                Fees(Definition service, Policy policy, int base) {
                    service.command(Pay.class, (pay, call) -> base + policy.fee() + STEPS.get(0) + exempt() + 17
                            + pricing.Rules.CONSTANT + pricing.Rules.tax(pay.amount()) + library.Maths.round());
                }
                @DeterminismExemption("reviewed") static long exempt() { return 18; }
            }
            """,
            "pricing.Rules",
            """
            package pricing;
            public class Rules {
                public static final long CONSTANT = 19;
                public static long tax(long a) { if (a > 20) { a++; } a--; return (long) (a * 0.5); }
            }
            """,
            "library.Maths",
            "package library; public class Maths { public static long round() { return 21; } }");

    /** A service whose handler answers with an expression, and whose class has further members. */
    private static final String SHOP = """
            package shop;
            import java.util.*;
            import org.kingcobra.bft.*;
            import org.kingcobra.bft.service.*;
            public class Shop {
                public record Ask() implements Command<String> {}
                Shop(Definition service) { service.command(Ask.class, (ask, call) -> "" + (ANSWER)); }
                MEMBERS
                public static Mount mount() { return Services.mount(Shop::new); }
            }
            class Plan {
                static final List<Integer> FEES = new ArrayList<>();
                Plan(int fee) { FEES.add(fee); }
            }
            """;

    @TempDir
    Path folder;

    private Mount release(String old, String edited, String debug) throws IOException, ReflectiveOperationException {
        assertTrue(SOURCES.toString().contains(old));
        Path classes = SourceCompiler.compile(
                Files.createTempDirectory(folder, "release"),
                Maps.transformValues(SOURCES, source -> source.replace(old, edited)),
                debug);
        URL[] jars = {jar(classes, "bank", "pricing"), jar(classes, "library", "library")};
        try (URLClassLoader loader = new URLClassLoader(jars, getClass().getClassLoader())) {
            Mount mount = (Mount)
                    ((Supplier<?>) loader.loadClass("bank.App").getConstructor().newInstance()).get();
            CheckedMounts.run(mount);
            return mount;
        }
    }

    private static URL jar(Path classes, String first, String second) throws IOException {
        Path jar = classes.resolve(first + ".jar");
        String[] words = {"cf", jar.toString(), "-C", classes.toString(), first, "-C", classes.toString(), second};
        assertEquals(0, ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err, words));
        return jar.toUri().toURL();
    }

    private Path compileShop(String answer, String members) throws IOException {
        return SourceCompiler.compile(
                Files.createTempDirectory(folder, "release"),
                Map.of("shop.Shop", SHOP.replace("ANSWER", answer).replace("MEMBERS", members)));
    }

    private ReleaseHistory startShop(ReleaseHistory history, URL classes)
            throws IOException, ReflectiveOperationException {
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {classes}, getClass().getClassLoader())) {
            Mount mount =
                    (Mount) loader.loadClass("shop.Shop").getMethod("mount").invoke(null);
            return history.afterStart(0, List.of(mount));
        }
    }

    private void assertRefused(String changed, ReleaseHistory history, URL classes) {
        String message = assertThrows(GroupStartException.class, () -> startShop(history, classes))
                .toString();
        assertTrue(message.contains("changed in " + changed + ", but"), message);
    }

    /** The last row is what Kotlin compiles an {@code object} to. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Plan.FEES | static Plan gold = new Plan(500); | shop.Shop
            A.f() | static class A { static { new Plan(500); } static Object f() { return Plan.FEES; } } | shop.Shop$A
            Optional.of(1).map(A::f) | static class A { static { new Plan(500); } static Object f(int n) { return Plan.FEES; } } | shop.Shop$A
            B.f() | static class A { static { new Plan(500); } } static class B extends A { static Object f() { return Plan.FEES; } } | shop.Shop$A
            B.all | static class A { static { new Plan(500); } } static class B extends A { static Object all = Plan.FEES; } | shop.Shop$A
            (A.n = 1) + "" + Plan.FEES | static class A { static int n; static Plan gold = new Plan(500); } | shop.Shop$A
            new A() {}.f() | interface A { Plan GOLD = new Plan(500); default Object f() { return Plan.FEES; } } | shop.Shop$A
            Plan.FEES | static Object a = A.f(); static class A { static Plan gold = new Plan(500); static int f() { return 0; } } | shop.Shop$A
            A.INSTANCE.f() | static class A { static A INSTANCE = new A(); static Plan gold = new Plan(500); Object f() { return Plan.FEES; } } | shop.Shop$A
            """)
    @Tag("nightly")
    void anEditOfAStaticInitializerIsRefused(String answer, String members, String changed) throws Exception {
        ReleaseHistory history = startShop(
                ReleaseHistory.EMPTY, compileShop(answer, members).toUri().toURL());
        assertRefused(
                changed,
                history,
                compileShop(answer, members.replace("500", "600")).toUri().toURL());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            fees.csv | Shop.class.getResourceAsStream("/fees.csv") | ''
            fees.csv | f() | Object f() { try { return Shop.class.getResource("/fees.csv").openStream(); } catch (java.io.IOException e) { return 0; } }
            shop/fees | getClass().getResourceAsStream("fees") | ''
            shop/data/my fees.csv | Plan.class.getResource("data/my fees.csv") | ''
            fees.csv | Shop.class.getClassLoader().getResourceAsStream("fees.csv") | ''
            fees.csv | FEES | static Object FEES = f("/fees.csv"); static Object f(String name) { return Shop.class.getResourceAsStream(name); }
            fees.csv | List.of("/fees.csv").stream().map(this::f).toList() | @DeterminismExemption("constants") Object f(String name) { return Shop.class.getResource(name); }
            shop/fees.properties | ResourceBundle.getBundle("shop.fees", Locale.ROOT).getString("gold") | ''
            shop/fees.properties | PropertyResourceBundle.getBundle("shop.fees", Locale.ROOT).getString("gold") | ''
            fees.csv | List.of("classpath:fees.csv") | ''
            """)
    void anEditOfANamedResourceIsRefused(String resource, String answer, String members) throws Exception {
        Path classes = compileShop(answer, members);
        URL unpacked = classes.toUri().toURL();
        Path file = classes.resolve(resource);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "gold=500");
        ReleaseHistory history = startShop(ReleaseHistory.EMPTY, unpacked);
        assertEquals(history, startShop(history, jar(classes, "shop", resource)));
        Files.writeString(file, "gold=600");
        assertRefused("/" + resource, history, unpacked);
        Files.delete(file);
        assertRefused("/" + resource, history, unpacked);
    }

    @Test
    @Tag("nightly")
    void aProviderWhoseEditWouldGoUnnoticedIsRefused() throws Exception {
        URL classes = compileShop(
                        "fee", "long fee = ServiceLoader.load(java.util.function.LongSupplier.class).stream().count();")
                .toUri()
                .toURL();
        String message = assertThrows(IllegalArgumentException.class, () -> startShop(ReleaseHistory.EMPTY, classes))
                .toString();
        assertTrue(message.contains("ServiceLoader.load uses code that neither"), message);
    }

    @Test
    void foldersAndOtherResourcesDoNotCount() throws Exception {
        Path classes = compileShop("List.of(\"shop\", \"/shop\", \"\", \"/\", \"..\", \"5% + a:b\", \"messages\")", "");
        URL unpacked = classes.toUri().toURL();
        ReleaseHistory history = startShop(ReleaseHistory.EMPTY, unpacked);
        Files.writeString(classes.resolve("shop/index.html"), "new");
        Files.writeString(classes.resolve("messages.properties"), "new");
        assertEquals(history, startShop(history, unpacked));
        assertEquals(history, startShop(history, jar(classes, "shop", "messages.properties")));
    }

    @Test
    @Tag("nightly")
    void anEditOfReachedCodeIsRefusedWithItsClass() throws Exception {
        ReleaseHistory history = ReleaseHistory.EMPTY.afterStart(0, List.of(release("", "", "-g")));
        for (List<String> edit : List.of(
                List.of("11", "99", "bank.App"),
                List.of("12", "99", "bank.Flat"),
                List.of("13", "99", "bank.Flat"),
                List.of("14", "99", "bank.Pay"),
                List.of("< 15", "<= 15", "bank.Pay"),
                List.of("16", "99", "bank.Fees"),
                List.of("17", "99", "bank.Fees"),
                List.of("18", "99", "bank.Fees"),
                List.of("19", "99", "bank.Fees"),
                List.of("0.5", "0.6", "pricing.Rules"),
                List.of("} a--;", "a--; }", "pricing.Rules"))) {
            Mount edited = release(edit.get(0), edit.get(1), "-g");
            String message = assertThrows(
                            GroupStartException.class, () -> history.afterStart(0, List.of(edited)), edit::toString)
                    .toString();
            assertTrue(message.contains("changed in " + edit.get(2) + ", but"), message);
            assertNotEquals(ID, CheckedMounts.codeOf(edited).id());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''               | ''                                                                     | -g:none
            policy           | renamed                                                                | -g
            high             | too high                                                               | -g
            21               | 99                                                                     | -g
            /* controller */ | static long t = System.nanoTime(); Runnable web() { return () -> {}; } | -parameters
            /* unused */     | static void main() { Runnable exit = () -> System.exit(1); }           | -g
            """)
    void otherEditsKeepTheIdThatReplicasHaveStored(String old, String edited, String debug) throws Exception {
        assertEquals(
                ID,
                CheckedMounts.codeOf(release(old, edited, debug)).id(),
                "if all rows have a new id, raise ServiceCode.ALGORITHM");
    }
}
