package org.kingcobra.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.lang.StackWalker.Option;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.internal.schema.CodecCompiler;
import org.kingcobra.bft.schema.CompiledRecord;
import org.kingcobra.bft.schema.RecordCodec;

/** The cases of compiled codecs that generated types do not have. */
class CompiledCodecTest {
    /** Tells how its constructor was called. */
    @SuppressWarnings("UnusedMethod") // The codec calls the constructor.
    private record Probe(long number) {
        static final List<Boolean> WAS_COMPILED = new ArrayList<>();

        Probe {
            WAS_COMPILED.add(isCalledByGeneratedClass());
        }
    }

    private static boolean isCalledByGeneratedClass() {
        return StackWalker.getInstance(Set.of(Option.SHOW_HIDDEN_FRAMES, Option.RETAIN_CLASS_REFERENCE))
                .walk(frames ->
                        frames.anyMatch(frame -> frame.getDeclaringClass().getSuperclass() == CompiledRecord.class));
    }

    /** Each class loader has its own module, and the replicas of a process compile after the same batch. */
    @Test
    void recordsOfOneNameInTwoClassLoadersAreCompiledByRacingThreads(@TempDir Path folder)
            throws IOException, ClassNotFoundException {
        String source = """
                package app;
                class App {
                    private record Pair<T>(T one) {}
                    private record Sample(long number, Pair<Long> pair) {
                        Sample {
                            number = StackWalker.getInstance(StackWalker.Option.SHOW_HIDDEN_FRAMES)
                                    .walk(frames -> frames.filter(frame -> frame.getClassName().contains("$Codec")).count());
                        }
                    }
                }""";
        URL[] urls = {
            SourceCompiler.compile(folder, Map.of("app.App", source)).toUri().toURL()
        };
        for (int copy = 0; copy < 2; copy++) {
            try (URLClassLoader loader = new URLClassLoader(urls, CompiledCodecTest.class.getClassLoader())) {
                RecordCodec<?> codec = RecordCodec.of(loader.loadClass("app.App$Sample"));
                assertEquals("1200", recoded(codec));
                IntStream.range(0, 4).parallel().forEach(_ -> {
                    CodecCompiler compiler = new CodecCompiler(1);
                    compiler.run(() -> recoded(codec));
                    assertEquals("08011200", compiler.run(() -> recoded(codec)));
                });
            }
        }
    }

    @Test
    void aRecordWhoseClassLoaderCannotSeeThisLibraryKeepsReflection(@TempDir Path folder)
            throws IOException, ClassNotFoundException {
        String source = "package app; record Sample(long number, String text) {}";
        URL[] urls = {
            SourceCompiler.compile(folder, Map.of("app.Sample", source)).toUri().toURL()
        };
        try (URLClassLoader loader = new URLClassLoader(urls, ClassLoader.getPlatformClassLoader())) {
            RecordCodec<?> codec = RecordCodec.of(loader.loadClass("app.Sample"));
            CodecCompiler compiler = new CodecCompiler(1);
            for (int batch = 0; batch < 2; batch++) {
                assertEquals("", compiler.run(() -> recoded(codec)));
            }
        }
    }

    private static <T> String recoded(RecordCodec<T> codec) {
        return HexFormat.of()
                .formatHex(
                        codec.encode(codec.readBack(ByteString.fromHex("1200"))).toByteArray());
    }

    @Test
    void eachReplicaSwitchesAfterTheBatchInWhichATypeBecameBusy() {
        RecordCodec<Probe> codec = RecordCodec.of(Probe.class);
        Runnable use = () -> codec.readBack(ByteString.EMPTY);
        for (int replica = 0; replica < 2; replica++) {
            Probe.WAS_COMPILED.clear();
            CodecCompiler compiler = new CodecCompiler(2);
            for (int uses : new int[] {1, 2, 1}) {
                compiler.run(() -> {
                    IntStream.range(0, uses).forEach(i -> use.run());
                    return uses;
                });
            }
            use.run();

            assertEquals(List.of(false, false, false, true, false), Probe.WAS_COMPILED);
        }
    }

