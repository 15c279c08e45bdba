package org.kingcobra.sim.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary.Failure;
import org.kingcobra.bft.DeterminismExemption;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.sim.Counting;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.testing.Programs;

/** Simulation tests as JUnit runs them: anything that differs between processes differs between replicas. */
@Tag("full")
class IsolatingClassLoaderTest extends ReportFixture {

    /** The messages of the failures; empty if all tests passed. */
    private static String failures(DiscoverySelector selector, int tests) {
        LauncherDiscoveryRequest request =
                LauncherDiscoveryRequestBuilder.request().selectors(selector).build();
        SummaryGeneratingListener listener = new SummaryGeneratingListener();
        LauncherFactory.create().execute(request, listener);
        assertEquals(tests, listener.getSummary().getTestsFoundCount());
        List<Failure> failures = listener.getSummary().getFailures();
        return String.join(
                "\n",
                failures.stream()
                        .map(failure -> failure.getException().toString())
                        .toList());
    }

    private static String failures(Class<?> test, String method) {
        return failures(selectMethod(test, method, Sim.class.getName()), 1);
    }

    @Test
    void aServiceThatFollowsTheHashCodesOfAnEnumIsFoundWithin30Schedules() {
        String message = failures(Broken.class, "seasons");
        assertTrue(message.contains("is the first to differ"), message);
    }

    @Test
    void aServiceThatFollowsTheHashCodesOfMessagesIsFoundWithin30Schedules() {
        String message = failures(Broken.class, "messages");
        assertTrue(message.contains("is the first to differ"), message);
    }

    @Test
    void theBytesAreShownWhereTwoStatesDifferAndNoAnswerDoes() {
        String message = failures(Broken.class, "silentSeasons");
        assertTrue(message.contains("is the first that differs, in '"), message);
    }

    /** As it comes from another module of a build. Its library finds a provider of its own, in each replica. */
    @Test
    @Tag("nightly")
    void aServiceInAnArchiveThatFollowsTheHashCodesOfAnEnumIsFoundWithin30Schedules() throws Exception {
        Path archive = archived("com.example.Votes", VOTES);
        Path tests = compiled("VotesTest", VOTES_TEST, archive);
        URL[] places = {archive.toUri().toURL(), tests.toUri().toURL()};
        try (URLClassLoader classes = new URLClassLoader(places, getClass().getClassLoader())) {
            Thread.currentThread().setContextClassLoader(classes); // as a build does
            Class<?> test = classes.loadClass("com.example.VotesTest");
            String message = failures(test, "hashed");
            assertTrue(message.contains("is the first to differ"), message);
            assertFalse(message.contains("Exception"), message);
            assertEquals("", failures(test, "sorted"));
        } finally {
            Thread.currentThread().setContextClassLoader(getClass().getClassLoader());
        }
    }

    /** The library is shared, and asks the thread's class loader. The service's own jar has another package than its test. */
    @Test
    void aTypedServiceAndItsLibraryFindTheirProviders() throws Exception {
        String provider = """
                public interface Rule { long weight(); }
                public static final class One implements Rule { public long weight() { return 1; } }
                """;
        Path library = archived("org.library.Rules", """
                package org.library;
                public class Rules {
                    %s
                    public static long weight() {
                        ClassLoader loader = Thread.currentThread().getContextClassLoader();
                        return java.util.ServiceLoader.load(Rule.class, loader).iterator().next().weight();
                    }
                }
                """.formatted(provider));
        Path service = archived("net.shop.Shop", """
                package net.shop;
                @org.kingcobra.bft.DeterminismExemption("the simulator must find this")
                public class Shop {
                    %s
                    public record Buy() implements org.kingcobra.bft.Command<Long> {}
                    static final class Memo { static long first; }
                    static long first(long id) { return Memo.first = Memo.first == 0 ? id : Memo.first; }
                    public Shop(org.kingcobra.bft.service.Definition service, boolean caches) {
                        service.command(Buy.class, (buy, call) -> org.library.Rules.weight()
                                + java.util.ServiceLoader.load(Rule.class).iterator().next().weight()
                                + (caches ? first(call.nextId()) : call.nextId()));
                    }
                }
                """.formatted(provider), library);
        Path tests = compiled("ShopTest", """
                package com.example;
                import org.kingcobra.sim.junit.*;
                class ShopTest {
                    @SimTest(sequences = 1, schedules = 1) void sound(Sim sim) { sim.service(s -> new net.shop.Shop(s, false)); }
                    @SimTest(sequences = 1, schedules = 0) void caching(Sim sim) { sim.service(s -> new net.shop.Shop(s, true)); }
                }
                """, service);
        URL[] places = {
            library.toUri().toURL(), service.toUri().toURL(), tests.toUri().toURL()
        };
        try (URLClassLoader classes = new URLClassLoader(places, getClass().getClassLoader())) {
            Thread.currentThread().setContextClassLoader(classes);
            Class<?> test = classes.loadClass("com.example.ShopTest");
            assertEquals("", failures(test, "sound"));
            assertTrue(failures(test, "caching").contains("harness.restartReplica();"));
        } finally {
            Thread.currentThread().setContextClassLoader(getClass().getClassLoader());
        }
    }

    /** A jar with one class, whose nested class One provides its nested interface Rule. */
    private Path archived(String className, String source, Path... libraries) throws IOException {
        Path classes = compiled(className.substring(className.lastIndexOf('.') + 1), source, libraries);
        Path services = Files.createDirectories(classes.resolve("META-INF/services"));
        Files.writeString(services.resolve(className + "$Rule"), className + "$One");
        Path archive = folder.resolve(className + ".jar");
        ToolProvider jar = ToolProvider.findFirst("jar").orElseThrow();
        assertEquals(0, jar.run(System.out, System.err, "-cf", archive.toString(), "-C", classes.toString(), "."));
        return archive;
    }

    private static final String VOTES = """
            package com.example;

            import java.util.*;
            import org.kingcobra.bft.*;

            @DeterminismExemption("the simulator must find this")
            public final class Votes extends org.kingcobra.sim.Counting {
                public interface Rule { int weight(); }
                public static final class One implements Rule { public int weight() { return 1; } }
                private enum Color { RED, GREEN, BLUE, YELLOW }

                private final Map<Color, Integer> votes;

                public Votes(boolean sorted) { votes = sorted ? new TreeMap<>() : new HashMap<>(); }

                @Override public Reply apply(Ordered command) {
                    super.apply(command);
                    count(count);
                    return Reply.done(votes.toString());
                }

                private void count(long number) {
                    int weight = ServiceLoader.load(Rule.class).iterator().next().weight();
                    votes.merge(Color.values()[(int) (number % 4)], weight, Integer::sum);
                }

                @Override public void restore(com.google.protobuf.ByteString snapshot) {
                    super.restore(snapshot);
                    votes.clear();
                    for (long number = 1; number <= count; number++) { count(number); }
                }
            }
            """;

    private static final String VOTES_TEST = """
            package com.example;

            import com.google.protobuf.ByteString;
            import org.kingcobra.sim.junit.*;

            class VotesTest {
                @SimTest(schedules = 30) void hashed(Sim sim) {
                    sim.stateMachine(() -> new Votes(false), (client, number, random) -> ByteString.EMPTY);
                }

                @SimTest(schedules = 10) void sorted(Sim sim) {
                    sim.stateMachine(() -> new Votes(true), (client, number, random) -> ByteString.EMPTY);
                }
            }
            """;

    /** The folder with the classes of a source. */
    private Path compiled(String name, String source, Path... libraries) throws IOException {
        Path file = Files.writeString(folder.resolve(name + ".java"), source);
        Path classes = Files.createDirectory(folder.resolve(name));
        String classPath = System.getProperty("java.class.path")
                + Stream.of(libraries)
                        .map(library -> File.pathSeparator + library)
                        .collect(Collectors.joining());
        Programs.javac(file, classes, "-cp", classPath);
        return classes;
    }

    @Test
    @Tag("nightly")
    void servicesWithStaticStateAndThoseOfFactoriesPass() {
        assertEquals("", failures(selectClass(Sound.class), 3));
    }

    @Test
    void aTestThatCannotBeMadeAgainRunsWithSharedClasses() {
        assertEquals("", failures(NeedsItsSetUp.class, "counts"));
    }

    private static ByteString word(int client, int number, RandomStream random) {
        return ByteString.copyFromUtf8("word " + client + "." + number);
    }

    private enum Season {
        SPRING,
        SUMMER,
        AUTUMN,
        WINTER;

        static Season of(long visit) {
            return List.of(values()).get((int) (visit % 4));
        }
    }

    /** Services that no other process would agree with. */
    static class Broken {
        @SimTest(schedules = 30)
        void seasons(Sim sim) {
            sim.stateMachine(Seasons::new, IsolatingClassLoaderTest::word);
        }

        @SimTest(schedules = 30)
        void silentSeasons(Sim sim) {
            sim.stateMachine(SilentSeasons::new, IsolatingClassLoaderTest::word);
        }