    @SuppressWarnings("UnusedMethod") // The codec calls the accessor.
    private record Odd(int mode, String text, Optional<Odd> next, Optional<Instant> time) {
        Odd {
            if (mode == 1) {
                sneak(new IOException("from the constructor"));
            }
            mode = mode == 2 ? 0 : mode;
        }

        @Override
        public int mode() {
            if (mode == 3) {
                sneak(new IOException("from the accessor"));
            }
            return mode;
        }
    }

    /** Throws a checked exception as Kotlin code does. */
    @SuppressWarnings("unchecked") // The cast is erased.
    private static <E extends Exception> void sneak(Exception checked) throws E {
        throw (E) checked;
    }

    @Test
    @SuppressWarnings({"NullAway", "NullOptional"}) // The null is the test.
    void bothPathsFailAlikeForCheckedExceptionsNullsAndDepth() {
        BothPaths<Odd> paths = new BothPaths<>(RecordCodec.of(Odd.class));
        for (String hex : List.of("0801", "0802", "0803", "1a020801", "220610ffffffff07", "220410010801", "1201ff")) {
            paths.readAlike(ByteString.fromHex(hex), 1);
        }
        paths.writeAlike(new Odd(3, "", Optional.empty(), Optional.empty()), 1);
        paths.writeAlike(new Odd(0, null, Optional.empty(), Optional.empty()), 1);
        paths.writeAlike(new Odd(0, "\ud800", Optional.empty(), null), 1);
        Odd deep = new Odd(0, "", Optional.empty(), Optional.empty());
        ByteString bytes = ByteString.EMPTY;
        for (int depth = 2; depth <= 34; depth++) {
            deep = new Odd(0, "", Optional.of(deep), Optional.empty());
            bytes = ByteString.copyFrom(new byte[] {0x1a, (byte) bytes.size()}).concat(bytes);
            paths.writeAlike(deep, 1);
            paths.readAlike(bytes, 1);
        }
    }

    private record Item(long number) {}

    private record Items(List<Item> all) {}

    /** Replicas sign the class of a handler's exception, so they would diverge otherwise. */
    @Test
    @SuppressWarnings("unchecked") // The wrong cast is the test.
    void bothPathsFailAlikeForAnElementOfAnotherClass() {
        new BothPaths<>(RecordCodec.of(Items.class)).writeAlike(new Items((List<Item>) (List<?>) List.of("text")), 1);
    }

    @Test
    void recordsOfAnyWidthCompileAndLeaveTheirClassLoaderFree(@TempDir Path folder)
            throws IOException, ClassNotFoundException {
        WeakReference<ClassLoader> loader = usedOnce(folder);
        for (int i = 0; i < 10 && loader.get() != null; i++) {
            System.gc();
        }

        assertNull(loader.get());
    }

    @SuppressWarnings("unchecked") // Each codec gets only the values that it has decoded.
    private static WeakReference<ClassLoader> usedOnce(Path folder) throws IOException, ClassNotFoundException {
        List<Integer> widths = List.of(0, 20, 120, 254);
        String records = widths.stream()
                .map(width -> IntStream.range(0, width)
                        .mapToObj(i -> (width <= 120 ? "long f" : "int f") + i)
                        .collect(Collectors.joining(",", "private record Of" + width + "(", ") {}")))
                .collect(Collectors.joining());
        URL[] urls = {
            SourceCompiler.compile(folder, Map.of("wide.Wide", "package wide; class Wide {" + records + "}"))
                    .toUri()
                    .toURL()
        };
        try (URLClassLoader loader = new URLClassLoader(urls, CompiledCodecTest.class.getClassLoader())) {
            for (int width : widths) {
                RecordCodec<Object> codec = RecordCodec.of((Class<Object>) loader.loadClass("wide.Wide$Of" + width));
                ByteString bytes = ByteString.fromHex(width == 0 ? "" : "0805a00107");
                // Only bytes are compared, because the JDK itself keeps the last record class whose equals method it
                // has linked.
                CodecCompiler compiler = new CodecCompiler(1);
                for (int batch = 0; batch < 2; batch++) {
                    assertEquals(bytes, compiler.run(() -> codec.encode(codec.readBack(bytes))));
                }
            }
            return new WeakReference<>(loader);
        }
    }
}