        @SimTest(schedules = 30)
        void messages(Sim sim) {
            sim.stateMachine(Messages::new, IsolatingClassLoaderTest::word);
        }
    }

    @DeterminismExemption("the simulator must find this")
    private static class Seasons extends Counting {
        final Map<Season, Long> visits = new HashMap<>();

        @Override
        public Reply apply(Ordered command) {
            super.apply(command);
            visits.merge(Season.of(count), 1L, Long::sum);
            return Reply.done(visits.toString());
        }

        @Override
        public void restore(ByteString snapshot) {
            super.restore(snapshot);
            visits.clear();
            for (long visit = 1; visit <= count; visit++) {
                visits.merge(Season.of(visit), 1L, Long::sum);
            }
        }
    }

    @DeterminismExemption("the simulator must find this")
    private static final class SilentSeasons extends Seasons {
        @Override
        public Reply apply(Ordered command) {
            super.apply(command);
            return Reply.DONE;
        }

        @Override
        public ByteString snapshot() {
            return super.snapshot().concat(ByteString.copyFromUtf8(" " + visits));
        }

        @Override
        public void restore(ByteString snapshot) {
            String text = snapshot.toStringUtf8();
            super.restore(ByteString.copyFromUtf8(text.substring(0, text.indexOf(' '))));
        }
    }

    @DeterminismExemption("the simulator must find this")
    private static final class Messages extends Counting {
        private static final Descriptor NOTE = note();
        private final Set<DynamicMessage> notes = new HashSet<>();

        private static Descriptor note() {
            FieldDescriptorProto number = FieldDescriptorProto.newBuilder()
                    .setName("number")
                    .setNumber(1)
                    .setType(FieldDescriptorProto.Type.TYPE_INT64)
                    .build();
            FileDescriptorProto file = FileDescriptorProto.newBuilder()
                    .setName("note.proto")
                    .addMessageType(DescriptorProto.newBuilder().setName("Note").addField(number))
                    .build();
            try {
                return FileDescriptor.buildFrom(file, new FileDescriptor[0]).findMessageTypeByName("Note");
            } catch (DescriptorValidationException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public Reply apply(Ordered command) {
            super.apply(command);
            add(count);
            return Reply.done(String.join(
                    " ", notes.stream().map(DynamicMessage::toString).toList()));
        }

        private void add(long number) {
            notes.add(DynamicMessage.newBuilder(NOTE)
                    .setField(NOTE.findFieldByNumber(1), number)
                    .build());
        }

        @Override
        public void restore(ByteString snapshot) {
            super.restore(snapshot);
            notes.clear();
            for (long number = 1; number <= count; number++) {
                add(number);
            }
        }
    }

    /** Services that use what class loaders change, and are right. */
    static class Sound {
        private final Supplier<Counting> factory = Counting::new;

        @SimTest(schedules = 10)
        void staticState(Sim sim) {
            sim.stateMachine(Remembering::new, IsolatingClassLoaderTest::word);
        }

        @SimTest(schedules = 10)
        void factoryOfTheTest(Sim sim) {
            sim.stateMachine(factory, IsolatingClassLoaderTest::word);
        }

        @SimTest(schedules = 10)
        void factoryThatCaptures(Sim sim) {
            TreeSet<String> names = new TreeSet<>(List.of("one", "two"));
            sim.stateMachine(() -> new Naming(names), IsolatingClassLoaderTest::word);
        }
    }

    private static final class Remembering extends Counting {
        private static final Map<String, String> ANSWERS = new HashMap<>();

        @Override
        public Reply apply(Ordered command) {
            String answer = super.apply(command).text();
            return Reply.done(ANSWERS.computeIfAbsent(answer, any -> "the " + answer));
        }
    }

    private static final class Naming extends Counting {
        private final Set<String> names;

        Naming(Set<String> names) {
            this.names = names;
        }

        @Override
        public Reply apply(Ordered command) {
            return Reply.done(super.apply(command).text() + names);
        }
    }

    /** Only JUnit can call its set-up. */
    static class NeedsItsSetUp {
        private final TreeSet<String> names = new TreeSet<>();

        @BeforeEach
        void fill(TestInfo test) {
            names.add(test.getDisplayName());
        }

        @SimTest(schedules = 3)
        void counts(Sim sim) {
            String first = names.first();
            sim.stateMachine(() -> new Naming(Set.of(first)), IsolatingClassLoaderTest::word);
        }
    }
}
